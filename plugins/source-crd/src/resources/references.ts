type Name = { readonly namespace?: string; readonly name: string };

export function objectKey({ namespace = '', name }: Name): string {
  return `${namespace}/${name}`;
}

export function nameOfKey(key: string): Required<Name> {
  const [namespace = '', name = ''] = key.split('/');
  return { namespace, name };
}

/** The kinds that are read by name, as `ObjectInterest` calls them. */
export const NAMED_KINDS = ['secrets', 'configMaps'] as const;
export type NamedKind = (typeof NAMED_KINDS)[number];

/** The Secrets, or the ConfigMaps, that watched objects name, with the number of objects that name each. */
export class References {
  readonly #byObject = new Map<string, readonly string[]>();
  readonly #count = new Map<string, number>();

  /** Updates what an object names. Returns whether the set of names changed. */
  update(watch: string, name: Name, names: readonly string[]): boolean {
    const key = `${watch} ${objectKey(name)}`;
    const before = this.#byObject.get(key) ?? [];
    const isNew = names.some((one) => !this.#count.has(one));
    for (const one of before) this.#add(one, -1);
    for (const one of names) this.#add(one, 1);
    if (names.length === 0) this.#byObject.delete(key);
    else this.#byObject.set(key, names);
    return isNew || before.some((one) => !this.#count.has(one));
  }

  /** Forgets the references of all objects of a watch, before a complete list is added. */
  forget(watch: string): void {
    for (const [key, names] of this.#byObject) {
      if (!key.startsWith(`${watch} `)) continue;
      for (const name of names) this.#add(name, -1);
      this.#byObject.delete(key);
    }
  }

  of(watch: string, name: Name): readonly string[] {
    return this.#byObject.get(`${watch} ${objectKey(name)}`) ?? [];
  }

  /** All names as `namespace/name`. */
  names(): Iterable<string> {
    return this.#count.keys();
  }

  has(name: string): boolean {
    return this.#count.has(name);
  }

  #add(name: string, by: 1 | -1): void {
    const count = (this.#count.get(name) ?? 0) + by;
    if (count === 0) this.#count.delete(name);
    else this.#count.set(name, count);
  }
}
