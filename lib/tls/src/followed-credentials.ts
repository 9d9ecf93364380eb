import { Refused, type Clock, type Log, type Problem } from '@haptic/core/contract';
import {
  digestOfTexts,
  parseCredentials,
  readCredentialTexts,
  type CredentialFiles,
  type Credentials,
} from './credentials.ts';

export interface FollowedOptions {
  readonly files: CredentialFiles;
  /** The DNS name in certificates of the other side. */
  readonly peerName?: string;
  readonly log: Log;
  readonly clock: Clock;
  /** Time between two reads of the files, milliseconds. */
  readonly interval?: number;
  /** Called once for each new version of the files that is invalid. */
  readonly refused?: () => void;
}

export type CredentialsListener = (next: Credentials, before: Credentials) => void;

const INTERVAL_MS = 1_000;

/**
 * The credentials in the files, or the last valid ones while the files are invalid.
 *
 * The files are polled, not watched. Kubernetes updates mounted Secrets by renaming another directory (`..data`), which a watch of the
 * file does not report; some file systems report no changes at all. New contents are used when two reads in a row return them, since a
 * half-written bundle of authorities is valid, too.
 */
export class FollowedCredentials implements Disposable {
  readonly #options: FollowedOptions;
  readonly #listeners = new Set<CredentialsListener>();
  readonly #stop = new AbortController();
  #current: Credentials;
  /** Digests of the contents in use, of the last read, and of the last invalid contents. */
  #used: string;
  #seen: string;
  #refused: string | undefined;

  /** @throws Refused if the files are invalid at the start */
  constructor(options: FollowedOptions) {
    this.#options = options;
    const texts = readCredentialTexts(options.files);
    this.#current = parseCredentials(options.files, texts, options.peerName);
    this.#used = digestOfTexts(texts);
    this.#seen = this.#used;
    void this.#follow();
  }

  get current(): Credentials {
    return this.#current;
  }

  /** Returns a function that removes the listener. */
  onChange(listener: CredentialsListener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #follow(): Promise<void> {
    const { clock, interval = INTERVAL_MS, log } = this.#options;
    const { signal } = this.#stop;
    while (!signal.aborted) {
      await clock.sleep(interval, signal).catch(() => {});
      if (signal.aborted) return;
      try {
        this.#refresh();
      } catch (error) {
        log.error({ err: error }, 'cannot take other certificates');
      }
    }
  }

  #refresh(): void {
    const { files, peerName, log } = this.#options;
    const texts = readCredentialTexts(files);
    const digest = digestOfTexts(texts);
    const isSettled = digest === this.#seen;
    this.#seen = digest;
    if (digest === this.#used) this.#refused = undefined;
    if (!isSettled || digest === this.#used || digest === this.#refused) return;
    let next: Credentials;
    try {
      next = parseCredentials(files, texts, peerName);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      this.#refused = digest;
      this.#refuse(error.problems);
      return;
    }
    const before = this.#current;
    this.#current = next;
    this.#used = digest;
    this.#refused = undefined;
    log.info(next.fingerprints, 'other certificates are used now');
    for (const listener of this.#listeners) listener(next, before);
  }

  #refuse(problems: readonly Problem[]): void {
    this.#options.log.error(
      { problems },
      'the new certificates cannot be used, going on with the former ones',
    );
    this.#options.refused?.();
  }
}
