import type { Clock } from '../contract/observability.ts';
import type { HealthCheck } from '../contract/plugin.ts';
import { messageOf } from '../tools/as-error.ts';
import { withDeadline } from '../tools/deadline.ts';

/** Kubernetes probes time out, so one check that hangs must not delay the others. */
const CHECK_DEADLINE_MS = 1_000;

export interface CheckAnswer {
  readonly name: string;
  /** Undefined means healthy. */
  readonly problem: string | undefined;
}

/** Runs all checks at once and returns their results in order. A check that throws or times out reports its error. */
export function askChecks(checks: ReadonlyMap<string, HealthCheck>, clock: Clock): Promise<CheckAnswer[]> {
  return Promise.all(
    Array.from(checks, async ([name, check]) => ({ name, problem: await problemOf(check, clock) })),
  );
}

async function problemOf(check: HealthCheck, clock: Clock): Promise<string | undefined> {
  try {
    return await withDeadline(async () => await check(), { ms: CHECK_DEADLINE_MS, clock });
  } catch (error) {
    return messageOf(error);
  }
}
