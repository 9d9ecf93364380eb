import type { Pass } from './writer.ts';

/**
 * Tracks objects that were cleaned up: deleted, or cleared of our addresses or conditions. A delayed API request could undo that, so each
 * is remembered and checked once more when no delayed request can be pending.
 */
export class Gone {
  readonly #keys = new Set<string>();

  /** Selects the objects to clean up in this pass. @param lost Objects that were written before and are no longer wanted. */
  due<T>(lost: ReadonlyMap<string, T>, { thorough, mayBeLate }: Pass): readonly (readonly [string, T])[] {
    for (const key of this.#keys) if (thorough || !mayBeLate || !lost.has(key)) this.#keys.delete(key);
    return [...lost].filter(([key]) => !this.#keys.has(key));
  }

  /** Records a clean-up. Returns true if no delayed API request can undo it, so that the caller can stop tracking the object. */
  add(key: string, { mayBeLate }: Pass): boolean {
    if (mayBeLate) this.#keys.add(key);
    return !mayBeLate;
  }
}
