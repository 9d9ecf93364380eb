import { difference, finder, NONE, orBefore, replaced, sameItems, type Chunks } from '../arrays.ts';

/**
 * The state that an operation such as `map` keeps for one chunk (a short slice) of its input list. An edited chunk keeps its `Part`.
 * `position` is the chunk's index; it may shift, but two parts never swap their order.
 */
export interface Part {
  position: number;
}

/** The position of a chunk's state before it is inserted or after it is removed. */
export const NOWHERE = -1;

/** The new items of one chunk; empty if the chunk is removed. */
export interface Change<T, P> {
  readonly part: P;
  readonly items: readonly T[];
}

/** Keeps one list operation's state and output for each chunk of its input. */
export class Parts<T, P extends Part, U> {
  all: readonly P[] = NONE;
  readonly #create: () => P;
  #input: Chunks<T> = NONE;
  #outputs: (readonly U[])[] = [];
  #output: Chunks<U> | undefined;

  constructor(create: () => P) {
    this.#create = create;
  }

  isFor(input: Chunks<T>): boolean {
    return input === this.#input;
  }

  /** Computes the changes from the previous input to this one. They take effect at `commit`. */
  plan(input: Chunks<T>): { readonly changes: Change<T, P>[]; readonly commit: () => void } {
    const { at: start, removed, added } = difference(this.#input, input);
    const former = this.all.slice(start, start + removed.length);
    const changes: Change<T, P>[] = [];
    const indexOf = finder(removed);
    const parts: P[] = [];
    let next = 0;
    /**
     * Pairs the `added` chunks before index `chunkEnd` with the `former` parts before index `partEnd`, in order. A surplus chunk gets a new
     * part, and a surplus part is emptied.
     */
    const pairUpTo = (chunkEnd: number, partEnd: number): void => {
      while (parts.length < chunkEnd) {
        const part = next < partEnd ? former[next++]! : this.#create();
        changes.push({ part, items: added[parts.push(part) - 1]! });
      }
      while (next < partEnd) changes.push({ part: former[next++]!, items: NONE });
    };
    added.forEach((chunk, at) => {
      const index = indexOf(chunk);
      if (index < next) return;
      pairUpTo(at, index);
      parts.push(former[next++]!);
    });
    pairUpTo(added.length, former.length);
    const commit = (): void => {
      this.#input = input;
      if (!sameItems(parts, former)) this.#replace(start, former, parts);
    };
    return { changes, commit };
  }

  setOutput({ position }: P, items: readonly U[]): void {
    if (position === NOWHERE || sameItems(items, this.#outputs[position]!)) return;
    this.#outputs[position] = orBefore(items);
    this.#output = undefined;
  }

  output(): Chunks<U> {
    const all = this.#outputs;
    return (this.#output ??= all.includes(NONE) ? all.filter((chunk) => chunk !== NONE) : all.slice());
  }

  #replace(start: number, former: readonly P[], parts: readonly P[]): void {
    const outputs = parts.map(({ position }) => (position === NOWHERE ? NONE : this.#outputs[position]!));
    this.#outputs = replaced(this.#outputs, start, former.length, outputs);
    this.#output = undefined;
    this.all = replaced(this.all, start, former.length, parts);
    for (const part of former) part.position = NOWHERE;
    for (let at = start; at < this.all.length; at += 1) this.all[at]!.position = at;
  }
}
