import type { KubeObject } from '@haptic/core/contract';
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

/** Size limit of the cache of shared readings: the total length of its keys. */
const SHARED_SIZE = 1_000_000;

/** Ingresses with equal annotations share one model, which the route compiler then checks and encodes once. */
export class Effects {
  readonly #tables: AnnotationTables;
  readonly #shared = new Map<string, { readonly effect: Effect; readonly lookups: readonly Lookup[] }>();
  #sharedSize = 0;

  constructor(tables: AnnotationTables) {
    this.#tables = tables;
  }

  of(subject: Subject): Effect {
    const { ingress, find } = subject;
    const input = inputOf(this.#tables, subject);
    let key = input.dialect?.name ?? '';
    for (const { name, value, on } of input.written)
      key += `\0${on}${name.length},${value.length}:${name}${value}`;
    const inNamespace = `${key}/${ingress.metadata.namespace}`;
    const shared = this.#shared.get(key) ?? this.#shared.get(inNamespace);
    if (shared?.lookups.every(([kind, namespace, name, found]) => find(kind, namespace, name) === found))
      return shared.effect;

    const lookups: Lookup[] = [];
    const context = new Context({ ...subject, find: recording(find, lookups) }, this.#tables.settings);
    const read = readEffect(this.#tables, input, context);
    const effect = read.outcomes.length + Object.keys(read.model).length === 0 ? NO_EFFECT : read;
    if (context.scope === 'none') return effect;
    this.#makeRoom(key.length);
    this.#shared.set(context.scope === 'all' ? key : inNamespace, { effect, lookups });
    return effect;
  }

  #makeRoom(size: number): void {
    this.#sharedSize += size;
    if (this.#sharedSize <= SHARED_SIZE) return;
    this.#shared.clear();
    this.#sharedSize = size;
  }
}
