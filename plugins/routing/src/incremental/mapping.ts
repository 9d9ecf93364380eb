import { align, finder, joined, NONE, orBefore, outputOf, type Chunks } from './chunks.ts';
import { Reader, type Read } from './reads.ts';

/** Lists of equal length. */
interface Results<T, V> {
  readonly items: readonly T[];
  readonly values: readonly V[];
  readonly reads: readonly (readonly Read[])[];
}

/** The results for one chunk. */
interface Part<T, V, U> extends Results<T, V> {
  /** Of all reads. */
  readonly keys: ReadonlySet<unknown> | undefined;
  readonly output: readonly U[];
}

/** Keeps a value for each item of a list. An update that throws changes nothing. */
export class Mapping<T, V, U> {
  readonly #compute: (item: T, before: V | undefined) => V;
  readonly #collect: (values: readonly V[]) => readonly U[];
  readonly #reader = new Reader();
  #input: Chunks<T> = NONE;
  #parts: readonly Part<T, V, U>[] = NONE;
  #output: Chunks<U> = NONE;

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
    if (input === this.#input && reader.changed?.size === 0) return this.#output;
    this.#parts = Reader.record(reader, () => this.#partsOf(input));
    this.#input = input;
    if (reader.changed?.size !== 0) reader.changed = new Set();
    return (this.#output = outputOf(this.#parts));
  }

  #partsOf(input: Chunks<T>): readonly Part<T, V, U>[] {
    const { kept, gone } = align(input, this.#input, this.#parts);
    const loose = {
      items: joined(gone.map(({ items }) => items)),
      values: joined(gone.map(({ values }) => values)),
      reads: joined(gone.map(({ reads }) => reads)),
    };
    const indexOf = finder(loose.items);
    const changed = this.#reader.changed && [...this.#reader.changed];
    return kept.map((part, index) => {
      if (part === undefined) return this.#part(input[index]!, loose, indexOf, this.#parts[index]);
      if (changed && !hasAny(part, changed)) return part;
      return this.#part(part.items, part, finder(part.items), part);
    });
  }

  #part(
    items: readonly T[],
    known: Results<T, V>,
    indexOf: (item: T) => number,
    before: Part<T, V, U> | undefined,
  ): Part<T, V, U> {
    const reads = items.map((): readonly Read[] => NONE);
    const values = items.map((item, at) => {
      const index = indexOf(item);
      const former = index < 0 ? undefined : known.values[index];
      const holds = index >= 0 && this.#reader.holds(known.reads[index]!);
      const value = holds ? (former as V) : this.#compute(item, former);
      reads[at] = holds ? known.reads[index]! : this.#reader.take();
      return value;
    });
    return {
      items,
      values,
      reads,
      keys: keysOf(reads),
      output: orBefore(this.#collect(values), before?.output),
    };
  }
}

function hasAny(part: Part<unknown, unknown, unknown>, keys: readonly unknown[]): boolean {
  for (const key of keys) if (part.keys?.has(key)) return true;
  return false;
}

function keysOf(reads: readonly (readonly Read[])[]): ReadonlySet<unknown> | undefined {
  let keys: Set<unknown> | undefined;
  for (const some of reads) for (const { key } of some) if (key !== undefined) (keys ??= new Set()).add(key);
  return keys;
}
