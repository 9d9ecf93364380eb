import { isDeepStrictEqual } from 'node:util';
import {
  ALWAYS_LEADER,
  type Clock,
  type ContentSource,
  type Fleet,
  type FleetFacts,
  type Hooks,
  type ValidatorBinary,
  type Log,
  type MergedConfig,
  type Renderer,
  type RenderInput,
  type ResourceSource,
  type StoreChange,
  type Term,
} from '../contract/index.ts';
import type { Pipeline } from '../pipeline/index.ts';
import type { Failure, Quarantine } from '../quarantine/index.ts';
import type { Background } from './background.ts';
import { ChangedObjects, type Trigger } from './changed-objects.ts';
import { FetchedContents } from './contents.ts';
import type { Jobs } from './jobs.ts';
import type { FormerConfig } from '../proposals/index.ts';
import { LateChecks } from './late-checks.ts';
import { Releases, type Release } from './releases.ts';
import type { Watching } from '../store/index.ts';
import type { RequeueAfter, WorkQueue } from './work-queue.ts';
import type { WithheldConfig } from './withheld-config.ts';

export interface LoopOptions {
  readonly hooks: Hooks;
  readonly pipeline: Pipeline;
  readonly source: ResourceSource;
  readonly contents: ContentSource | undefined;
  readonly quarantine: Quarantine;
  readonly renderer: Renderer;
  readonly fleet: Fleet;
  readonly validator: ValidatorBinary;
  /** The configuration accepted before the restart. Admission validates against it until a current one is accepted. */
  readonly former: Pick<FormerConfig, 'current'>;
  readonly withheld: WithheldConfig;
  readonly term: () => Term;
  readonly clock: Clock;
  readonly log: Log;
}

/** The dependencies of all handlers. */
export interface LoopContext extends LoopOptions {
  readonly state: State;
  readonly queue: WorkQueue;
  readonly jobs: Jobs;
  readonly background: Background;
}

/** How often the unchanged state is validated again, and pods are checked for drift. Milliseconds. */
export const RECHECK_MS = 60_000;

const UNKNOWN_FLEET: FleetFacts = { haproxyVersion: '', paths: { base: '', workerSocket: '' } };

/** The state that the handlers share and change. Jobs only read it. */
export class State {
  readonly changed: ChangedObjects;
  readonly contents: FetchedContents;
  readonly releases: Releases;
  readonly checks: LateChecks;
  term: Term = { ...ALWAYS_LEADER, leader: false };
  /** Aborts when the process stops; for a leader also when its term ends. */
  signal: AbortSignal;
  /** The leader term for which the previous leader's state has been restored. Nothing is deployed before that. */
  restoredTerm: AbortSignal | undefined;
  fleet: FleetFacts = UNKNOWN_FLEET;
  /** Version of the controller's own HAProxy, for renders before a pod has answered. */
  validatorVersion = '';
  /** Jobs are numbered as they start. The result of a job with a number below this one is stale and is discarded. */
  version = 0;
  /** When the last render began, by the monotonic clock. */
  lastRender = -Infinity;
  /** Set while endpoint changes are not deployed yet. `job` is the last job that began before the change. */
  unsentEndpoints: { readonly job: number; readonly trigger: Trigger } | undefined;
  /** Why the newest render was not accepted. */
  problem: Error | undefined;
  /** Why HAProxy refused an already deployed plan. The next render finds and quarantines the objects at fault. */
  lateFailure: Failure | undefined;
  /** The deployed plan, if the HAProxy of a pod refused it. Further refusals are ignored until another plan is deployed. */
  rejectedPlan: string | undefined;
  /** Aborts when the process stops. */
  readonly stopping: AbortSignal;
  readonly #options: LoopOptions;
  /** Aborted when the term changes, which ends the jobs of the leader. */
  #termEnd = new AbortController();
  #jobs = 0;

  constructor(options: LoopOptions, stopping: AbortSignal) {
    const { clock, contents, renderer } = options;
    this.#options = options;
    this.stopping = stopping;
    this.signal = stopping;
    this.changed = new ChangedObjects(clock);
    this.contents = new FetchedContents(contents, clock);
    this.releases = new Releases(renderer.profiles);
    this.checks = new LateChecks(clock, options.fleet);
  }

