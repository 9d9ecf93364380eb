import { admits, type Bucket, type Levels } from './question.ts';

/** Milliseconds that make up for the rounding of times. */
export const SLACK = 0.001;
/** A full table looks for its largest group after so many new buckets. */
const CHOOSE_EVERY = 64;

/** The times at which the buckets of a group will be empty. */
class Group extends Map<string, number> {
  /** It goes round, since a new iterator would have to skip all deleted entries. */
  #cursor = this.entries();

  /** Of the next two buckets, drops the one that will be empty first. So new keys do not displace a full bucket of their rate. */
  dropOne(): number {
    const [first, second] = [this.#next(), this.#next()];
    const [id, emptyAt] = first[1] <= second[1] ? first : second;
    this.delete(id);
    return emptyAt;
  }

  /** Also lets go of the cursor, which holds the former storage of the map. */
  sweep(now: number): void {
    for (const [id, emptyAt] of this) if (emptyAt <= now) this.delete(id);
    this.#cursor = this.entries();
  }

  #next(): [string, number] {
    return this.#cursor.next().value ?? (this.#cursor = this.entries()).next().value!;
  }
}

/** The buckets of this pod. When the table is full, the largest group loses buckets. */
export class BucketTable {
  capacity = 200_000;
  readonly #groups = new Map<string, Group>();
  readonly #now: () => number;
  readonly #onDrop: () => void;
  #size = 0;
  #largest: Group | undefined;
  #drops = 0;

  /** @param onDrop Called when a bucket is dropped before it is empty. */
  constructor(now: () => number, onDrop: () => void) {
    [this.#now, this.#onDrop] = [now, onDrop];
  }

  get size(): number {
    return this.#size;
  }

  /** Puts a request into all buckets, or into none if one is full. */
  take(name: string, buckets: readonly Bucket[]): Levels {
    const [group, now] = [this.#groups.get(name), this.#now()];
    const levels = buckets.map(
      ({ id, interval }) => Math.max(0, (group?.get(id) ?? now) - now - SLACK) / interval,
    );
    if (admits(buckets, levels)) this.add(name, buckets, 1);
    return levels;
  }

  add(name: string, buckets: readonly Bucket[], requests: 1 | -1): void {
    const [group, now] = [this.#groups.get(name), this.#now()];
    for (const { id, interval } of buckets)
      this.#put(name, id, Math.max(now, group?.get(id) ?? now) + requests * interval, now);
  }

  /** Replaces what the buckets hold. */
  set(name: string, buckets: readonly Bucket[], levels: Levels): void {
    const now = this.#now();
    for (const [index, { id, interval }] of buckets.entries())
      if (levels[index]! > 0 || this.#groups.get(name)?.has(id))
        this.#put(name, id, now + levels[index]! * interval, now);
  }

  /** Drops the empty buckets. */
  sweep(): void {
    [this.#size, this.#largest] = [0, undefined];
    for (const [name, group] of this.#groups) {
      group.sweep(this.#now());
      this.#size += group.size;
      if (group.size === 0) this.#groups.delete(name);
    }
  }

  #put(name: string, id: string, emptyAt: number, now: number): void {
    let group = this.#groups.get(name);
    if (group === undefined) this.#groups.set(name, (group = new Group()));
    if (!group.has(id)) {
      if (this.#size >= this.capacity) this.#makeRoom(now);
      this.#size++;
    }
    group.set(id, emptyAt);
  }

  #makeRoom(now: number): void {
    if (this.#drops++ % CHOOSE_EVERY === 0 || (this.#largest?.size ?? 0) < CHOOSE_EVERY)
      this.#largest = this.#groups.values().reduce((a, b) => (b.size > a.size ? b : a));
    if (this.#largest!.dropOne() > now) this.#onDrop();
    this.#size--;
  }
}
