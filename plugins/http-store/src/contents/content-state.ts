import { sha256 } from '@haptic/core/tools';

/** Number of refused texts that are remembered for one URL, since a server may alternate between several. */
const MOST_REFUSED = 32;

/** The bodies of one URL: the newest fetched one, the accepted one, and digests of refused ones. */
export class ContentState {
  #accepted: string | undefined;
  #newest: string | undefined;
  readonly #refused = new Set<string>();

  constructor(accepted?: string) {
    this.#accepted = accepted;
  }

  get accepted(): string | undefined {
    return this.#accepted;
  }

  /** The newest body, if it has been neither accepted nor refused yet. */
  get pending(): string | undefined {
    const newest = this.#newest;
    if (newest === undefined || newest === this.#accepted) return undefined;
    return this.#refused.size > 0 && this.#refused.has(sha256(newest)) ? undefined : newest;
  }

  /** Returns whether the text differs from the previous one. */
  fetched(text: string): boolean {
    const changed = text !== (this.#newest ?? this.#accepted);
    this.#newest = text;
    return changed;
  }

  accept(text: string): void {
    this.#accepted = text;
  }

  refuse(text: string): void {
    this.#refused.add(sha256(text));
    if (this.#refused.size > MOST_REFUSED) this.#refused.delete([...this.#refused][0]!);
  }

  reconsider(): void {
    this.#refused.clear();
  }
}
