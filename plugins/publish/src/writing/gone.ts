import type { Pass } from './writer.ts';

/**
 * Tracks objects that this installation deleted. A delayed API request could recreate one, so each is remembered and checked
 * once more when no such request can be pending.
 */
export class Gone {
  readonly #keys = new Set<string>();

  /** Selects which of the objects that templates no longer declare must be checked in this pass. */
  due<T>(lost: ReadonlyMap<string, T>, { thorough, mayBeLate }: Pass): readonly (readonly [string, T])[] {
    for (const key of this.#keys) if (thorough || !mayBeLate || !lost.has(key)) this.#keys.delete(key);
    return [...lost].filter(([key]) => !this.#keys.has(key));
  }

  /** Records a deleted object. Returns true if no delayed API request can recreate it, so that the caller can stop tracking it. */
  add(key: string, { mayBeLate }: Pass): boolean {
    if (mayBeLate) this.#keys.add(key);
    return !mayBeLate;
  }
}
