import type {
  Clock,
  Digest,
  Finding,
  Fleet,
  GateStatus,
  LatchReason,
  LatchState,
  Rendered,
  Verdict,
} from '../contract/index.ts';
import type { Evaluation, PendingCheck } from '../pipeline/index.ts';
import { backoff } from '../tools/backoff.ts';
import type { Waiting } from './pacing.ts';
import type { Release } from './releases.ts';

/** A render that was deployed before `haproxy -c` checked it. */
export interface Unvalidated extends Release {
  readonly pending: PendingCheck;
  /** Set if no render produced the plan: it is this other plan with newer endpoints, or without a listener. */
  readonly variantOf?: Digest;
}

export interface WaitingCheck extends Waiting {
  readonly release: Unvalidated;
}

interface Check {
  /** The newest render that produced this plan. Renders with the same plan share one check. */
  readonly release: Unvalidated;
  /** How many times in a row `haproxy -c` was inconclusive for this plan. Determines the back-off. */
  readonly failures: number;
  readonly dueAt: number;
}

/** How many recently deployed plans are kept, since a pod may report late that it runs one. Limited because each holds its files. */
const KEPT_SPARE = 16;
/** How many `haproxy -c` results are cached. */
const KEPT_VERDICTS = 64;

const OPEN: LatchState = Object.freeze({ state: 'open' });

/**
 * Deployed plans that HAProxy has not checked yet, and its verdicts on others. In validate-first mode renders are
 * checked before they are deployed. The mode begins with a leader term, and with a refused or missing verdict; it ends
 * when a render passes.
 */
export class LateChecks {
  readonly #clock: Clock;
  readonly #fleet: Pick<Fleet, 'pods'>;
  /** By plan id, the newest last. */
  readonly #checks = new Map<Digest, Check>();
  /** The last reported plan of each pod. A pod that does not answer still has it. */
  readonly #reported = new Map<string, Digest>();
  readonly #verdicts = new Map<Digest, Verdict>();
  #recent: readonly Digest[] = [];
  #newest: Digest | undefined;
  #mode: LatchState;

  constructor(clock: Clock, fleet: Pick<Fleet, 'pods'>) {
    this.#clock = clock;
    this.#fleet = fleet;
    this.#mode = this.#validateFirst('first-render');
  }

