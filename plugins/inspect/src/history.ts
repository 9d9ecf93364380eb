import type { AppliedFacts, Clock, Outcome, Refusal } from '@haptic/core/contract';

const KEPT = 100;
/** A history entry lists at most this many changed objects, and this many reasons for each pod's outcome. */
const NAMED = 5;

export interface Change {
  /** Milliseconds since the Unix epoch. */
  readonly at: number;
  /** The first few changed objects; `count` is the total. */
  readonly objects: readonly string[];
  readonly count: number;
  /** Milliseconds from the change until the last pod answered. Absent for a change that was rolled back. */
  readonly ms?: number;
  readonly outcomes: readonly Outcome[];
}

/** The last deployments, newest first. The cost of an entry does not depend on the size of the change. */
export class History {
  readonly changes: Change[] = [];
  readonly #clock: Pick<Clock, 'wall'>;

  constructor(clock: Pick<Clock, 'wall'>) {
    this.#clock = clock;
  }

  applied(all: readonly Outcome[], { changes, sinceChangeMs }: AppliedFacts): void {
    if (all.every(({ result }) => result === 'noop')) return;
    const outcomes = all.map((outcome) => ({ ...outcome, reasons: outcome.reasons.slice(0, NAMED) }));
    this.#add(changes, { outcomes, ms: sinceChangeMs });
  }

  refused(refusal: Refusal): void {
    if (refusal.stage === 'validate' && refusal.takenBack)
      this.#add(refusal.takenBack.changes, { outcomes: [] });
  }

  #add(objects: readonly string[], result: Pick<Change, 'outcomes' | 'ms'>): void {
    const change = {
      at: this.#clock.wall(),
      objects: objects.slice(0, NAMED),
      count: objects.length,
      ...result,
    };
    if (this.changes.unshift(change) > KEPT) this.changes.pop();
  }
}
