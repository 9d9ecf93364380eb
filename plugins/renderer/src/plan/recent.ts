/** A cache with string keys that keeps only the entries used in the last two renders. */
export class Recent<V> {
  #current = new Map<string, V>();
  #previous = new Map<string, V>();

  get(text: string, build: () => V): V {
    const known = this.#current.get(text);
    if (known !== undefined) return known;
    const value = this.#previous.get(text) ?? build();
    this.#current.set(text, value);
    return value;
  }

  /** Called between renders. Drops results that were not used since the previous call. */
  turn(): void {
    this.#previous = this.#current;
    this.#current = new Map();
  }
}
