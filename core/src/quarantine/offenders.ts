import type { Clock } from '../contract/index.ts';
import { backoff } from '../tools/backoff.ts';

/** After this many refusals, changes of the namespace are validated apart from all others. */
const FORGIVEN = 3;
const FIRST_MS = 1_000;
const LONGEST_MS = 5 * 60_000;
/** A namespace's refusals are forgotten this long after its back-off ends, unless there is a new one. */
const FORGOTTEN_MS = 10 * 60_000;

export interface Offence {
  readonly namespace: string;
  readonly count: number;
  /** Time of the last refusal, milliseconds since the Unix epoch. */
  readonly at: number;
  readonly watches: readonly string[];
}

function waitAfter(count: number): number {
  return count < FORGIVEN ? 0 : backoff(count - FORGIVEN + 1, { first: FIRST_MS, most: LONGEST_MS });
}

/** Namespaces with recent refusals. Their changes wait longer and longer, so that they do not delay other namespaces. */
export class Offenders {
  readonly #clock: Pick<Clock, 'wall'>;
  readonly #offences = new Map<string, Offence>();

  constructor(clock: Pick<Clock, 'wall'>) {
    this.#clock = clock;
  }

  get all(): readonly Offence[] {
    this.#forget();
    return [...this.#offences.values()];
  }

  /** Namespaces that were refused so often that their changes are validated separately. */
  get repeated(): readonly Offence[] {
    return this.all.filter(({ count }) => count >= FORGIVEN);
  }

  isRepeated(namespace: string): boolean {
    return this.repeated.some((offence) => offence.namespace === namespace);
  }

  /** The earliest time to validate a changed object of the namespace, milliseconds since the Unix epoch. */
  notBefore(namespace: string): number {
    this.#forget();
    const offence = this.#offences.get(namespace);
    return offence === undefined ? 0 : offence.at + waitAfter(offence.count);
  }

  restore(offences: readonly Offence[]): void {
    for (const offence of offences) this.#offences.set(offence.namespace, offence);
    this.#forget();
  }

  /** Counts one refusal, however many objects of the namespace it names. */
  add(namespace: string, watches: readonly string[]): void {
    this.#forget();
    const before = this.#offences.get(namespace);
    this.#offences.set(namespace, {
      namespace,
      count: (before?.count ?? 0) + 1,
      at: this.#clock.wall(),
      watches: [...new Set([...(before?.watches ?? []), ...watches])].sort(),
    });
  }

  #forget(): void {
    const now = this.#clock.wall();
    for (const offence of this.#offences.values()) {
      const { namespace, at, count } = offence;
      // A refusal time in the future means that the clock was set back. Reset it to now, so that the back-off stays bounded.
      if (at > now) this.#offences.set(namespace, { ...offence, at: now });
      if (now - at > FORGOTTEN_MS + waitAfter(count)) this.#offences.delete(namespace);
    }
  }
}
