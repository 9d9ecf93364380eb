import type { KubeObject, StoreView } from '@haptic/core/contract';
import { optionalWatch, WatchInput } from '@haptic/collections';
import { objectRef, parseHost, type Listener, type Route, type RouteWarning } from '@haptic/routing';
import type { IngressPath, IngressSpec } from '../ingress-object.ts';
import { ageOf } from '../translate.ts';
import type { Subject } from './context.ts';
import { Effects } from './effects.ts';
import type { Effect } from './read.ts';
import type { AnnotationTables } from './tables.ts';

/** An Ingress with the routes of its spec. */
export interface PlainIngress {
  readonly object: KubeObject;
  readonly spec: IngressSpec;
  readonly routes: readonly Route[];
  readonly warnings: readonly RouteWarning[];
  readonly listeners: readonly Listener[];
  readonly isQuarantined: boolean;
}

export interface ReadRule {
  readonly route: Route;
  /** The item of `http.paths` in the Ingress spec. Undefined if there is none, as for the default backend. */
  readonly written: IngressPath | undefined;
  readonly service: KubeObject | undefined;
  readonly effect: Effect;
  /** True for a rule without paths. Any other catch-all route of the host takes precedence over it. */
  readonly isBare?: boolean;
}

export interface ReadIngress extends Pick<PlainIngress, 'object' | 'spec' | 'routes' | 'isQuarantined'> {
  readonly plain: PlainIngress;
  readonly rules: readonly ReadRule[];
}

/** Parses the annotations of Ingresses. Lookups of other objects are tracked, for use in an incremental `List`. */
export class Readings {
  readonly #effects: Effects;
  readonly #watches = {
    Service: new WatchInput<KubeObject>(),
    Secret: new WatchInput<KubeObject>(),
    ConfigMap: new WatchInput<KubeObject>(),
  };
  readonly #find: Subject['find'] = (kind, namespace, name) => this.#watches[kind].get(namespace, name);

  constructor(tables: AnnotationTables) {
    this.#effects = new Effects(tables);
  }

  setView(view: StoreView): void {
    this.#watches.Service.set(optionalWatch(view, 'services'));
    this.#watches.Secret.set(optionalWatch(view, 'annotationSecrets'));
    this.#watches.ConfigMap.set(optionalWatch(view, 'annotationConfigMaps'));
  }

  read(plain: PlainIngress): ReadIngress {
    const { object, spec, routes, isQuarantined } = plain;
    const find = this.#find;
    const byService = new Map<string | undefined, Pick<ReadRule, 'service' | 'effect'>>();
    const rules = routes.map((route): ReadRule => {
      const written = spec.rules?.[route.origin.rule]?.http?.paths[route.origin.index];
      const name = (written?.backend ?? spec.defaultBackend)?.service?.name;
      if (!byService.has(name)) {
        const service =
          name === undefined ? undefined : find('Service', object.metadata.namespace ?? '', name);
        byService.set(name, {
          service,
          effect: this.#effects.of({ ingress: object, service, serviceName: name, find }),
        });
      }
      const { service, effect } = byService.get(name)!;
      return { route, written, service, effect };
    });
    const bare = bareHostRules(plain, () => this.#effects.of({ ingress: object, find }));
    return { plain, object, spec, routes, isQuarantined, rules: rules.concat(bare) };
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
