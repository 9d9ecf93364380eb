import { randomBytes } from 'node:crypto';
import { Cancelled, Retry, type StateStore, type Term, type PluginContext } from '@haptic/core/contract';
import { Backoff } from '@haptic/kube';
import type { SecretStore } from './secret-store.ts';

export interface TermStoreOptions extends Pick<PluginContext, 'clock' | 'log'> {
  readonly store: Pick<SecretStore, 'read' | 'replace' | 'begin'>;
  readonly term: () => Term;
}

interface Unwritten {
  readonly document: string;
  readonly signal: AbortSignal | undefined;
}

const FIRST_RETRY_MS = 1_000;
const LONGEST_RETRY_MS = 60_000;
const NOT_KEPT = 'state from before the term cannot be written, it is tried again';

/**
 * Lets only the leader write documents. A standby replica keeps its writes in memory and stores them when it becomes the leader, unless
 * another leader has written the document since.
 */
export class TermStore implements StateStore {
  readonly #options: TermStoreOptions;
  readonly #unwritten = new Map<string, Unwritten>();
  /** The documents as this process last read or wrote them. */
  readonly #seen = new Map<string, string | undefined>();
  /** Signal of the last leader term that was passed to the store. */
  #entered: AbortSignal | undefined;

  constructor(parts: TermStoreOptions) {
    this.#options = parts;
  }

  async read(name: string): Promise<string | undefined> {
    const term = this.#currentTerm();
    const noted = this.#unwritten.get(name);
    if (noted !== undefined && !term.leader) return noted.document;
    const document = await this.#options.store.read(name);
    if (noted !== undefined && this.#unwritten.get(name) === noted) {
      if (!this.#isOfOthers(name, document)) return noted.document;
      this.#unwritten.delete(name);
    }
    this.#seen.set(name, document);
    return document;
  }

  async write(name: string, document: string, signal?: AbortSignal): Promise<void> {
    if (isOver(signal)) throw new Cancelled('the write was cancelled');
    const term = this.#currentTerm();
    if (!term.leader) {
      this.#unwritten.set(name, { document, signal });
      return;
    }
    this.#unwritten.delete(name);
    const limits = signal === undefined ? term.signal : AbortSignal.any([signal, term.signal]);
    try {
      await this.#options.store.replace(name, () => document, limits);
    } catch (error) {
      if (isOver(signal) || !term.signal.aborted) throw error;
      // Leadership was lost during the write, so buffer the document as a standby replica would.
      this.#unwritten.set(name, { document, signal });
      return;
    }
    this.#seen.set(name, document);
  }

  /** On becoming the leader, writes the documents buffered while on standby. Resolves when they are written or the term has ended. */
  async termChanged(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    const current = this.#currentTerm();
    if (!current.leader) return;
    const backoff = new Backoff({ first: FIRST_RETRY_MS, most: LONGEST_RETRY_MS, random: Math.random });
    const limits = AbortSignal.any([signal, current.signal]);
    while (this.#unwritten.size > 0 && !limits.aborted) {
      const failures: unknown[] = [];
      for (const [name, noted] of this.#unwritten) {
        // A refused document, for example one that is too large, must not block the others.
        await this.#writeKept(name, noted, limits).catch((error: unknown) => {
          failures.push(error);
          if (!limits.aborted) log.warn({ err: error, document: name }, NOT_KEPT);
        });
        if (limits.aborted) return;
      }
      if (failures.length > 0) await clock.sleep(backoff.next(failures[0]), limits).catch(() => undefined);
    }
  }

  /**
   * Returns the current leader term, and passes a new one to the store. Another process may have led before and changed
   * the documents.
   */
  #currentTerm(): Term {
    const term = this.#options.term();
    if (term.leader && term.signal !== this.#entered) {
      this.#entered = term.signal;
      this.#options.store.begin(`${term.epoch} ${randomBytes(6).toString('hex')}`, term.signal);
    }
    return term;
  }

  async #writeKept(name: string, noted: Unwritten, limits: AbortSignal): Promise<void> {
    if (!isOver(noted.signal)) {
      await this.#options.store.replace(
        name,
        (current) =>
          this.#unwritten.get(name) !== noted || this.#isOfOthers(name, current) ? undefined : noted.document,
        limits,
      );
      if (limits.aborted) throw new Retry('the term ended');
    }
    if (this.#unwritten.get(name) === noted) this.#unwritten.delete(name);
  }

  /** Whether another process wrote the document since this one last read or wrote it. */
  #isOfOthers(name: string, current: string | undefined): boolean {
    return this.#seen.has(name) && current !== this.#seen.get(name);
  }
}

function isOver(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true;
}
