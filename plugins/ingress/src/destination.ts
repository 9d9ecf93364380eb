import type { WatchView } from '@haptic/core/contract';
import { isExternalName, quoted, servicePort, type Destination, type PortName } from '@haptic/routing';
import type { IngressBackend } from './ingress-object.ts';

export interface Resolved {
  readonly to: Destination;
  /** Why requests are answered 503. */
  readonly warning?: { readonly reason: string; readonly message: string };
}

/** Resolves backends of Ingresses in one namespace to Services. */
export class Destinations {
  readonly #namespace: string;
  readonly #services: Pick<WatchView, 'get'>;
  readonly #externalNames: boolean;

  /** @param externalNames Whether Services of type ExternalName are served. */
  constructor(namespace: string, services: Pick<WatchView, 'get'>, externalNames: boolean) {
    this.#namespace = namespace;
    this.#services = services;
    this.#externalNames = externalNames;
  }

  resolve(backend: IngressBackend): Resolved {
    const { service: wanted } = backend;
    if (wanted === undefined || wanted === null) {
      return unavailable('BackendUnsupported', 'only Services are supported as backends; it answers 503');
    }
    const { name } = wanted;
    const service = this.#services.get(this.#namespace, name);
    if (service === undefined) {
      return unavailable('ServiceMissing', `there is no Service ${quoted(name)}; it answers 503`);
    }
    const isExternal = isExternalName(service);
    if (isExternal && !this.#externalNames) {
      return unavailable(
        'BackendUnsupported',
        `Service ${quoted(name)} has type ExternalName, which settings.externalNames does not allow; it answers 503`,
      );
    }
    const portName = portNameOf(wanted.port);
    // ExternalName Services need not list their ports.
    const isFree = isExternal && portName !== undefined && 'number' in portName;
    const port = isFree ? portName.number : portName && servicePort(service, portName);
    if (port === undefined) {
      const named = wanted.port?.name ?? wanted.port?.number ?? 'without name or number';
      return unavailable(
        'PortMissing',
        `Service ${quoted(name)} has no port ${quoted(String(named))}; it answers 503`,
      );
    }
    return { to: { kind: 'backend', backend: { namespace: this.#namespace, service: name, port } } };
  }
}

function portNameOf(port: NonNullable<IngressBackend['service']>['port']): PortName | undefined {
  if (port?.name !== undefined && port.name !== null && port.name !== '') return { name: port.name };
  return port?.number === undefined || port.number === null ? undefined : { number: port.number };
}

function unavailable(reason: string, message: string): Resolved {
  return { to: { kind: 'status', status: 503 }, warning: { reason, message } };
}

/** For quarantined Ingresses, whose rules all answer 503. */
export const unavailableDestinations: Pick<Destinations, 'resolve'> = Object.freeze({
  resolve: () => ({ to: { kind: 'status', status: 503, cause: 'quarantined' } as const }),
});
