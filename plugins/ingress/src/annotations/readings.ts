import type { KubeObject, StoreView, WatchView } from '@haptic/core/contract';
import { sameItems, type Route } from '@haptic/routing';
import { changedNames } from '../changed-names.ts';
import type { IngressPath, IngressSpec } from '../ingress-object.ts';
import { Context, type NamedKind, type Subject } from './context.ts';
import { inputOf, isProblem, readWritten, type Reading } from './read.ts';
import type { AnnotationTables } from './tables.ts';

/** An Ingress with the routes of its spec. `routes` is the same list while they are unchanged. */
export interface PlainIngress {
  readonly object: KubeObject;
  readonly spec: IngressSpec;
  readonly routes: readonly Route[];
  readonly isQuarantined: boolean;
}

/** What routes need of a reading. `outcomes` has only the problems. */
export type Effect = Pick<Reading, 'model' | 'closed' | 'outcomes'>;

export interface ReadRule {
  readonly route: Route;
  /** Undefined for the default backend. */
  readonly written: IngressPath | undefined;
  readonly service: KubeObject | undefined;
  readonly effect: Effect;
}

export interface ReadIngress extends PlainIngress {
  readonly rules: readonly ReadRule[];
}

export const NO_EFFECT: Effect = Object.freeze({ model: {}, closed: false, outcomes: [] });

const WATCHES = {
  Service: 'services',
  Secret: 'annotationSecrets',
  ConfigMap: 'annotationConfigMaps',
} as const;
const KINDS = Object.keys(WATCHES) as NamedKind[];
/** Characters of all keys of shared readings. */
const SHARED_SIZE = 1_000_000;

type Watches = readonly (WatchView | undefined)[];
type Lookup = readonly [kind: NamedKind, namespace: string, name: string, found: KubeObject | undefined];

/** Reads the annotations of Ingresses, again only when an object that was looked up has changed. */
export class Readings {
  readonly #tables: AnnotationTables;
  readonly #kept = new WeakMap<
    readonly Route[],
    { watches: Watches; lookups: readonly Lookup[]; read: ReadIngress }
  >();
  readonly #shared = new Map<string, Effect>();
  #sharedSize = 0;
  #watches: Watches = [];

  constructor(tables: AnnotationTables) {
    this.#tables = tables;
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
    const find: Subject['find'] = (kind, namespace, name) => {
      const found = this.#find(kind, namespace, name);
      lookups.push([kind, namespace, name, found]);
      return found;
    };
    const byService = new Map<string | undefined, Pick<ReadRule, 'service' | 'effect'>>();
    const rules = routes.map((route) => {
      const written = spec.rules?.[route.origin.rule]?.http?.paths[route.origin.index];
      const name = (written?.backend ?? spec.defaultBackend)?.service?.name;
      if (!byService.has(name)) {
        const service =
          name === undefined ? undefined : find('Service', object.metadata.namespace ?? '', name);
        byService.set(name, { service, effect: this.#effect({ ingress: object, service, find }) });
      }
      return { route, written, ...byService.get(name)! };
    });
    const read = { ...ingress, rules };
    this.#kept.set(routes, { watches: this.#watches, lookups, read });
    return read;
  }

  /** Ingresses with equal annotations share one model, which the route compiler then checks and encodes once. */
  #effect(subject: Subject): Effect {
    const input = inputOf(this.#tables, subject);
    const key = JSON.stringify([input.dialect?.name, input.written]);
    const shared = this.#shared.get(key);
    if (shared !== undefined) return shared;
    const context = new Context(subject, this.#tables.settings);
    const { model, closed, outcomes: all } = readWritten(this.#tables, input, context);
    const outcomes = all.filter(isProblem);
    const effect =
      outcomes.length + Object.keys(model).length === 0 ? NO_EFFECT : { model, closed, outcomes };
    if (!context.isUsed) this.#share(key, effect);
    return effect;
  }

  #share(key: string, effect: Effect): void {
    this.#sharedSize += key.length;
    if (this.#sharedSize > SHARED_SIZE) {
      this.#shared.clear();
      this.#sharedSize = key.length;
    }
    this.#shared.set(key, effect);
  }
}
