import { align, NONE, orBefore, outputOf, type Chunks } from './chunks.ts';

/** Items in the order of the list, and the part of each. */
interface Members<K, T> {
  readonly items: T[];
  readonly parts: Part<K, T>[];
}

interface Group<K, T> {
  readonly key: K;
  items: readonly T[];
  parts: readonly Part<K, T>[];
  /** During an update: its members in new chunks. */
  arriving: Members<K, T> | undefined;
}

/** The groups with members in one chunk. */
interface Part<K, T> {
  position: number;
  readonly groups: Group<K, T>[];
  /** The items of the groups that begin here. */
  output: readonly (readonly T[])[];
}

const GONE = -1;

/** Keeps the items of a list grouped by a key, as `Map.groupBy` would. An update that throws changes nothing. */
export class Grouping<K, T> {
  /** The items of each group. They are the same array while they stay. */
  output: Chunks<readonly T[]> = NONE;
  readonly #keyOf: (item: T) => K;
  readonly #keeps: 'all' | 'first';
  readonly #groups = new Map<K, Group<K, T>>();
  #input: Chunks<T> = NONE;
  #parts: readonly Part<K, T>[] = NONE;

  /** @param keeps `first`: a group has only its first item of each chunk. */
  constructor(keyOf: (item: T) => K, keeps: 'all' | 'first') {
    this.#keyOf = keyOf;
    this.#keeps = keeps;
  }

  get(key: K): readonly T[] {
    return this.#groups.get(key)?.items ?? NONE;
  }

  /** Returns the keys of the groups that changed. */
  update(input: Chunks<T>): readonly K[] {
    if (input === this.#input) return NONE;
    const { kept, gone } = align(input, this.#input, this.#parts);
    const keys = input.map((chunk, index) => (kept[index] ? NONE : chunk.map(this.#keyOf)));
    const touched: Group<K, T>[] = [];
    const parts = kept.map((part, index) => part ?? this.#arrive(input[index]!, keys[index]!, touched));
    parts.forEach((part, index) => (part.position = index));
    for (const part of gone) {
      part.position = GONE;
      for (const group of part.groups) {
        if (group.arriving === undefined) touched.push(group);
        group.arriving ??= { items: [], parts: [] };
      }
    }
    const changed = this.#settle(touched);
    this.#input = input;
    this.#parts = parts;
    this.output = outputOf(parts);
    return changed;
  }

  #arrive(items: readonly T[], keys: readonly K[], touched: Group<K, T>[]): Part<K, T> {
    const part: Part<K, T> = { position: 0, groups: [], output: NONE };
    items.forEach((item, index) => {
      const key = keys[index]!;
      let group = this.#groups.get(key);
      if (!group) this.#groups.set(key, (group = { key, items: NONE, parts: NONE, arriving: undefined }));
      const { arriving } = group;
      const isFirst = arriving?.parts.at(-1) !== part;
      if (isFirst) part.groups.push(group);
      if (arriving === undefined) {
        group.arriving = { items: [item], parts: [part] };
        touched.push(group);
      } else if (isFirst || this.#keeps === 'all') {
        arriving.items.push(item);
        arriving.parts.push(part);
      }
    });
    return part;
  }

  #settle(touched: readonly Group<K, T>[]): readonly K[] {
    const changed: K[] = [];
    const outdated = new Set<Part<K, T> | undefined>();
    for (const group of touched) {
      const members = merged(group, group.arriving!);
      const items = orBefore(members.items, group.items);
      if (items !== group.items) changed.push(group.key);
      if (items !== group.items || members.parts[0] !== group.parts[0])
        outdated.add(group.parts[0]).add(members.parts[0]);
      if (items === NONE) this.#groups.delete(group.key);
      group.items = items;
      group.parts = members.parts;
      group.arriving = undefined;
    }
    for (const part of outdated) {
      if (part === undefined || part.position === GONE) continue;
      const output = part.groups.filter(({ parts }) => parts[0] === part).map(({ items }) => items);
      part.output = orBefore(output, this.#parts[part.position]?.output);
    }
    return changed;
  }
}

const isGone = ({ position }: { readonly position: number }): boolean => position === GONE;

/** The members that stay and those that arrive, in the order of their parts. */
function merged<K, T>(group: Group<K, T>, arriving: Members<K, T>): Members<K, T> {
  if (group.parts.every(isGone)) return arriving;
  const all: Members<K, T> = { items: [], parts: [] };
  let next = 0;
  const addArrivalsBefore = (position: number): void => {
    for (; next < arriving.parts.length && arriving.parts[next]!.position < position; next += 1) {
      all.items.push(arriving.items[next]!);
      all.parts.push(arriving.parts[next]!);
    }
  };
  group.parts.forEach((part, index) => {
    if (isGone(part)) return;
    addArrivalsBefore(part.position);
    all.items.push(group.items[index]!);
    all.parts.push(part);
  });
  addArrivalsBefore(Infinity);
  return all;
}
