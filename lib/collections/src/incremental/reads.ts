import { isSameAnswer, NONE, sameItems } from '../arrays.ts';

/** A global version counter, incremented when any input changes. A list updated at the current version needs no work. */
export const changes = { count: 0 };

/** A recorded dependency of one list item. The item's cached value is valid while `question` still returns `answer`. */
export interface Read {
  readonly source: Source<unknown>;
  readonly key: unknown;
  question(state: unknown, key: unknown): unknown;
  readonly answer: unknown;
}

/** With more changed keys than this, all dependencies are checked again. */
const MOST_KEYS = 2000;

let active: Reader | undefined;

/** Records the dependencies of one list's callback, and collects the keys that have changed since. */
export class Reader {
  readonly sources = new Set<Source<unknown>>();
  /** The keys that changed since the last update; undefined if any key may have. */
  changed: Set<unknown> | undefined = new Set();
  #reads: Read[] = [];
  #last: readonly Read[] = NONE;

  static record<T>(reader: Reader | undefined, work: () => T): T {
    const outer = active;
    active = reader;
    if (reader) reader.#reads = [];
    try {
      return work();
    } finally {
      active = outer;
    }
  }

  add(read: Read): void {
    if (this.#reads.at(-1) !== read) this.#reads.push(read);
  }

  /** Returns the dependencies recorded since the last call. Items with the same dependencies share one array. */
  take(): readonly Read[] {
    if (this.#reads.length === 0) return NONE;
    if (!sameItems(this.#reads, this.#last)) this.#last = this.#reads.slice();
    // Pop instead of setting `length = 0`, which would make V8 free the array's storage.
    while (this.#reads.length > 0) this.#reads.pop();
    return this.#last;
  }

  holds(reads: readonly Read[]): boolean {
    if (this.changed?.size === 0) return true;
    for (const read of reads) {
      if (this.changed?.has(read.key) === false) continue;
      if (!isSameAnswer(read.question(read.source.current(), read.key), read.answer)) return false;
    }
    return true;
  }
}

/** State that `List` callbacks can depend on. It notifies their readers of changes. */
export class Source<S> {
  /** Returns the up-to-date state without recording a dependency. */
  readonly current: () => S;
  readonly #readers = new Set<Reader>();
  #last: Read | undefined;

  constructor(current: () => S) {
    this.current = current;
  }

  ask<T, K>(question: (state: S, key: K) => T, key: K): T {
    const answer = question(this.current(), key);
    if (active === undefined) return answer;
    if (!this.#readers.has(active)) {
      this.#readers.add(active);
      active.sources.add(this);
    }
    if (this.#last?.question !== question || this.#last.key !== key || this.#last.answer !== answer)
      this.#last = { source: this, key, question, answer };
    active.add(this.#last);
    return answer;
  }

  /** Notifies all readers of a change. @param keys The changed keys; undefined if any may have changed. */
  announce(keys: readonly unknown[] | undefined): void {
    for (const reader of this.#readers) {
      const { changed } = reader;
      if (keys && changed && changed.size + keys.length <= MOST_KEYS)
        for (const key of keys) changed.add(key);
      else reader.changed = undefined;
    }
  }
}
