import { describeRef, Refused, type ObjectRef, type Problem, type Provenance } from '@haptic/core/contract';

/** Limit of reported problems, because one template line can fail for every object of a cluster. */
const LISTED = 50;

export function describe({ snippet, line, objects }: Provenance): string {
  const place = `${snippet}:${line}`;
  if (objects.length === 0) return place;
  return `${objects.map(describeRef).join(', ')} (${place})`;
}

export class Problems {
  readonly #list: Problem[] = [];
  #omitted = 0;

  get count(): number {
    return this.#list.length + this.#omitted;
  }

  add(provenance: Provenance, message: string): void {
    const { objects } = provenance;
    const about = objects.length === 0 ? '' : ` [${describe(provenance)}]`;
    this.#put(provenance, message + about, objects);
  }

  #put({ snippet, line }: Provenance, message: string, objects: readonly ObjectRef[]): void {
    if (this.#list.length === LISTED) {
      this.#omitted++;
      return;
    }
    this.#list.push({
      where: `${snippet}:${line}`,
      message,
      ...(objects.length > 0 && { objects }),
    });
  }

  twice(what: string, first: Provenance, second: Provenance): void {
    const message = `${what} is declared twice: by ${describe(first)} and by ${describe(second)}`;
    this.#put(second, message, [...first.objects, ...second.objects]);
  }

  /** Reports each item that has the key of an earlier one. */
  duplicates<T extends { readonly provenance: Provenance }>(
    items: readonly T[],
    keyOf: (item: T) => string,
    what: (key: string) => string,
    isAllowed: (first: T, second: T) => boolean = () => false,
  ): void {
    const seen = new Map<string, T>();
    for (const item of items) {
      const key = keyOf(item);
      const first = seen.get(key);
      if (first === undefined) seen.set(key, item);
      else if (!isAllowed(first, item)) this.twice(what(key), first.provenance, item.provenance);
    }
  }

  /** @throws Refused when anything was added. */
  refuse(): void {
    if (this.#list.length === 0) return;
    const rest = this.#omitted === 0 ? [] : [{ where: '', message: `and ${this.#omitted} more problem(s)` }];
    throw new Refused([...this.#list, ...rest]);
  }
}
