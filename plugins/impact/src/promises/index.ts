import {
  ALWAYS_LEADER,
  CONTROLLER,
  OBJECT_CHECKS,
  TERM,
  z,
  type PluginContext,
  type RenderInput,
  type ReviewCollector,
} from '@haptic/core/contract';
import { PROMISE_PROBLEMS } from '@haptic/inspect';
import { PUBLICATIONS } from '@haptic/publish';
import { objectCheck } from '@haptic/routing';
import { NEVER_HELD, type Review } from '../deletions.ts';
import type { Keeper } from './keeper.ts';
import { objectsIn, PROMISE_KIND, promiseSpec, WATCH } from './kind.ts';
import { PROMISES } from './service.ts';

const FOLLOW_MS = 1_000;
/** The pause after a check of statuses, as a multiple of its duration. Promises cannot keep the controller busy. */
const REST = 4;

const hasPromises = (input: RenderInput): boolean => objectsIn(input, WATCH).length > 0;

export function setupPromises(context: PluginContext): Review {
  const { name, hooks, log } = context;
  let loaded: Keeper | undefined;
  const keeper = async (): Promise<Keeper> => {
    const { Keeper } = await import('./keeper.ts');
    return (loaded ??= new Keeper(context));
  };
  /** A fault of this plugin denies no change. */
  const review = async (
    work: (one: Keeper) => Promise<void>,
    findings: ReviewCollector,
    signal: AbortSignal,
  ) => {
    try {
      await work(await keeper());
    } catch (error) {
      if (signal.aborted) throw error;
      log.error({ err: error }, 'a change could not be held against the promises');
      findings.add({
        judge: 'promise',
        severity: 'warning',
        message: 'the change could not be held against the promises',
      });
    }
  };
  const reviewChange: Review = async (change, findings, { signal }) => {
    const { input } = change.after;
    if (
      !(hasPromises(input) || loaded?.expectsPromises()) ||
      NEVER_HELD.includes(input.config.watchedResources[change.proposal.watch]!.resources)
    )
      return;
    await review((one) => one.reviewProposal(change, findings, signal), findings, signal);
  };
  // Both reviews limit their own time.
  hooks.review.tapPromise({ name, deadlineMs: Infinity }, reviewChange);
  hooks.reviewConfig.tapPromise({ name, deadlineMs: Infinity }, async (change, findings, call) => {
    if (hasPromises(change.after.input))
      await review((one) => one.reviewConfig(change, findings, call), findings, call.signal);
  });
  context
    .tryUse(OBJECT_CHECKS)
    ?.add(objectCheck(PROMISE_KIND.apiVersion, PROMISE_KIND.kind, z.object({ spec: promiseSpec })));
  context.provide(PROMISES, {
    check: async (...asked) => (await keeper()).check(...asked),
    suggest: async (...asked) => (await keeper()).suggest(...asked),
  });
  context.provide(PROMISE_PROBLEMS, {
    now: () => loaded?.problems ?? [],
    ofChange: async (before, after, signal) =>
      hasPromises(after.input) ? await (await keeper()).problemsOfChange(before, after, signal) : [],
  });
  context.tryUse(PUBLICATIONS)?.add({ statuses: () => loaded?.statuses ?? [], resources: () => undefined });
  let following: Promise<void> | undefined;
  hooks.released.tap(name, (_rendered, { config }) => {
    if (Object.hasOwn(config.watchedResources, WATCH))
      following ??= follow(context, keeper, () => loaded?.forget());
  });
  context.onDispose(() => following);
  return reviewChange;
}

/** Keeps the statuses up to date until the host stops. It looks by itself, so that a change of a promise costs no render. */
async function follow(
  context: PluginContext,
  keeper: () => Promise<Keeper>,
  forget: () => void,
): Promise<void> {
  const { clock, signal, log, use, tryUse } = context;
  for (let pause = FOLLOW_MS; ;) {
    await clock.sleep(pause, signal).catch(() => undefined);
    if (signal.aborted) return;
    const start = clock.now();
    const { input, rendered } = use(CONTROLLER).status();
    const live = (tryUse(TERM)?.current() ?? ALWAYS_LEADER).leader ? use(CONTROLLER).served() : undefined;
    try {
      if (!input || !rendered || !live || !hasPromises(live)) forget();
      else if (await (await keeper()).follow({ input, rendered }, objectsIn(live, WATCH), signal))
        tryUse(PUBLICATIONS)?.statusesChanged?.();
    } catch (error) {
      if (!signal.aborted) log.error({ err: error }, 'the statuses of promises are out of date');
    }
    pause = Math.max(FOLLOW_MS, REST * (clock.now() - start));
  }
}
