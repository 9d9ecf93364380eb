import type { KubeObject } from '@haptic/core/contract';
import { isSameAnswer, objectKey } from '@haptic/collections';
import { watchOf, type Cluster } from './cluster.ts';

/** Tracked reads of other objects while one is translated. The cached translation is valid while they return the same results. */
export interface Lookups<out C extends Cluster = Cluster> {
  /**
   * Runs `question` and records its result as a dependency of the current translation.
   * @param key The objects that `question` reads: the `objectKey` of one object, or a namespace's name for all objects in it.
   */
  ask<T>(question: (cluster: C) => T, key?: string): T;
}

export function find(
  lookups: Lookups,
  watch: string,
  namespace: string,
  name: string,
): KubeObject | undefined {
  return lookups.ask((cluster) => watchOf(cluster, watch).get(namespace, name), objectKey(namespace, name));
}

export function inNamespace(lookups: Lookups, watch: string, namespace: string): readonly KubeObject[] {
  return lookups.ask((cluster) => watchOf(cluster, watch).by('metadata.namespace', namespace), namespace);
}

interface Entry<C, T> {
  readonly value: T;
  readonly answers: readonly (readonly [question: (cluster: C) => unknown, answer: unknown])[];
}

/** Translates an object again only when it, or something that it refers to, has changed. */
export class Translations<C extends Cluster, T> {
  readonly #entries = new WeakMap<KubeObject, Entry<C, T>>();
  readonly #translate: (object: KubeObject, lookups: Lookups<C>) => T;

  constructor(translate: (object: KubeObject, lookups: Lookups<C>) => T) {
    this.#translate = translate;
  }

  of(object: KubeObject, cluster: C): T {
    let entry = this.#entries.get(object);
    if (!entry?.answers.every(([question, answer]) => isSameAnswer(question(cluster), answer))) {
      entry = this.#record(object, cluster);
      this.#entries.set(object, entry);
    }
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
    return { value, answers };
  }
}

type Read<C> = readonly [question: (cluster: C) => unknown, key: string | undefined, answer: unknown];

/** A result that many translations share. Each of them comes to depend on all that the result was made from. */
export class SharedResult<C extends Cluster, T> {
  #known: { readonly value: T; readonly reads: readonly Read<C>[] } | undefined;

  get(lookups: Lookups<C>, compute: (lookups: Lookups<C>) => T): T {
    if (
      this.#known?.reads.every(([question, key, answer]) => isSameAnswer(lookups.ask(question, key), answer))
    )
      return this.#known.value;
    const reads: Read<C>[] = [];
    const value = compute({
      ask(question, key) {
        const answer = lookups.ask(question, key);
        reads.push([question, key, answer]);
        return answer;
      },
    });
    this.#known = { value, reads };
    return value;
  }
}
