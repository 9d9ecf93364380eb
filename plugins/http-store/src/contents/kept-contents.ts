import { parseDocument, type Clock, type Contents, type Log, type StateStore } from '@haptic/core/contract';
import { KeptDocument, sha256 } from '@haptic/core/tools';
import { z } from 'zod';

const DOCUMENT = 'http-contents';
/** Limit for the total length of persisted bodies. Those that do not fit are fetched again after a restart. */
const LARGEST = 256 * 1024;

/** How long the shutdown waits for a write. */
const PATIENCE_MS = 2_000;

const schema = z.strictObject({ version: z.literal(1), texts: z.record(z.string(), z.string()) });

/**
 * Serialises fetched bodies until the size limit is reached: first `contents`, smallest first; then `unasked`, the bodies from before the
 * restart that no template has requested yet. The keys are digests, since URLs may contain tokens.
 */
function documentOf(contents: Contents, unasked: ReadonlyMap<string, string>): string {
  const current = Array.from(contents, ([key, text]) => [sha256(key), text] as const);
  const texts: Record<string, string> = {};
  let room = LARGEST;
  for (const [digest, text] of [...current.toSorted(([, a], [, b]) => a.length - b.length), ...unasked]) {
    room -= text.length;
    if (room < 0) break;
    texts[digest] = text;
  }
  return JSON.stringify({ version: 1, texts });
}

/** Persists validated URL bodies, so that they survive a restart while their server is down. */
export class KeptContents {
  readonly #store: StateStore | undefined;
  readonly #log: Log;
  readonly #document: KeptDocument;
  #texts = new Map<string, string>();
  /** The stored document, or the one that is being written. */
  #latest: string | undefined;

  constructor(store: StateStore | undefined, log: Log, clock: Clock) {
    this.#store = store;
    this.#log = log;
    this.#document = new KeptDocument({
      name: DOCUMENT,
      store,
      clock,
      log,
      quietMs: 0,
      patienceMs: PATIENCE_MS,
    });
  }

  /** Loads the texts of the last run. If they cannot be read, all URLs are fetched again. */
  async load(): Promise<void> {
    try {
      const text = await this.#store?.read(DOCUMENT);
      if (text === undefined) return;
      this.#texts = new Map(Object.entries(parseDocument(schema, text).texts));
      this.#latest = text;
    } catch (error) {
      this.#log.warn({ err: error }, 'the stored texts of the last run cannot be read');
    }
  }

  /** Returns a URL's accepted body from before the restart, only once. */
  take(key: string): string | undefined {
    if (this.#texts.size === 0) return undefined;
    const digest = sha256(key);
    const text = this.#texts.get(digest);
    this.#texts.delete(digest);
    return text;
  }

  keep(contents: Contents): void {
    if (this.#store === undefined) return;
    const text = documentOf(contents, this.#texts);
    if (text === this.#latest) return;
    this.#latest = text;
    this.#document.put(() => text);
  }

  /** Writes a pending change, without retries. It does not wait for an unreachable store. */
  close(): Promise<void> {
    return this.#document.close();
  }
}
