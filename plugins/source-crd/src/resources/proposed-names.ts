import type { Clock } from '@haptic/core/contract';
import { NAMED_KINDS, type NamedKind, type References } from './references.ts';

/** The admission webhook must answer within ten seconds. Milliseconds. */
const LONGEST_WAIT_MS = 2_000;
/** How long the names of a proposal are kept. An admitted object has arrived by then. */
const KEPT_MS = 30_000;
/** Bounds what dry runs can make the controller read. */
const MOST_NAMES = 500;
/** No watch has this name. */
const PROPOSALS = '/proposals';

export interface ProposedNamesOptions {
  readonly references: Readonly<Record<NamedKind, References>>;
  readonly awaits: (kind: NamedKind, name: string) => boolean;
  /** Brings the watches in line with the references. */
  readonly refilter: () => void;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Reads what an object names before it is stored, so that admission judges it together with its Secrets and ConfigMaps. */
export class ProposedNames {
  readonly #options: ProposedNamesOptions;
  readonly #waiting = new Set<() => void>();
  #count = 0;
  #serial = 0;

  constructor(options: ProposedNamesOptions) {
    this.#options = options;
  }

  async read(named: (kind: NamedKind) => readonly string[]): Promise<void> {
    const { references, awaits, refilter, clock, signal } = this.#options;
    const unread = NAMED_KINDS.map(
      (kind) => [kind, named(kind).filter((name) => awaits(kind, name))] as const,
    );
    const count = unread.flatMap(([, names]) => names).length;
    if (count === 0 || this.#count + count > MOST_NAMES) return;
    const owner = { name: String(++this.#serial) };
    const keep = (isKept: boolean): void => {
      this.#count += isKept ? count : -count;
      for (const [kind, names] of unread) references[kind].update(PROPOSALS, owner, isKept ? names : []);
      refilter();
    };
    const done = new AbortController();
    const check = (): void => {
      if (!unread.some(([kind, names]) => names.some((name) => awaits(kind, name)))) done.abort();
    };
    this.#waiting.add(check);
    keep(true);
    clock
      .sleep(KEPT_MS, signal)
      .then(() => keep(false))
      .catch(() => undefined);
    await clock.sleep(LONGEST_WAIT_MS, AbortSignal.any([done.signal, signal])).catch(() => undefined);
    this.#waiting.delete(check);
  }

  /** Called when the store has further named objects. */
  came(): void {
    for (const check of this.#waiting) check();
  }
}
