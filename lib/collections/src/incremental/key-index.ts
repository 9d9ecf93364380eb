/**
 * Finds the parts of a list to recompute after a change. It maps each key that a `List.map` callback has read, such as a Service's
 * `namespace/name`, to the slices of the list (`P`) whose items read it, with reference counts. The key `undefined` is ignored.
 */
export class KeyIndex<P extends object> {
  /** Most keys have a single dependent, which is stored directly instead of in a Map. */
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
