import type { Clock, DeployPlan, Outcome, Pod, RenderPlan } from '../contract/index.ts';
import { backoff } from '../tools/backoff.ts';

/** Time for a pod to report a plan that it accepted. After it the plan is sent again. */
const REPORT_MS = 30_000;

interface Attempt {
  readonly planId: string;
  readonly mode: DeployPlan['mode'];
  /** Id of the plan that the pod was running when the attempt began. */
  readonly baselineId: string | undefined;
  /** Undefined while the attempt runs. */
  readonly result?: Outcome['result'];
  readonly failures: number;
  readonly notBefore: number;
}

/** The last deployment to each pod, which decides when the next one may begin. */
export class PodAttempts {
  readonly #clock: Clock;
  readonly #attempts = new Map<string, Attempt>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  keepOnly(pods: readonly Pod[]): void {
    const names = new Set(pods.map(({ name }) => name));
    for (const [name, { result }] of this.#attempts) {
      if (!names.has(name) && result !== undefined) this.#attempts.delete(name);
    }
  }

  /**
   * Whether a deployment to the pod may begin. Not while another one runs, or while the pod awaits its turn in this plan's rollout.
   * After a failure a back-off applies, unless the pod has since reported another running plan. A new plan skips the back-off after a
   * rejection, but not for an unreachable pod, because each attempt there takes until its timeout.
   */
  mayTry(pod: Pod, plan: RenderPlan): boolean {
    const last = this.#attempts.get(pod.name);
    if (pod.held === plan.id) return false;
    if (last === undefined) return true;
    if (last.result === undefined) return false;
    if (last.result === 'held') return true;
    if (last.baselineId !== pod.baseline?.id) return true;
    if (last.planId !== plan.id && last.result !== 'unreachable') return true;
    return this.#clock.now() >= last.notBefore;
  }

  began(pod: Pod, plan: RenderPlan, mode: DeployPlan['mode']): void {
    const failures = this.#attempts.get(pod.name)?.failures ?? 0;
    this.#attempts.set(pod.name, {
      planId: plan.id,
      mode,
      baselineId: pod.baseline?.id,
      failures,
      notBefore: Infinity,
    });
  }

  ended({ pod, result }: Outcome): void {
    const running = this.#attempts.get(pod);
    if (running === undefined) return;
    // Nothing changed on the pod, so do not wait for it to report a new plan. That would delay telling it that its plan is validated.
    if (running.mode === 'noop' && result === 'noop') return this.settled(pod);
    const failed = result === 'rejected' || result === 'unreachable';
    const failures = failed ? running.failures + 1 : 0;
    const wait = failed ? backoff(failures) : result === 'held' ? Infinity : REPORT_MS;
    this.#attempts.set(pod, { ...running, result, failures, notBefore: this.#clock.now() + wait });
  }

  /** The plan of each pod's last deployment, while that is running, has failed, or awaits the pod's turn or report. */
  get planIds(): readonly string[] {
    return [...this.#attempts.values()].map(({ planId }) => planId);
  }

  /** Forgets the pod's last deployment, because the pod runs the plan or the deployment was cancelled. */
  settled(pod: string): void {
    this.#attempts.delete(pod);
  }

  /**
   * Milliseconds until the next deployment to a pod that failed, or that has not reported its plan. Ignores pods that were due at
   * `plannedAt` and were skipped: planning them again at once would never end.
   */
  nextTry(plannedAt: number): number | undefined {
    const times = [...this.#attempts.values()].map(({ notBefore }) => notBefore);
    const next = Math.min(...times.filter((time) => time > plannedAt));
    return next === Infinity ? undefined : Math.max(0, next - this.#clock.now());
  }
}
