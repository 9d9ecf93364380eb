import type { KubeObject } from '@haptic/core/contract';
import type { Named } from '../report.ts';
import { chunks, gatewayObject, GROUP } from './draft.ts';

const MOST_LISTENERS = 64;
const MOST_GRANTS = 16;

interface Secure {
  readonly name: string;
  /** The position among the Gateway's listeners, where the HTTP listener comes first. */
  readonly index: number;
  /** The certificate's Secret; undefined for TLS passthrough. */
  readonly secret: Named | undefined;
}

/** Builds the listeners of the one Gateway that replaces the ingress controller. Listeners after the first 64 go into ListenerSets. */
export class Listeners {
  readonly #gateway: Named;
  readonly #secure = new Map<string, Secure>();

  constructor(gateway: Named) {
    this.#gateway = gateway;
  }

  /** Adds a TLS listener for a host. If several certificates are given for it, the first wins. */
  add(host: string, secret: Named | undefined): void {
    const name = host.startsWith('*') ? `any${host.slice(1)}` : `tls.${host}`;
    if (!this.#secure.has(host)) this.#secure.set(host, { name, secret, index: this.#secure.size + 1 });
  }

  get plain(): object {
    return { ...this.#gateway, sectionName: 'http' };
  }

  /** The parentRef of the TLS listener for a host. Undefined if there is none, or if its TLS mode is not `kind`. */
  secure(host: string, kind: 'terminate' | 'passthrough'): object | undefined {
    const found = this.#secure.get(host) ?? this.#secure.get(host.replace(/^[^.]+/, '*'));
    if (found === undefined || (found.secret === undefined) !== (kind === 'passthrough')) return undefined;
    const set = Math.floor(found.index / MOST_LISTENERS);
    return {
      ...(set === 0 ? this.#gateway : { kind: 'ListenerSet', ...this.#part(set) }),
      sectionName: found.name,
    };
  }

  objects(gatewayClassName: string): KubeObject[] {
    const secure = [...this.#secure].map(([hostname, { name, secret }]) => ({
      name,
      hostname,
      port: 443,
      protocol: secret ? 'HTTPS' : 'TLS',
      tls: secret ? { certificateRefs: [secret] } : { mode: 'Passthrough' },
    }));
    const all = [{ name: 'http', port: 80, protocol: 'HTTP' }, ...secure].map((listener) => ({
      ...listener,
      allowedRoutes: { namespaces: { from: 'All' } },
    }));
    const [own, ...sets] = chunks(all, MOST_LISTENERS);
    const allowed = sets.length > 0 && { allowedListeners: { namespaces: { from: 'Same' } } };
    return [
      gatewayObject('Gateway', this.#gateway, { gatewayClassName, ...allowed, listeners: own }),
      ...sets.map((listeners, index) =>
        gatewayObject('ListenerSet', this.#part(index + 1), {
          parentRef: { name: this.#gateway.name },
          listeners,
        }),
      ),
      ...this.#grants(allowed ? ['Gateway', 'ListenerSet'] : ['Gateway']),
    ];
  }

  #part(number: number): Named {
    return { ...this.#gateway, name: `${this.#gateway.name}-${number}` };
  }

  #grants(kinds: readonly string[]): KubeObject[] {
    const from = kinds.map((kind) => ({ group: GROUP, kind, namespace: this.#gateway.namespace }));
    const foreign = this.#secure
      .values()
      .flatMap(({ secret }) => (secret && secret.namespace !== this.#gateway.namespace ? [secret] : []));
    return [...Map.groupBy(foreign, ({ namespace }) => namespace)].flatMap(([namespace, secrets]) => {
      const all = [...new Set(secrets.map(({ name }) => name))].map((name) => ({
        group: '',
        kind: 'Secret',
        name,
      }));
      return chunks(all, MOST_GRANTS).map((to, index) =>
        gatewayObject(
          'ReferenceGrant',
          { namespace, name: `${this.#gateway.name}-certificates-${index + 1}` },
          { from, to },
        ),
      );
    });
  }
}
