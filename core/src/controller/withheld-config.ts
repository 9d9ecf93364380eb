import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { parseDocument, type MergedConfig } from '../contract/index.ts';
import { deepFreeze } from '../tools/deep-freeze.ts';
import { KeptDocument, type KeptDocumentOptions } from '../tools/kept-document.ts';

/** A start spends at most this time on the former configuration. */
export const RESUME_MS = 120_000;
/** The same if it has a watch that the new one lacks: the right to that watch may be gone. */
export const RESUME_WITH_OTHER_WATCHES_MS = 15_000;

const Document = z.strictObject({
  version: z.literal(1),
  /** The digest of the refused configuration, and the one that went on serving. */
  refusal: z
    .strictObject({
      digest: z.string(),
      serving: z.looseObject({ digest: z.string(), watchedResources: z.looseObject({}) }),
    })
    .optional(),
});

interface Refusal {
  readonly digest: string;
  readonly serving: MergedConfig;
}

/**
 * Remembers that the hook `reviewConfig` has refused a configuration. A review needs a configuration to compare with, so a start on the
 * refused one first resumes the one that served. The refusal is then decided anew.
 */
export class WithheldConfig {
  readonly #options: Omit<KeptDocumentOptions, 'name' | 'quietMs'>;
  readonly #document: KeptDocument;
  #isRead = false;
  #refusal: Refusal | undefined;
  #resumesUntil: number | undefined;

  constructor(options: Omit<KeptDocumentOptions, 'name' | 'quietMs'>) {
    this.#options = options;
    this.#document = new KeptDocument({ ...options, name: 'withheld-config', quietMs: 0 });
  }

  /** The configuration to start with in place of `loaded`, if there is one. @throws Cancelled */
  async formerOf(loaded: MergedConfig, signal: AbortSignal): Promise<MergedConfig | undefined> {
    if (!this.#isRead) this.#refusal = this.#parse(await this.#document.read(signal));
    this.#isRead = true;
    if (this.#refusal?.digest !== loaded.digest) return undefined;
    const now = this.#options.clock.now();
    const { serving } = this.#refusal;
    const hasOtherWatches = Object.entries(serving.watchedResources).some(
      ([name, watch]) => !isDeepStrictEqual(asJson(watch), asJson(loaded.watchedResources[name])),
    );
    this.#resumesUntil ??= now + (hasOtherWatches ? RESUME_WITH_OTHER_WATCHES_MS : RESUME_MS);
    if (now < this.#resumesUntil) return serving;
    this.giveUp(new Error('it was not validated in time'));
    return undefined;
  }

  /** The time that is left for resuming. */
  get leftMs(): number {
    return Math.max(0, (this.#resumesUntil ?? 0) - this.#options.clock.now());
  }

  /** Why the document could not be read yet. */
  get unread(): Error | undefined {
    return this.#document.unread;
  }

  /** Ends the attempts to resume. */
  giveUp(error: Error): void {
    if (this.#resumesUntil === -Infinity) return;
    this.#resumesUntil = -Infinity;
    this.#options.log.warn(
      { err: error },
      'the former configuration cannot serve, so the new one starts without a review',
    );
  }

  refused({ digest }: MergedConfig, serving: MergedConfig): void {
    if (this.#refusal?.digest === digest && this.#refusal.serving.digest === serving.digest) return;
    // Its validation tests are large, and have passed.
    const refusal = { digest, serving: { ...serving, validationTests: {} } };
    this.#put(isPlainData(serving.owned) ? refusal : undefined);
  }

  accepted({ digest }: MergedConfig): void {
    if (this.#refusal !== undefined && this.#refusal.serving.digest !== digest) this.#put(undefined);
  }

  close(): Promise<void> {
    return this.#document.close();
  }

  #put(refusal: Refusal | undefined): void {
    this.#refusal = refusal;
    this.#document.put(() => JSON.stringify({ version: 1, refusal }));
  }

  #parse(text: string | undefined): Refusal | undefined {
    try {
      return text === undefined
        ? undefined
        : (deepFreeze(parseDocument(Document, text).refusal) as Refusal | undefined);
    } catch (error) {
      this.#options.log.warn(
        { err: error },
        'the state does not say whether a review has refused this configuration',
      );
      return undefined;
    }
  }
}

const asJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value ?? null));

/** Whether JSON keeps a value. The schema of a plugin may turn its key of the configuration into anything. */
function isPlainData(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value);
  if (typeof value !== 'object' || value === null)
    return !['function', 'bigint', 'symbol'].includes(typeof value);
  const isPlain = [Object.prototype, Array.prototype, null].includes(Object.getPrototypeOf(value) as object);
  return isPlain && Object.values(value).every(isPlainData);
}
