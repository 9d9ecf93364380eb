import { canonicalJson } from '@haptic/core/tools';
import { changesIn, keyOfRow, mapSplices, SortedTable, spliced, splices } from '@haptic/collections';
import { listDigest } from './digests.ts';
import { sameItems } from './same-declaration.ts';

/** Sorts values canonically and drops duplicates, because several routes may declare the same status or event. */
export class Distinct<T> {
  #declared: readonly T[] = [];
  #rows: readonly (readonly [string, T])[] = [];
  #table = new SortedTable<readonly [string, T]>(keyOfRow);
  #values: readonly T[] = Object.freeze([]);

  /** Returns the previous array if the values are unchanged. */
  of(declared: readonly T[]): readonly T[] {
    const changed = splices(this.#declared, declared);
    const edits = mapSplices(changed, this.#rows, (value) => [canonicalJson(value), value] as const);
    const before = this.#table.items;
    this.#declared = declared;
    this.#rows = spliced(this.#rows, edits);
    this.#table = this.#table.with(changesIn(edits));
    const { items } = this.#table;
    if (!sameItems(items, before, (a, b) => a[0] === b[0])) {
      this.#values = Object.freeze(items.map(([, value]) => value));
      listDigest(this.#values, items.map(keyOfRow));
    }
    return this.#values;
  }
}
