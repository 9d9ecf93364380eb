import type { KubeObject, StoreView, WatchView } from '@haptic/core/contract';
import { objectRef, parseHost, sameItems, type Listener, type Route } from '@haptic/routing';
import { changedNames } from '../changed-names.ts';
import type { IngressPath, IngressSpec } from '../ingress-object.ts';
import { ageOf } from '../translate.ts';
import type { NamedKind } from './context.ts';
import { Effects, recording, type Effect, type Lookup } from './effects.ts';
import type { AnnotationTables } from './tables.ts';

/** An Ingress with the routes of its spec. `routes` is the same list while they are unchanged. */
export interface PlainIngress {
  readonly object: KubeObject;
  readonly spec: IngressSpec;
  readonly routes: readonly Route[];
  readonly listeners: readonly Listener[];
  readonly isQuarantined: boolean;
}

export interface ReadRule {
  readonly route: Route;
  /** Undefined for the default backend. */
  readonly written: IngressPath | undefined;
  readonly service: KubeObject | undefined;
  readonly effect: Effect;
  /** True for a rule without paths. Its route yields to any other for all paths of the host. */
  readonly isBare?: boolean;
}

export interface ReadIngress extends PlainIngress {
  readonly rules: readonly ReadRule[];
}

const WATCHES = {
  Service: 'services',
  Secret: 'annotationSecrets',
  ConfigMap: 'annotationConfigMaps',
} as const;
const KINDS = Object.keys(WATCHES) as NamedKind[];

type Watches = readonly (WatchView | undefined)[];

/** Reads the annotations of Ingresses, again only when an object that was looked up has changed. */
export class Readings {
  readonly #effects: Effects;
  readonly #kept = new WeakMap<
    readonly Route[],
    { watches: Watches; lookups: readonly Lookup[]; read: ReadIngress }
  >();
  #watches: Watches = [];

  constructor(tables: AnnotationTables) {
    this.#effects = new Effects(tables);
  }

  readAll(ingresses: readonly PlainIngress[], view: StoreView): readonly ReadIngress[] {
    const watches = KINDS.map((kind) =>
      view.watches.includes(WATCHES[kind]) ? view.watch(WATCHES[kind]) : undefined,
    );
    const former = this.#watches;
    const changed = changedNames(watches, former);
    if (!sameItems(watches, former)) this.#watches = watches;
    return ingresses.map((ingress) => this.#unchanged(ingress, former, changed) ?? this.#read(ingress));
  }

  #find(kind: NamedKind, namespace: string, name: string): KubeObject | undefined {
    return this.#watches[KINDS.indexOf(kind)]?.get(namespace, name);
  }

  #unchanged(
    { routes }: PlainIngress,
    former: Watches,
    changed: ReadonlySet<string> | undefined,
  ): ReadIngress | undefined {
    const kept = this.#kept.get(routes);
    if (kept === undefined || kept.watches === this.#watches) return kept?.read;
    for (const [kind, namespace, name, found] of kept.lookups) {
      const isUntouched = kept.watches === former && changed?.has(name) === false;
      if (!isUntouched && this.#find(kind, namespace, name) !== found) return undefined;
    }
    kept.watches = this.#watches;
    return kept.read;
  }

  #read(ingress: PlainIngress): ReadIngress {
    const { object, spec, routes } = ingress;
    const lookups: Lookup[] = [];
    const find = recording((...named) => this.#find(...named), lookups);
    const byService = new Map<string | undefined, Pick<ReadRule, 'service' | 'effect'>>();
    const rules = routes.map((route) => {
      const written = spec.rules?.[route.origin.rule]?.http?.paths[route.origin.index];
      const name = (written?.backend ?? spec.defaultBackend)?.service?.name;
      if (!byService.has(name)) {
        const service =
          name === undefined ? undefined : find('Service', object.metadata.namespace ?? '', name);
        byService.set(name, { service, effect: this.#effects.of({ ingress: object, service, find }) });
      }
      return { route, written, ...byService.get(name)! };
    });
    const bare = bareHostRules(ingress, () => this.#effects.of({ ingress: object, find }));
    const read = { ...ingress, rules: [...rules, ...bare] };
    this.#kept.set(routes, { watches: this.#watches, lookups, read });
    return read;
  }
}

/**
 * A rule may have a host and no paths, only to redirect it or to ask for client certificates. Such a rule gets a route for all paths
 * that answers 404, which carries its annotations.
 */
function bareHostRules({ object, spec, listeners }: PlainIngress, read: () => Effect): readonly ReadRule[] {
  if (spec.defaultBackend || !spec.rules?.some(({ http }) => !http)) return [];
  const effect = read();
  const { tls, route = {}, rules = {} } = effect.model;
  const concernsHost =
    tls ?? route.redirect ?? route.appRoot ?? route.rules ?? rules.hostRules ?? rules.redirectFrom;
  if (rules.canary?.enabled || (concernsHost === undefined && effect.outcomes.length === 0)) return [];
  const age = ageOf(object);
  return spec.rules.flatMap(({ host: name, http }, rule) => {
    const host = name && !http ? parseHost(name, 'one-label') : undefined;
    if (host === undefined) return [];
    const shared: Omit<Route, 'listener'> = {
      origin: { object: objectRef(object), rule, index: 0 },
      host,
      path: { kind: 'prefix', value: '/' },
      conditions: [],
      targets: [{ to: { kind: 'status', status: 404 }, weight: 1 }],
      ...(age !== undefined && { age }),
    };
    return listeners.map((listener) => ({
      route: { ...shared, listener },
      written: undefined,
      service: undefined,
      effect,
      isBare: true,
    }));
  });
}
