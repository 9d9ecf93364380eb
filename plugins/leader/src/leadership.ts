import { isDeepStrictEqual } from 'node:util';
import { Cancelled, type Term, type Terms } from '@haptic/core/contract';
import { Candidacy, type CandidacyOptions } from './candidacy.ts';
import { DEFAULT_SETTINGS, type ElectionSettings } from './election-settings.ts';

export interface LeadershipOptions extends Omit<CandidacyOptions, 'leaseName' | 'settings' | 'changed'> {
  /** False for a single controller, which needs no election. */
  readonly enabled: boolean;
  /** Returns the Lease's name. Evaluated when the election begins, since the config's name may be unknown before. */
  readonly leaseName: () => string;
  readonly signal: AbortSignal;
  /** Called when the election begins. `running` resolves at shutdown, once this replica has left the election. */
  readonly begun: (running: Promise<void>) => void;
}

const nobody: Term = Object.freeze({ leader: false, epoch: 0, signal: AbortSignal.abort() });

/**
 * The current term. No process leads before the first configuration, because the configuration contains the timing of the
 * election.
 */
export class Leadership implements Terms {
  readonly #options: LeadershipOptions;
  readonly #listeners = new Set<() => void>();
  #terms: Pick<Terms, 'current' | 'raise'> | undefined;
  #candidacy: Candidacy | undefined;
  #timing = DEFAULT_SETTINGS;

  constructor(parts: LeadershipOptions) {
    this.#options = parts;
  }

  current(): Term {
    return this.#terms?.current() ?? nobody;
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  raise(seen: number, signal: AbortSignal): Promise<number> {
    return this.#terms?.raise(seen, signal) ?? Promise.reject(new Cancelled('no process leads yet'));
  }

  /** Why the last attempt to read or write the Lease failed; undefined if it succeeded. */
  get problem(): string | undefined {
    return this.#candidacy?.elector.problem;
  }

  /** Begins the election with this timing, unless it has begun. */
  begin(settings: ElectionSettings): void {
    const { enabled, signal, begun, ...parts } = this.#options;
    if (this.#terms !== undefined || signal.aborted) return;
    this.#timing = settings;
    const changed = (): void => {
      for (const listener of this.#listeners) listener();
    };
    if (!enabled) {
      this.#terms = new Alone(1);
      changed();
      return;
    }
    this.#candidacy = new Candidacy({ ...parts, leaseName: parts.leaseName(), settings, changed });
    this.#terms = this.#candidacy.elector;
    begun(this.#candidacy.run(signal));
  }

  /** Changes the timing. A running term continues. */
  retime(settings: ElectionSettings): void {
    if (this.#candidacy === undefined || isDeepStrictEqual(settings, this.#timing)) return;
    const fields = { before: this.#timing, now: settings };
    this.#options.log.info(fields, 'the timing of the election changes');
    this.#timing = settings;
    this.#candidacy.retime(settings);
  }
}

/** A single controller: it always leads, without a Lease. */
class Alone implements Pick<Terms, 'current' | 'raise'> {
  readonly #signal = new AbortController().signal;
  #epoch: number;

  constructor(epoch: number) {
    this.#epoch = epoch;
  }

  current(): Term {
    return { leader: true, epoch: this.#epoch, signal: this.#signal };
  }

  raise(seen: number): Promise<number> {
    this.#epoch = Math.max(this.#epoch, seen + 1);
    return Promise.resolve(this.#epoch);
  }
}
