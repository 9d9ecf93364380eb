/** A sample of the identity and request counters of a pod's HAProxy worker. */
export interface Sample {
  /** Null while no worker answers. */
  readonly worker: { readonly pid: number; readonly startedAt: number } | null;
  /** Undefined or null when the counters are unknown. */
  readonly health?: { readonly requests: number; readonly serverErrors: number } | null | undefined;
}

/** The minimum number of 5xx responses that can fail the health check. */
const FEW_ERRORS = 10;
/** The error rate may rise to `MOST_TIMES` times the previous rate, plus `MOST_MORE`. */
const MOST_TIMES = 2;
const MOST_MORE = 0.05;

/**
 * Compares a worker before a change, directly after it, and after the soak time. Undefined when the same worker still answers and does not
 * fail a much larger share of its requests than before.
 */
export function healthProblem(before: Sample | undefined, after: Sample, later: Sample): string | undefined {
  if (later.worker === null || after.worker === null) return 'HAProxy does not answer any more';
  if (!sameWorker(after, later)) {
    return `HAProxy ${after.worker.pid} is gone, ${later.worker.pid} runs instead`;
  }
  const since = countsBetween(after, later);
  if (since === undefined || since.serverErrors < FEW_ERRORS) return undefined;
  const share = shareOf(since);
  const usual = before?.health ? shareOf(before.health) : 0;
  if (share <= usual * MOST_TIMES + MOST_MORE) return undefined;
  return `${percent(share)} of the requests fail, ${percent(usual)} did before`;
}

function sameWorker({ worker: a }: Sample, { worker: b }: Sample): boolean {
  return a?.pid === b?.pid && a?.startedAt === b?.startedAt;
}

function countsBetween(
  { health: a }: Sample,
  { health: b }: Sample,
): { readonly requests: number; readonly serverErrors: number } | undefined {
  if (a == null || b == null) return undefined;
  return { requests: b.requests - a.requests, serverErrors: b.serverErrors - a.serverErrors };
}

function shareOf(counts: { readonly requests: number; readonly serverErrors: number }): number {
  return counts.requests > 0 ? counts.serverErrors / counts.requests : 0;
}

function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}
