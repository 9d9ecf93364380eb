import type { ObjectRef, RenderInput } from '@haptic/core/contract';
import type { DeclarationLog, Kept, Mark } from './declaration-log.ts';
import type { EntryList } from './entries.ts';
import { asKey, MemoLoop, type LoopResults } from './memo-loop.ts';

/** The cache key of a `{% memo %}` block: the tag and the values of its keys. */
export type MemoKey = readonly unknown[];

/** A cache with composite keys, stored as nested maps with one level for each key. */
class Results<V> {
  readonly #root = new Map<unknown, unknown>();

  get(key: MemoKey): V | undefined {
    let at: unknown = this.#root;
    for (const part of key) at = (at as Map<unknown, unknown> | undefined)?.get(part);
    return at as V | undefined;
  }

  set(key: MemoKey, result: V): void {
    let at = this.#root;
    for (const part of key.slice(0, -1)) {
      let next = at.get(part) as Map<unknown, unknown> | undefined;
      if (next === undefined) at.set(part, (next = new Map()));
      at = next;
    }
    at.set(key.at(-1), result);
  }
}

/** The inputs that must be equal for one render to reuse another's `{% memo %}` results. */
type Basis = Pick<RenderInput, 'config' | 'fleet'>;

function isSameBasis(a: Basis, b: Basis): boolean {
  return (
    a.config === b.config &&
    a.fleet.haproxyVersion === b.fleet.haproxyVersion &&
    a.fleet.paths.base === b.fleet.paths.base &&
    a.fleet.paths.workerSocket === b.fleet.paths.workerSocket
  );
}

/** The cached output of one render's `{% memo %}` blocks, loops and `{% entries %}` tags. Later renders only read it. */
export interface MemoResults extends Basis {
  readonly bodies: Results<Kept>;
  readonly loops: Results<LoopResults>;
  readonly entries: Results<EntryList>;
}

/**
 * The `{% memo %}` cache of one render. It reuses results of the previous render and keeps only those that it used, so that unused
 * results are freed.
 */
export class Memo {
  readonly results: MemoResults;
  readonly #before: MemoResults | undefined;
  readonly #log: DeclarationLog;

  constructor(basis: Basis, before: MemoResults | undefined, log: DeclarationLog) {
    this.results = { ...basis, bodies: new Results(), loops: new Results(), entries: new Results() };
    this.#before = before !== undefined && isSameBasis(before, basis) ? before : undefined;
    this.#log = log;
  }

  /** Builds a cache key. It includes the enclosing section's Kubernetes objects, because cached declarations refer to them. */
  key(tag: unknown, values: readonly unknown[], objects: readonly ObjectRef[]): MemoKey {
    return [tag, objects.length, ...objects, ...values.map(asKey)];
  }

  /** Returns a cached result, if any, and replays its declarations. */
  find(key: MemoKey, site: number): Kept | undefined {
    let kept = this.results.bodies.get(key);
    if (kept === undefined) {
      kept = this.#before?.bodies.get(key);
      if (kept === undefined) return undefined;
      this.results.bodies.set(key, kept);
    }
    this.#log.repeat(kept, site);
    return kept;
  }

  keep(key: MemoKey, start: Mark, text: string): Kept {
    const kept = this.#log.since(start, text);
    this.results.bodies.set(key, kept);
    return kept;
  }

  /** Starts a memoised loop. If it runs several times in a render, only the first run is diffed against the previous render. */
  loop(key: MemoKey, list: readonly unknown[]): MemoLoop {
    const isFirst = this.results.loops.get(key) === undefined;
    return new MemoLoop(list, this.#log, isFirst ? this.#before?.loops.get(key) : undefined);
  }

  /** Returns the text of the loop. */
  endLoop(key: MemoKey, loop: MemoLoop, site: number): string {
    const results = loop.end(site);
    if (this.results.loops.get(key) === undefined) this.results.loops.set(key, results);
    return results.all.text;
  }

  entries(key: MemoKey, declare: (known: EntryList | undefined) => EntryList): void {
    if (this.results.entries.get(key) === undefined)
      this.results.entries.set(key, declare(this.#before?.entries.get(key)));
    else declare(undefined);
  }
}
