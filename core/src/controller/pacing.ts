/** All rules about when `haproxy -c` runs in the background. docs/concepts/validation.md states the bounds that follow from them. */

/** How many checks may follow each other without a pause, after a quiet time. */
export const MOST_CREDIT = 4;
/** A retry leaves credit for two checks, so that it never makes an occasional change wait. */
const RETRY_CREDIT = 3;
/** Under steady changes one older plan or retry goes first after this time, or it would never run. */
export const PATIENCE_MS = 10_000;
/** The longest time for which a check lets the apply of its own plan go first. */
const HEAD_START_MS = 50;

export interface Waiting {
  /** The last deployed plan, another plan that a pod holds, or a retry of quarantined objects. */
  readonly kind: 'newest' | 'held' | 'retry';
  /** When the work became due. In the future during the back-off after a check without a verdict. */
  readonly dueAt: number;
}

/** The background work so far. */
export interface History {
  /** How many checks could have begun without a pause when the last one ended. */
  readonly credit: number;
  readonly endedAt: number;
  readonly lastMs: number;
  /** When work other than the check of the newest plan last began. */
  readonly otherAt: number;
}

export const NO_HISTORY: History = { credit: MOST_CREDIT, endedAt: -Infinity, lastMs: 0, otherAt: -Infinity };

export interface Pace extends History {
  readonly now: number;
  /** Since when any plan has been waiting for its check. */
  readonly waitingSince: number;
  /** An earlier plan was refused, so the newest one probably has the same fault. */
  readonly isInDoubt: boolean;
}

export interface Turn<T> {
  readonly work: T;
  /** Milliseconds until it may begin. */
  readonly wait: number;
  /** It has waited too long, and goes before the newest plan. */
  readonly isOverdue: boolean;
}

/** The idle time that pays for one check. It limits checks to a fifth of one core on average, or to half of it for long ones. */
export function pauseAfter(checkMs: number): number {
  return Math.min(4 * checkMs, checkMs + 1_500);
}

/** The work that runs next, and when. Among work that could begin at the same time, the first in `waiting` wins. */
export function nextTurn<T extends Waiting>(waiting: readonly T[], pace: Pace): Turn<T> | undefined {
  const { now, credit, endedAt, lastMs, otherAt, waitingSince, isInDoubt } = pace;
  const earliest = Math.max(now, waitingSince + Math.min(lastMs / 5, HEAD_START_MS));
  const creditAt = (needed: number): number => endedAt + Math.max(0, needed - credit) * pauseAfter(lastMs);
  const turns = waiting.map((work) => {
    const overdueAt = work.kind === 'newest' ? Infinity : Math.max(work.dueAt, otherAt) + PATIENCE_MS;
    const paidAt = {
      newest: isInDoubt ? now : creditAt(1),
      held: creditAt(1),
      retry: Math.min(creditAt(RETRY_CREDIT), Math.max(creditAt(1), overdueAt)),
    }[work.kind];
    const at = Math.max(earliest, work.dueAt, paidAt);
    return { work, wait: at - now, isOverdue: at >= overdueAt && !isInDoubt };
  });
  return turns.sort((one, other) => one.wait - other.wait || +other.isOverdue - +one.isOverdue)[0];
}

/** The history after work that ran from `start` to `end`. Idle time before it has earned credit. */
export function after(history: History, { kind }: Waiting, start: number, end: number): History {
  const pause = pauseAfter(history.lastMs);
  const earned = pause === 0 ? Infinity : (start - history.endedAt) / pause;
  return {
    credit: Math.max(0, Math.min(history.credit + earned, MOST_CREDIT) - 1),
    endedAt: end,
    lastMs: end - start,
    otherAt: kind === 'newest' ? history.otherAt : start,
  };
}