  get status(): GateStatus {
    return { ...this.#mode, pending: this.#wanted().map(([id]) => id) };
  }

  /** Why validate-first mode is active; undefined while it is not. */
  get validateFirstReason(): LatchReason | undefined {
    return this.#mode.state === 'latched' ? this.#mode.reason : undefined;
  }

  /** Begins a leader term. Known verdicts stay valid, because they depend only on the plan. */
  restart(): void {
    this.#checks.clear();
    this.#newest = undefined;
    this.#mode = this.#validateFirst('first-render');
  }

  /** Makes renders wait for `haproxy -c` before they are deployed. Returns false, keeping the old reason, if they already do. */
  enterValidateFirst(reason: LatchReason): boolean {
    if (this.#mode.state === 'latched') return false;
    this.#mode = this.#validateFirst(reason);
    return true;
  }

  leaveValidateFirst(): void {
    this.#mode = OPEN;
  }

  /**
   * Queues the check of a deployed render, and drops the checks of plans that no pod can be running.
   * @param underWay Plans being sent or checked. Their checks are kept, or under frequent changes no verdict would ever be used.
   */
  add(release: Unvalidated, underWay: readonly (Digest | undefined)[]): void {
    const { id } = release.rendered.plan;
    const { failures = 0, dueAt = this.#clock.now() } = this.#checks.get(id) ?? {};
    this.#checks.delete(id);
    this.#checks.set(id, { release, failures, dueAt });
    this.#newest = id;
    const wanted = new Set([id, ...this.#plansOfPods(), ...underWay]);
    const recent = (this.#recent = [...this.#recent.slice(-KEPT_SPARE), id]);
    // Pods report their plan with a delay, so keep tracking each recent plan that is newer than the oldest reported one.
    const reached = this.#fleet.pods().map(({ name }) => recent.indexOf(this.#reported.get(name) ?? ''));
    for (const late of recent.slice(Math.min(...reached) + 1)) wanted.add(late);
    for (const known of this.#checks.keys()) if (!wanted.has(known)) this.#checks.delete(known);
  }

  /** Queues the check of a variant that a pod holds, and drops the checks of variants that no pod holds any more. */
  addVariant(release: Unvalidated): void {
    const { id } = release.rendered.plan;
    const held = this.#plansOfPods();
    for (const [known, check] of this.#checks)
      if (check.release.variantOf !== undefined && !held.has(known)) this.#checks.delete(known);
    if (this.#checks.has(id) || this.#verdicts.get(id)?.kind === 'passed') return;
    this.#checks.set(id, { release, failures: 0, dueAt: this.#clock.now() });
  }

  /** Records the deployment of a render that every validator had passed. */
  deployedValidated(evaluation: Evaluation): void {
    this.#newest = undefined;
    this.#checks.delete(evaluation.rendered.plan.id);
    this.remember(evaluation);
    this.leaveValidateFirst();
  }

  get(id: Digest): Unvalidated | undefined {
    return this.#checks.get(id)?.release;
  }

  /** Removes a plan that got its verdict. Returns whether it is the last deployed one. */
  settle(id: Digest): boolean {
    this.#checks.delete(id);
    return this.#newest === id;
  }

  /** Schedules a retry of an inconclusive `haproxy -c`, with back-off. Returns whether renders must now be checked before deployment. */
  postpone(id: Digest): boolean {
    const check = this.#checks.get(id);
    // Validate-first mode ends when the newest deployed plan passes its check, so ask for the mode only while that check is pending.
    const isAwaited = this.#newest !== undefined && this.#checks.has(this.#newest);
    if (check === undefined) return false;
    const failures = check.failures + 1;
    this.#checks.set(id, { ...check, failures, dueAt: this.#clock.now() + backoff(failures) });
    return isAwaited;
  }

  /** The newest plan, then others that a pod still runs. */
  get waiting(): readonly WaitingCheck[] {
    const all = this.#wanted().map(([id, { release, dueAt }]): WaitingCheck => {
      return { kind: id === this.#newest ? 'newest' : 'held', release, dueAt };
    });
    return all.toReversed().sort((one, other) => +(other.kind === 'newest') - +(one.kind === 'newest'));
  }

  /** Caches and returns the `haproxy -c` result for a plan. Only reconciles use the cache. */
  remember(evaluation: Evaluation): Evaluation {
    const { rendered, haproxy } = evaluation;
    if (haproxy.kind === 'interrupted') return evaluation;
    const { id } = rendered.plan;
    this.#verdicts.delete(id);
    this.#verdicts.set(id, haproxy);
    for (const old of [...this.#verdicts.keys()].slice(0, -KEPT_VERDICTS)) this.#verdicts.delete(old);
    return evaluation;
  }

  recall(rendered: Rendered): Verdict | undefined {
    const verdict = this.#verdicts.get(rendered.plan.id);
    return verdict && { ...verdict, findings: verdict.findings.map((finding) => located(finding, rendered)) };
  }

  /** Plans to check: the newest, and those that a pod has. */
  #wanted(): readonly (readonly [Digest, Check])[] {
    const ofPods = this.#plansOfPods();
    return [...this.#checks].filter(([id]) => id === this.#newest || ofPods.has(id));
  }

  #plansOfPods(): ReadonlySet<Digest> {
    const pods = this.#fleet.pods();
    const names = new Set(pods.map(({ name }) => name));
    for (const name of this.#reported.keys()) if (!names.has(name)) this.#reported.delete(name);
    for (const { name, applied } of pods) if (applied !== undefined) this.#reported.set(name, applied);
    return new Set(this.#reported.values());
  }

  #validateFirst(reason: LatchReason): LatchState {
    return Object.freeze({ state: 'latched', reason, since: this.#clock.wall() });
  }
}

/** Looks up anew which template and Kubernetes objects a cached finding points to: other objects may render identical files. */
function located(finding: Finding, rendered: Rendered): Finding {
  const { path, line } = finding;
  const provenance = path === undefined || line === undefined ? undefined : rendered.locate(path, line);
  return provenance === undefined ? finding : Object.freeze({ ...finding, provenance });
}
