import {
  difference,
  finder,
  joined,
  NONE,
  removedOf,
  replaced,
  type Chunks,
  type Splice,
} from '../arrays.ts';
import { KeyIndex } from './key-index.ts';
import { NOWHERE, Parts, type Change, type Part } from './parts.ts';
import { Reader, type Read } from './reads.ts';

/** Parallel arrays for one chunk: its items, their computed values, and the dependencies of each. */
interface Results<T, V> extends Part {
  items: readonly T[];
  values: readonly V[];
  reads: readonly (readonly Read[])[];
}

/** The range of a chunk's items whose values must be recomputed or revalidated. */
interface Edit<T, V> extends Change<T, Results<T, V>> {
  readonly range: Splice<T>;
}

/** Keeps a value for each item of a list. An update that throws changes nothing. */
export class Mapping<T, V, U> {
  readonly #compute: (item: T, before: V | undefined) => V;
  readonly #collect: (values: readonly V[]) => readonly U[];
  readonly #reader = new Reader();
  readonly #byKey = new KeyIndex<Results<T, V>>();
  readonly #parts = new Parts<T, Results<T, V>, U>(() => ({
    position: NOWHERE,
    items: NONE,
    values: NONE,
    reads: NONE,
  }));

  /** @param collect Turns the values of a chunk into a chunk of the output. */
  constructor(
    compute: (item: T, before: V | undefined) => V,
    collect: (values: readonly V[]) => readonly U[],
  ) {
    this.#compute = compute;
    this.#collect = collect;
  }

  update(input: Chunks<T>): Chunks<U> {
    const reader = this.#reader;
    for (const source of reader.sources) source.current();
    if (this.#parts.isFor(input) && reader.changed?.size === 0) return this.#parts.output();
    const { changes, commit } = this.#parts.plan(input);
    const edits = this.#editsOf(changes);
    const results = Reader.record(reader, () => this.#resultsOf(edits));
    commit();
    edits.forEach((edit, index) => this.#apply(edit, results[index]!));
    if (reader.changed?.size !== 0) reader.changed = new Set();
    return this.#parts.output();
  }

  /** The ranges to recompute: the changed items, and each whole chunk with an item that has read a since-changed `Input` or group. */
  #editsOf(changes: readonly Change<T, Results<T, V>>[]): readonly Edit<T, V>[] {
    const { changed } = this.#reader;
    const doubtful = changed ? this.#byKey.find(changed) : new Set(this.#parts.all);
    const edits = changes.map(({ part, items }) =>
      doubtful.delete(part) ? whole(part, items) : { part, items, range: difference(part.items, items) },
    );
    for (const part of doubtful) edits.push(whole(part, part.items));
    return edits;
  }

  /** Computes the values of the edited ranges. A known item, even a moved one, keeps its value if its dependencies are unchanged. */
  #resultsOf(edits: readonly Edit<T, V>[]): readonly Pick<Results<T, V>, 'values' | 'reads'>[] {
    const indexOf = finder(joined(edits.map(({ range }) => range.removed)));
    const knownValues = joined(edits.map(({ part, range }) => removedOf(part.values, range)));
    const knownReads = joined(edits.map(({ part, range }) => removedOf(part.reads, range)));
    return edits.map(({ range: { added } }) => {
      const reads: (readonly Read[])[] = [];
      const values: V[] = [];
      for (const item of added) {
        const index = indexOf(item);
        const before = index < 0 ? undefined : knownValues[index];
        const holds = index >= 0 && this.#reader.holds(knownReads[index]!);
        values.push(holds ? (before as V) : this.#compute(item, before));
        reads.push(holds ? knownReads[index]! : this.#reader.take());
      }
      return { values, reads };
    });
  }

  #apply(
    { part, items, range }: Edit<T, V>,
    { values, reads }: Pick<Results<T, V>, 'values' | 'reads'>,
  ): void {
    const { removed, added } = difference(removedOf(part.reads, range), reads);
    for (const some of removed) for (const { key } of some) this.#byKey.delete(key, part);
    for (const some of added) for (const { key } of some) this.#byKey.add(key, part);
    part.items = items;
    part.values = replaced(part.values, range.at, range.removed.length, values);
    part.reads = shared(replaced(part.reads, range.at, range.removed.length, reads));
    this.#parts.setOutput(part, this.#collect(part.values));
  }
}

const WITHOUT_READS = Array.from({ length: 64 }, (_, length) => Array.from({ length }, () => NONE));

/** Saves memory: most items have no dependencies, so all chunks of equal length without any share one array of empty entries. */
function shared(reads: readonly (readonly Read[])[]): readonly (readonly Read[])[] {
  return reads.every((some) => some === NONE) ? (WITHOUT_READS[reads.length] ?? reads) : reads;
}

function whole<T, V>(part: Results<T, V>, items: readonly T[]): Edit<T, V> {
  return { part, items, range: { at: 0, removed: part.items, added: items } };
}
