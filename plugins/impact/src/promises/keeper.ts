import {
  CONTROLLER,
  describeRef,
  WORKERS,
  type HookContext,
  type KubeObject,
  type PluginContext,
  type ProposedChange,
  type RenderedInput,
  type ReviewCollector,
  type ValidatedChange,
} from '@haptic/core/contract';
import type { Diagnosis } from '@haptic/inspect';
import { servedOf, type Served } from '@haptic/inspect/why';
import { KUBE } from '@haptic/kube';
import type { PluginStatus } from '@haptic/publish';
import { SAMPLE } from '../sample/service.ts';
import { AdmittedChanges } from './admitted.ts';
import { shortList } from './breaches.ts';
import { Checker, waysOf } from './checker.ts';
import { objectsIn, WATCH } from './kind.ts';
import { Losses } from './losses.ts';
import { Monitor } from './monitor.ts';
import { problemsOfChange } from './problems.ts';
import { countedRequests, readPromise } from './promised.ts';
import { reviewConfig } from './review-config.ts';
import { reviewProposal } from './review-proposal.ts';
import type { CheckedPromise, Promises } from './service.ts';
import { installationOf, statusOf, TOO_MANY, writtenResults } from './status.ts';
import { suggest } from './suggest.ts';
import type { Walked } from './walk.ts';

/** In CI a request often fails because the folder lacks a Secret or a Service. */
function problemsOn({ plan }: Served, way: Walked | undefined): string {
  const object = way && describeRef(way.route.origin.object);
  const own = plan.events.filter((event) => describeRef(event.object) === object);
  return own.length === 0 ? '' : `; ${shortList(own.map(({ message }) => message)).join('; ')}`;
}

/** All work on promises. It is loaded when the first one exists. */
export class Keeper implements Promises {
  readonly #context: PluginContext;
  readonly #checker: Checker;
  readonly #changes: AdmittedChanges;
  readonly #losses: Losses;
  #monitor: Monitor | undefined;
  statuses: readonly PluginStatus[] = [];

  constructor(context: PluginContext) {
    this.#context = context;
    this.#checker = new Checker(context);
    this.#changes = new AdmittedChanges(
      context.clock,
      () => context.use(CONTROLLER).served()?.view,
      context.signal,
    );
    this.#losses = new Losses(context);
  }

  /** Whether a promise is stored or admitted by now, which the state of a running validation may lack. */
  expectsPromises(): boolean {
    const live = this.#context.use(CONTROLLER).served();
    if (live === undefined) return false;
    const isAdmitted = this.#changes.unseenIn(live.view).some(({ proposal }) => proposal.watch === WATCH);
    return isAdmitted || objectsIn(live, WATCH).length > 0;
  }

  reviewProposal(change: ProposedChange, findings: ReviewCollector, signal: AbortSignal): Promise<void> {
    return reviewProposal(
      this.#context,
      { checker: this.#checker, changes: this.#changes },
      change,
      findings,
      signal,
    );
  }

  reviewConfig(change: ValidatedChange, findings: ReviewCollector, call: HookContext): Promise<void> {
    return reviewConfig(this.#context, this.#checker, change, findings, call);
  }

  get problems(): readonly Diagnosis[] {
    return this.#losses.problems;
  }

  problemsOfChange(before: Served, after: Served, signal: AbortSignal): Promise<readonly Diagnosis[]> {
    return problemsOfChange(this.#checker, before, after, signal);
  }

  /** Brings `statuses` up to date. Returns whether they may have changed. */
  async follow(render: RenderedInput, objects: readonly KubeObject[], signal: AbortSignal): Promise<boolean> {
    // If the list fails, no status is written until the next attempt: it would erase what the former leader knew.
    if (this.#monitor === undefined && this.#context.tryUse(KUBE) !== undefined)
      this.#losses.resume(await writtenResults(this.#context, objects, signal));
    const monitor = (this.#monitor ??= new Monitor(this.#context, this.#checker));
    if (!(await monitor.update(render, objects, signal))) return false;
    this.#losses.update(objects, (one) => monitor.resultOf(one));
    const installation = installationOf(this.#context);
    this.statuses = objects.map((object) =>
      statusOf(object, (one) => monitor.resultOf(one), {
        config: render.input.config,
        installation,
        lost: this.#losses.positionsIn(object),
      }),
    );
    return true;
  }

  /** Drops the results, and the render that they are about. */
  forget(): void {
    this.#monitor = undefined;
    this.#losses.update([], () => undefined);
    this.statuses = [];
  }

  async check(render: RenderedInput, signal: AbortSignal): Promise<readonly CheckedPromise[]> {
    const [served, objects] = [servedOf(this.#context, render), objectsIn(render.input, WATCH)];
    const ways = await waysOf(served, countedRequests(objects));
    const results = await this.#checker.check(served, ways, {
      alwaysAsks: true,
      explains: true,
      signal,
      queue: 'check',
    });
    return objects.map((object) => {
      const { requests, problem } = readPromise(object);
      const checked = requests.map((promised) => {
        const [{ text }, result] = [promised, results.get(promised) ?? TOO_MANY];
        if (result.state === 'Holds') return { text };
        return result.state === 'Undecided'
          ? { text, undecided: result.message }
          : { text, failure: result.message + problemsOn(served, ways.get(promised)) };
      });
      return { object, requests: problem === undefined ? checked : [{ text: 'spec', failure: problem }] };
    });
  }

  suggest(
    render: RenderedInput,
    namespace: string | undefined,
    signal: AbortSignal,
  ): Promise<readonly KubeObject[]> {
    const { tryUse, use } = this.#context;
    const trafficOf = async (name: string) =>
      tryUse(WORKERS) === undefined ? [] : (await use(SAMPLE).ofNamespace(name, signal)).shapes;
    return suggest(this.#checker, servedOf(this.#context, render), { namespace, trafficOf, signal });
  }
}
