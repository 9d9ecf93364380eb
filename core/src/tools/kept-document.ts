import { Cancelled, Outage, Retry, type Clock, type Log, type StateStore } from '../contract/index.ts';
import { messageOf } from './as-error.ts';
import { backoff } from './backoff.ts';
import { withDeadline } from './deadline.ts';

export interface KeptDocumentOptions {
  readonly name: string;
  /** Undefined if no plugin stores state; nothing is written then. */
  readonly store: StateStore | undefined;
  readonly clock: Clock;
  readonly log: Log;
  /** Changes within this time are written together. */
  readonly quietMs: number;
  /** How long the shutdown waits for the last write to the state store, in milliseconds. No limit by default. */
  readonly patienceMs?: number;
}

type Text = () => string | Promise<string>;

/**
 * One document of the state store. Changes are written in the background, the newest state only, and repeated until they succeed. An
 * unreachable store delays no caller.
 */
export class KeptDocument {
  readonly #options: KeptDocumentOptions;
  readonly #closing = new AbortController();
  /** Cancels writes that delay the shutdown. */
  readonly #late = new AbortController();
  readonly #outage: Outage;
  #wanted: Text | undefined;
  #writing: Promise<void> | undefined;
  #unread: Error | undefined;

  constructor(options: KeptDocumentOptions) {
    this.#options = options;
    this.#outage = new Outage(options.clock);
  }

  /** Why the document could not be read yet. */
  get unread(): Error | undefined {
    return this.#unread;
  }

  /** Reads the document, and retries until the store answers. @throws Cancelled */
  async read(signal: AbortSignal): Promise<string | undefined> {
    const { store } = this.#options;
    if (store === undefined) return undefined;
    try {
      return await this.#readFrom(store, signal);
    } finally {
      this.#unread = undefined;
    }
  }

  async #readFrom(store: StateStore, signal: AbortSignal): Promise<string | undefined> {
    const { name, clock } = this.#options;
    for (let failures = 1; ; failures++) {
      try {
        const text = await withDeadline(() => store.read(name), { ms: Infinity, signal, clock });
        this.#works();
        return text;
      } catch (error) {
        if (signal.aborted) throw new Cancelled('the read of the state was cancelled', { cause: error });
        const words = messageOf(error);
        this.#unread = new Retry(`stored state cannot be read: ${words}`, { cause: error });
        this.#failed(error, 'stored state cannot be read yet');
        await clock.sleep(backoff(failures), signal);
      }
    }
  }

  /** @param text Called at the time of the write, so that it returns the newest state. */
  put(text: Text): void {
    if (this.#options.store === undefined || this.#closing.signal.aborted) return;
    this.#wanted = text;
    this.#writing ??= this.#writeSoon();
  }

  /** Writes a pending change, without retries. */
  async close(): Promise<void> {
    const { store, name, log, patienceMs } = this.#options;
    const timer = patienceMs === undefined ? undefined : setTimeout(() => this.#late.abort(), patienceMs);
    this.#closing.abort();
    await this.#writing;
    const text = this.#wanted;
    this.#wanted = undefined;
    if (store !== undefined && text !== undefined) {
      await store.write(name, await text(), this.#late.signal).catch((error: unknown) => {
        log.error({ err: error, document: name }, 'state could not be stored');
      });
    }
    clearTimeout(timer);
  }

  async #writeSoon(): Promise<void> {
    const { clock, quietMs } = this.#options;
    const { signal } = this.#closing;
    try {
      for (let failures = 0; this.#wanted !== undefined && !signal.aborted;) {
        if (quietMs > 0 && failures === 0) await clock.sleep(quietMs, signal);
        const isWritten = await this.#write(this.#wanted);
        failures = isWritten ? 0 : failures + 1;
        if (!isWritten) await clock.sleep(backoff(failures), signal);
      }
    } catch (error) {
      if (!(error instanceof Cancelled)) throw error;
    } finally {
      // Mark the writer idle in the same tick in which it found no pending change. Otherwise a `put` in between would not be written.
      this.#writing = undefined;
    }
  }

  async #write(text: Text): Promise<boolean> {
    const { store, name } = this.#options;
    this.#wanted = undefined;
    try {
      await store!.write(name, await text(), this.#late.signal);
      this.#works();
      return true;
    } catch (error) {
      this.#wanted ??= text;
      this.#failed(error, 'state cannot be stored yet');
      return false;
    }
  }

  #failed(error: unknown, words: string): void {
    const { name, log } = this.#options;
    const fields = { err: error, document: name };
    if (this.#outage.isNews(error instanceof Error ? error.name : '')) log.warn(fields, words);
    else log.debug(fields, words);
  }
  #works(): void {
    const { name, log } = this.#options;
    this.#outage.logEnd(log, { document: name }, 'the state store answers again');
  }
}
