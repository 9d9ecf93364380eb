/** Finds the parts that have read a key. A part counts as often as it was added. The key `undefined` is left out. */
export class KeyIndex<P extends object> {
  /** Most keys are read once, and need no map. */
  readonly #byKey = new Map<unknown, P | Map<P, number>>();

  add(key: unknown, part: P): void {
    if (key === undefined) return;
    const known = this.#byKey.get(key);
    if (known === undefined) return void this.#byKey.set(key, part);
    const counts = known instanceof Map ? known : new Map([[known, 1]]);
    this.#byKey.set(key, counts.set(part, (counts.get(part) ?? 0) + 1));
  }

  delete(key: unknown, part: P): void {
    const known = this.#byKey.get(key);
    if (known instanceof Map) {
      const count = known.get(part)! - 1;
      if (count > 0) known.set(part, count);
      else known.delete(part);
      if (known.size > 0) return;
    }
    this.#byKey.delete(key);
  }

  find(keys: Iterable<unknown>): Set<P> {
    const found = new Set<P>();
    for (const key of keys) {
      const known = this.#byKey.get(key);
      if (known instanceof Map) for (const part of known.keys()) found.add(part);
      else if (known !== undefined) found.add(known);
    }
    return found;
  }
}
