import type { Chunks } from '../arrays.ts';
import { NOWHERE, Parts, type Part } from './parts.ts';

interface Keyed<T> extends Part {
  /** The first item of the chunk with each key. */
  firsts: ReadonlyMap<unknown, T>;
}

/** Keeps the first item with each key. An update that throws changes nothing. */
export class Unique<T> {
  readonly #keyOf: (item: T) => unknown;
  readonly #parts = new Parts<T, Keyed<T>, T>(() => ({ position: NOWHERE, firsts: new Map() }));
  /** For each key, the chunks that contain it, in order. */
  readonly #holders = new Map<unknown, Keyed<T>[]>();

  constructor(keyOf: (item: T) => unknown) {
    this.#keyOf = keyOf;
  }

  update(input: Chunks<T>): Chunks<T> {
    if (this.#parts.isFor(input)) return this.#parts.output();
    const { changes, commit } = this.#parts.plan(input);
    const edits = changes.map(({ part, items }) => ({ part, firsts: this.#firstsOf(items) }));
    commit();
    const outdated = new Set(edits.map(({ part }) => part));
    // Process removals first, because a removed chunk has no position to compare with.
    for (const { part, firsts } of edits)
      for (const key of part.firsts.keys()) if (!firsts.has(key)) this.#remove(key, part, outdated);
    for (const { part, firsts } of edits) {
      for (const key of firsts.keys()) if (!part.firsts.has(key)) this.#add(key, part, outdated);
      part.firsts = firsts;
    }
    for (const part of outdated) this.#parts.setOutput(part, this.#outputOf(part));
    return this.#parts.output();
  }

  #firstsOf(items: readonly T[]): ReadonlyMap<unknown, T> {
    const firsts = new Map<unknown, T>();
    for (const item of items) {
      const key = this.#keyOf(item);
      if (!firsts.has(key)) firsts.set(key, item);
    }
    return firsts;
  }

  #remove(key: unknown, part: Keyed<T>, outdated: Set<Keyed<T>>): void {
    const holders = this.#holders.get(key)!;
    const at = holders.indexOf(part);
    holders.splice(at, 1);
    if (holders.length === 0) this.#holders.delete(key);
    else if (at === 0) outdated.add(holders[0]!);
  }

  #add(key: unknown, part: Keyed<T>, outdated: Set<Keyed<T>>): void {
    const holders = this.#holders.get(key);
    if (holders === undefined) return void this.#holders.set(key, [part]);
    const at = holders.findLastIndex(({ position }) => position < part.position) + 1;
    if (at === 0) outdated.add(holders[0]!);
    holders.splice(at, 0, part);
  }

  #outputOf(part: Keyed<T>): readonly T[] {
    const items: T[] = [];
    part.firsts.forEach((item, key) => {
      if (this.#holders.get(key)![0] === part) items.push(item);
    });
    return items;
  }
}