  /** The number of a job that starts now. */
  startJob(): number {
    return ++this.#jobs;
  }

  isStale(job: number): boolean {
    return job < this.version;
  }

  /** Marks the results of all running jobs as stale. Called when, for example, the configuration or the HAProxy version changes. */
  invalidate(): void {
    this.version = this.#jobs + 1;
  }

  /** Records the render that pods should run. Marks the results of earlier jobs as stale: deploying one would undo this render. */
  setDeployed(release: Release): void {
    this.releases.deployed = release;
    if (release.rendered.plan.id !== this.rejectedPlan) this.rejectedPlan = undefined;
    this.version = Math.max(this.version, release.job);
    if (release.job > (this.unsentEndpoints?.job ?? 0)) this.unsentEndpoints = undefined;
  }

  /** Whether this process may deploy. */
  get isLeading(): boolean {
    return this.term.leader && !this.isRestoring;
  }

  /** Whether the deployed plan should not reach more pods: it has no verdict, and an earlier plan was refused. */
  get isInDoubt(): boolean {
    return this.checks.validateFirstReason === 'refused' && this.releases.deployed !== this.releases.accepted;
  }

  /** Whether a new leader still waits for the state of the previous one. */
  get isRestoring(): boolean {
    return this.term.leader && this.term.signal !== this.restoredTerm;
  }

  /** What a render depends on besides the configuration and the objects. */
  get renderContext(): Omit<RenderInput, 'config' | 'view'> {
    return { fleet: this.fleet, contents: this.contents.accepted, ...this.releases.carried };
  }

  renderInput({ config, watching }: { config: MergedConfig; watching: Watching }): RenderInput {
    return { config, view: watching.view(), ...this.renderContext };
  }

  /**
   * Schedules a render. The first change is rendered at once. Later changes within the debounce interval, which begins with the last
   * render, are rendered together.
   */
  objectsChanged(changes: readonly StoreChange[], config: MergedConfig): RequeueAfter {
    this.changed.add(changes);
    const now = this.#options.clock.now();
    const watches = [...new Set(changes.map(({ watch }) => config.watchedResources[watch]!))];
    if (watches.some(({ resources }) => resources === 'endpointslices'))
      this.unsentEndpoints = { job: this.#jobs, trigger: { changes: ['endpoints'], since: now } };
    const interval = Math.min(config.controller.debounce, ...watches.map(({ debounce }) => debounce));
    const wait = Math.max(0, this.lastRender + interval - now);
    return { endpoints: wait, reconcile: wait };
  }

  /** Detects a change of the leader term. Returns whether there was one. */
  observeTerm(): boolean {
    const term = this.#options.term();
    const { leader, epoch, signal } = this.term;
    this.term = term;
    if (term.leader === leader && term.signal === signal) {
      // Within a term, the leader epoch rises only if a pod had seen a higher one. Another leader may have changed that pod, so run
      // `haproxy -c` before the next deployment.
      if (term.epoch !== epoch) this.checks.enterValidateFirst('first-render');
      return false;
    }
    this.#termEnd.abort();
    this.#termEnd = new AbortController();
    this.signal = this.stopping;
    if (!term.leader) return true;
    this.signal = AbortSignal.any([this.stopping, term.signal, this.#termEnd.signal]);
    // Do not carry an unvalidated plan over into another leader term.
    this.releases.deployed = this.releases.accepted;
    this.checks.restart();
    this.lateFailure = undefined;
    return true;
  }

  /** Detects a change of the pods' versions or paths, which needs another render. A pod that stops answering changes nothing. */
  observeFleet(): boolean {
    const { paths, haproxyVersion } = this.#options.fleet.facts();
    const known = this.fleet;
    const fleet = {
      paths,
      haproxyVersion: haproxyVersion ?? (known.haproxyVersion || this.validatorVersion),
    };
    if (isDeepStrictEqual(fleet, known)) return false;
    this.fleet = Object.freeze(fleet);
    this.invalidate();
    return true;
  }
}
