import type { KubeObject } from '@haptic/core/contract';
import { classOf } from '../ingress-class.ts';
import { Context, type NamedKind, type Subject } from './context.ts';
import { inputOf, readEffect, type Effect } from './read.ts';
import type { AnnotationTables } from './tables.ts';

export const NO_EFFECT: Effect = Object.freeze({ model: {}, closed: false, outcomes: [] });

type Lookup = readonly [kind: NamedKind, namespace: string, name: string, found: KubeObject | undefined];

/** Adds each call of `find` to `lookups`. */
function recording(find: Subject['find'], lookups: Lookup[]): Subject['find'] {
  return (kind, namespace, name) => {
    const found = find(kind, namespace, name);
    lookups.push([kind, namespace, name, found]);
    return found;
  };
}

interface Shared {
  readonly effect: Effect;
  readonly lookups: readonly Lookup[];
  /** The only namespace whose Ingresses may reuse this cache entry; undefined if all may. */
  readonly namespace: string | undefined;
}

/** Size limit of the cache of parsed annotations, as the total length of its keys. */
const SHARED_SIZE = 1_000_000;

/** Caches parsed annotations, so that Ingresses with equal ones share one result, which the route compiler checks and encodes once. */
export class Effects {
  readonly #tables: AnnotationTables;
  readonly #shared = new Map<string, Shared>();
  /** A short id for each declared annotation, to keep cache keys small. */
  readonly #ids: ReadonlyMap<string, string>;
  #sharedSize = 0;

  constructor(tables: AnnotationTables) {
    this.#tables = tables;
    this.#ids = new Map(tables.rows.keys().map((name, index) => [name, String(index)]));
  }

  of(subject: Subject): Effect {
    const { ingress, service, find } = subject;
    const key = [this.#keyOf(ingress), this.#keyOf(service), JSON.stringify(classOf(ingress))].join('|');
    const { namespace = '' } = ingress.metadata;
    let shared = this.#shared.get(key);
    if ((shared?.namespace ?? namespace) !== namespace) shared = this.#shared.get(`${key}/${namespace}`);
    if (shared?.lookups.every(([kind, space, name, found]) => find(kind, space, name) === found))
      return shared.effect;

    const lookups: Lookup[] = [];
    const context = new Context({ ...subject, find: recording(find, lookups) }, this.#tables.settings);
    const read = readEffect(this.#tables, inputOf(this.#tables, subject), context);
    const effect = read.outcomes.length + Object.keys(read.model).length === 0 ? NO_EFFECT : read;
    if (context.scope === 'none') return effect;
    this.#makeRoom(key.length);
    shared = { effect, lookups, namespace: context.scope === 'all' ? undefined : namespace };
    this.#shared.set(key, shared);
    if (context.scope !== 'all') this.#shared.set(`${key}/${namespace}`, shared);
    return effect;
  }

  /** A cache key made of the object's annotations, ignoring those that HAPTIC does not read. */
  #keyOf(object: KubeObject | undefined): string {
    const annotations = object?.metadata.annotations;
    let key = '';
    for (const name in annotations) {
      const id = this.#ids.get(name) ?? (this.#tables.concerns(name) ? JSON.stringify(name) : undefined);
      const value = annotations[name] ?? '';
      if (id !== undefined) key += `${id},${value.length}:${value}`;
    }
    return key;
  }

  #makeRoom(size: number): void {
    this.#sharedSize += size;
    if (this.#sharedSize <= SHARED_SIZE) return;
    this.#shared.clear();
    this.#sharedSize = size;
  }
}
