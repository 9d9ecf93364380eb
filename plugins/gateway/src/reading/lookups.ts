import type { KubeObject } from '@haptic/core/contract';
import { sameItems } from '@haptic/routing';
import { watchOf, type Cluster } from './cluster.ts';

/** The only access of a translation to other objects. The translation stays valid while all its lookups give the same answers. */
export interface Lookups<out C extends Cluster = Cluster> {
  ask<T>(question: (cluster: C) => T): T;
}

export function find(
  lookups: Lookups,
  watch: string,
  namespace: string,
  name: string,
): KubeObject | undefined {
  return lookups.ask((cluster) => watchOf(cluster, watch).get(namespace, name));
}

export function inNamespace(lookups: Lookups, watch: string, namespace: string): readonly KubeObject[] {
  return lookups.ask((cluster) => watchOf(cluster, watch).by('metadata.namespace', namespace));
}

interface Entry<C, T> {
  readonly value: T;
  readonly answers: readonly (readonly [question: (cluster: C) => unknown, answer: unknown])[];
  /** The stamps for which this entry is known to be valid. Two are kept, because renders and the status writer use different views. */
  stamps: readonly (object | undefined)[];
}

/** Translates an object again only when it, or something that it refers to, has changed. */
export class Translations<C extends Cluster, T> {
  readonly #entries = new WeakMap<KubeObject, Entry<C, T>>();
  readonly #translate: (object: KubeObject, lookups: Lookups<C>) => T;

  constructor(translate: (object: KubeObject, lookups: Lookups<C>) => T) {
    this.#translate = translate;
  }

  /** @param stamp A cache key: while it is the same object, the recorded lookups are not checked again. */
  of(object: KubeObject, cluster: C, stamp?: object): T {
    let entry = this.#entries.get(object);
    if (stamp !== undefined && entry?.stamps.includes(stamp)) return entry.value;
    if (!entry?.answers.every(([question, answer]) => isSame(question(cluster), answer))) {
      entry = this.#record(object, cluster);
      this.#entries.set(object, entry);
    }
    entry.stamps = [stamp, entry.stamps[0]];
    return entry.value;
  }

  #record(object: KubeObject, cluster: C): Entry<C, T> {
    const answers: Entry<C, T>['answers'][number][] = [];
    const value = this.#translate(object, {
      ask(question) {
        const answer = question(cluster);
        answers.push([question, answer]);
        return answer;
      },
    });
    return { value, answers, stamps: [] };
  }
}

function isSame(a: unknown, b: unknown): boolean {
  return a === b || (Array.isArray(a) && Array.isArray(b) && sameItems(a, b));
}

const KEPT_STAMPS = 4;

/** Makes cache keys: returns the same object for lists with identical items. Remembers only recent lists. */
export class Stamps {
  #recent: readonly { readonly parts: readonly unknown[]; readonly stamp: object }[] = [];

  of(parts: readonly unknown[]): object {
    const found = this.#recent.find((known) => sameItems(known.parts, parts)) ?? { parts, stamp: {} };
    this.#recent = [...new Set([found, ...this.#recent])].slice(0, KEPT_STAMPS);
    return found.stamp;
  }
}
