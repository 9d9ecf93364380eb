import { compareText, type Splice } from '../arrays.ts';
import { ChunkedList, type Sequence } from './chunked-list.ts';
import type { Changes } from './splices.ts';

/** An immutable list that is sorted by key. It holds one item for a key, and counts how often the key was added. */
export class SortedTable<T> {
  readonly list: ChunkedList<T>;
  readonly #keyOf: (item: T) => string;
  /** The reference counts of keys that were added more than once. */
  readonly #repeats: ReadonlyMap<string, number>;

  constructor(
    keyOf: (item: T) => string,
    items: Sequence<T> = ChunkedList.empty,
    repeats: ReadonlyMap<string, number> = new Map(),
  ) {
    this.list = ChunkedList.of(items);
    this.#keyOf = keyOf;
    this.#repeats = repeats;
  }

  /** The first read builds the array in O(n); it is cached. */
  get items(): readonly T[] {
    return this.list.toArray();
  }

  get hasRepeats(): boolean {
    return this.#repeats.size > 0;
  }

  get(key: string): T | undefined {
    return this.#at(this.placeOf(key), key);
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  /** Index of the key, or where it would be inserted. */
  placeOf(key: string): number {
    return this.list.partitionPoint((item) => this.#keyOf(item) < key);
  }

  with(changes: Changes<T>): SortedTable<T> {
    return this.edit(changes).table;
  }

  /** The changed table, and the splices of its items. Removed items must be in the table; only their keys matter. */
  edit({ removed, added }: Changes<T>): {
    readonly table: SortedTable<T>;
    readonly edits: readonly Splice<T>[];
  } {
    if (removed.length + added.length === 0) return { table: this, edits: [] };
    const gone = removed.map(this.#keyOf).sort();
    const come = added.toSorted((a, b) => compareText(this.#keyOf(a), this.#keyOf(b)));
    const keys = come.map(this.#keyOf);
    const edits: { at: number; removed: T[]; added: T[] }[] = [];
    let repeats: Map<string, number> | undefined;
    for (let i = 0, j = 0; i < gone.length || j < come.length;) {
      const key = j === come.length || (i < gone.length && gone[i]! < keys[j]!) ? gone[i]! : keys[j]!;
      const at = this.placeOf(key);
      const old = this.#at(at, key);
      let count = this.#repeats.get(key) ?? Number(old !== undefined);
      for (; gone[i] === key; i++) count--;
      const item = count > 0 ? old : keys[j] === key ? come[j] : undefined;
      for (; keys[j] === key; j++) count++;
      if (count > 1) (repeats ??= new Map(this.#repeats)).set(key, count);
      else if (this.#repeats.has(key)) (repeats ??= new Map(this.#repeats)).delete(key);
      if (item !== old) addEdit(edits, at, old, item);
    }
    return { table: new SortedTable(this.#keyOf, this.list.spliced(edits), repeats ?? this.#repeats), edits };
  }

  #at(index: number, key: string): T | undefined {
    const item = this.list.at(index);
    return item !== undefined && this.#keyOf(item) === key ? item : undefined;
  }
}

/** Adjacent edits become one splice. */
function addEdit<T>(edits: { at: number; removed: T[]; added: T[] }[], at: number, old?: T, item?: T): void {
  let last = edits.at(-1);
  if (last === undefined || last.at + last.removed.length < at)
    edits.push((last = { at, removed: [], added: [] }));
  if (old !== undefined) last.removed.push(old);
  if (item !== undefined) last.added.push(item);
}

/** The key of a pair of key and value. */
export function keyOfRow(row: readonly [string, unknown]): string {
  return row[0];
}
