import { parseDocument, type Log, type StateStore, type z } from '@haptic/core/contract';

export interface InventoryOptions<S extends z.ZodType> {
  readonly store: StateStore | undefined;
  readonly document: string;
  readonly schema: S;
  readonly empty: z.output<S>;
  readonly log: Log;
}

/**
 * A document in the state store that lists objects before they are written to the cluster, so that the next leader knows which may exist.
 * Read again in each term, since another process may have led.
 */
export class Inventory<S extends z.ZodType> {
  readonly #options: InventoryOptions<S>;
  #term: AbortSignal | undefined;
  #text: string | undefined;
  #value: z.output<S>;

  constructor(parts: InventoryOptions<S>) {
    this.#options = parts;
    this.#value = parts.empty;
  }

  /** @throws Retry if the state store does not answer */
  async read(term: AbortSignal): Promise<z.output<S>> {
    const { store, document, schema, log, empty } = this.#options;
    if (this.#term === term || store === undefined) return this.#value;
    const text = await store.read(document);
    this.#text = text;
    this.#value = empty;
    if (text !== undefined) {
      try {
        this.#value = parseDocument(schema, text);
      } catch (error) {
        log.error(
          { err: error, document },
          'cannot read what was published before, so outdated objects are not removed',
        );
      }
    }
    this.#term = term;
    return this.#value;
  }

  /** @throws Retry if the document could not be written; Cancelled */
  async write(value: z.output<S>, signal: AbortSignal): Promise<void> {
    const { store, document } = this.#options;
    const text = JSON.stringify(value);
    if (text !== this.#text) {
      // Invalidate the cached document first: even a write that fails may have been applied.
      this.#text = undefined;
      await store?.write(document, text, signal);
      signal.throwIfAborted();
      this.#text = text;
    }
    this.#value = value;
  }
}
