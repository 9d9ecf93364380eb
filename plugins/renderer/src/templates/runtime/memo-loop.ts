import {
  changesIn,
  ChunkedList,
  joined,
  mapSplices,
  rechunk,
  splices,
  type Chunk,
  type Chunking,
  type Splice,
} from '@haptic/collections';
import type { DeclarationLog, Kept, Mark } from './declaration-log.ts';
import { merged } from './declared.ts';

/** The cached output of a loop: for each item, for chunks of items, and for the whole list. */
export interface LoopResults {
  readonly items: ChunkedList<unknown>;
  readonly iterations: ChunkedList<Iteration>;
  readonly chunks: readonly Chunk<Kept>[];
  readonly all: Kept;
  /** Number of loop iterations executed over all renders. */
  readonly made: number;
}

interface Iteration extends Kept {
  readonly endsChunk: boolean;
}

const CHUNK_LENGTH = 128;

function sum(parts: readonly Kept[]): Kept {
  let [text, written, steps] = ['', 0, 0];
  for (const part of parts) {
    text += part.text;
    written += part.written;
    steps += part.steps;
  }
  return { text, runs: merged(joined(parts.map(({ runs }) => runs))), written, steps };
}

const ITERATIONS: Chunking<Iteration, Kept> = { ends: ({ endsChunk }) => endsChunk, build: sum };
const NO_RESULTS: LoopResults = {
  items: ChunkedList.empty,
  iterations: ChunkedList.empty,
  chunks: [],
  all: sum([]),
  made: 0,
};

const NEGATIVE_ZERO = Symbol('-0');

/** Converts a value to a cache key that tells 0 from -0, which a `Map` treats as equal. */
export function asKey(value: unknown): unknown {
  return Object.is(value, -0) ? NEGATIVE_ZERO : value;
}

/** Runs a loop whose whole body is a `{% memo %}` keyed by the item. Only uncached items (`missing`) are executed. */
export class MemoLoop {
  readonly missing: readonly unknown[];
  readonly #known: LoopResults;
  readonly #edits: readonly Splice<unknown>[];
  /** The loop body's results for newly added items, and for removed items, in case they reappear elsewhere in the list. */
  readonly #iterations = new Map<unknown, Iteration>();
  readonly #log: DeclarationLog;
  readonly #start: Mark;
  #made: number;

  constructor(list: readonly unknown[], log: DeclarationLog, known = NO_RESULTS) {
    this.#known = known;
    this.#log = log;
    this.#start = log.mark();
    this.#made = known.made;
    this.#edits = splices(known.items, list);
    for (const { at, removed } of this.#edits)
      removed.forEach((item, index) => this.#iterations.set(asKey(item), known.iterations.at(at + index)!));
    this.missing = changesIn(this.#edits).added.filter((item) => !this.#iterations.has(asKey(item)));
  }

  /** Records the loop body's result for one item, adding one step towards the render's step limit for the iteration itself. */
  add(item: unknown, { text, runs, written, steps }: Kept): void {
    const endsChunk = ++this.#made % CHUNK_LENGTH === 0;
    this.#iterations.set(asKey(item), { text, runs, written, steps: steps + 1, endsChunk });
  }

  /** Emits the declarations of all iterations in order. */
  end(site: number): LoopResults {
    const results = this.#edits.length === 0 ? this.#known : this.#results();
    this.#log.replace(this.#start, results.all, site);
    return results;
  }

  #results(): LoopResults {
    const known = this.#known;
    const edits = mapSplices(this.#edits, known.iterations, (item) => this.#iterations.get(asKey(item))!);
    const iterations = known.iterations.spliced(edits);
    const chunks = rechunk(known.chunks, edits, iterations, ITERATIONS);
    return {
      items: known.items.spliced(this.#edits),
      iterations,
      chunks,
      all: sum(chunks.map(({ value }) => value)),
      made: this.#made,
    };
  }
}
