import { difference, joined, NONE, orBefore, removedOf, replaced, type Chunks } from '../arrays.ts';
import { NOWHERE, Parts, type Part } from './parts.ts';

/**
 * Shrinks a group to the items that matter, such as the oldest, and must keep at least one. It runs on the group's items within each chunk
 * (a short slice of the input list), then again on the concatenated results.
 */
export type Reduce<T> = (items: readonly T[]) => readonly T[];

interface Group<K, T> {
  readonly key: K;
  items: readonly T[];
  /** The input chunks that contain items of this group, in order. `pieces` holds those items for each chunk. */
  parts: readonly Grouped<K, T>[];
  pieces: Chunks<T>;
}

/** The items of a chunk, and the group of each. */
interface Grouped<K, T> extends Part {
  items: readonly T[];
  groups: readonly Group<K, T>[];
}

/** Keeps the items of a list grouped by a key, as `Map.groupBy` would. An update that throws changes nothing. */
export class Grouping<K, T> {
  readonly #keyOf: (item: T) => K;
  readonly #reduce: Reduce<T>;
  readonly #groups = new Map<K, Group<K, T>>();
  readonly #parts = new Parts<T, Grouped<K, T>, readonly T[]>(() => ({
    position: NOWHERE,
    items: NONE,
    groups: NONE,
  }));

  constructor(keyOf: (item: T) => K, reduce: Reduce<T> = (items) => items) {
    this.#keyOf = keyOf;
    this.#reduce = reduce;
  }

  get(key: K): readonly T[] {
    return this.#groups.get(key)?.items ?? NONE;
  }

  /** The items of each group. An unchanged group keeps the same array. */
  output(): Chunks<readonly T[]> {
    return this.#parts.output();
  }

  /** Returns the keys of the groups that changed. */
  update(input: Chunks<T>): readonly K[] {
    if (this.#parts.isFor(input)) return NONE;
    const { changes, commit } = this.#parts.plan(input);
    const edits = changes.map(({ part, items }) => {
      const range = difference(part.items, items);
      return { part, items, range, keys: range.added.map((item) => this.#keyOf(item)) };
    });
    commit();
    const touched = new Set<Group<K, T>>();
    const outdated = new Set<Grouped<K, T> | undefined>();
    for (const { part, items, range, keys } of edits) {
      const [left, entered] = [removedOf(part.groups, range), keys.map((key) => this.#groupOf(key))];
      part.items = items;
      part.groups = replaced(part.groups, range.at, left.length, entered);
      piecesOf(part, left.concat(entered)).forEach((piece, group) => {
        touched.add(group);
        outdated.add(group.parts[0]);
        setPiece(group, part, piece.length > 1 ? this.#reduce(piece) : piece);
        outdated.add(group.parts[0]);
      });
    }
    const changed = [...touched].filter((group) => this.#settle(group));
    for (const part of outdated) if (part) this.#parts.setOutput(part, beginningIn(part));
    return changed.map(({ key }) => key);
  }

  /** Concatenates a group's items from all chunks. Returns whether they changed. */
  #settle(group: Group<K, T>): boolean {
    const { key, pieces, items } = group;
    group.items = orBefore(pieces.length > 1 ? this.#reduce(joined(pieces)) : (pieces[0] ?? NONE), items);
    if (pieces.length === 0) this.#groups.delete(key);
    return group.items !== items;
  }

  #groupOf(key: K): Group<K, T> {
    let group = this.#groups.get(key);
    if (group === undefined) this.#groups.set(key, (group = { key, items: NONE, parts: NONE, pieces: NONE }));
    return group;
  }
}

/** Collects the items of one chunk that belong to each of the given groups. */
function piecesOf<K, T>(part: Grouped<K, T>, groups: readonly Group<K, T>[]): Map<Group<K, T>, readonly T[]> {
  const pieces = new Map<Group<K, T>, T[]>();
  for (const group of groups) pieces.set(group, []);
  part.groups.forEach((group, index) => {
    const piece = pieces.get(group);
    // Create a one-item array instead of pushing: V8's first `push` would allocate room for 17 items.
    if (piece?.length === 0) pieces.set(group, [part.items[index]!]);
    else piece?.push(part.items[index]!);
  });
  return pieces;
}

function setPiece<K, T>(group: Group<K, T>, part: Grouped<K, T>, piece: readonly T[]): void {
  const { parts, pieces } = group;
  const index = parts.indexOf(part);
  if (parts.length === 0) {
    group.parts = [part];
    group.pieces = [piece];
  } else if (index < 0) {
    const at = parts.findLastIndex(({ position }) => position !== NOWHERE && position < part.position) + 1;
    group.parts = parts.toSpliced(at, 0, part);
    group.pieces = pieces.toSpliced(at, 0, piece);
  } else if (piece.length === 0) {
    group.parts = parts.toSpliced(index, 1);
    group.pieces = pieces.toSpliced(index, 1);
  } else group.pieces = pieces.toSpliced(index, 1, piece);
}

function beginningIn<K, T>(part: Grouped<K, T>): Chunks<T> {
  return [...new Set(part.groups)].filter(({ parts }) => parts[0] === part).map(({ items }) => items);
}
