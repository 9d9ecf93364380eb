import type { Watching } from '../store/index.ts';
import { messageOf } from '../tools/as-error.ts';
import { backoff, type BackoffLimits } from '../tools/backoff.ts';
import { unlessAborted } from '../tools/deadline.ts';
import { passLiveObjects, passTests, type ConfigGateOptions, type LoadedConfig } from './config-gate.ts';
import type { LoopContext } from './state.ts';
import type { SourcedConfig } from './withheld-config.ts';

// A start on a configuration that a review has refused tries the former one first. It has time for as long as the new one could not
// start either, so neither a large cluster nor a late validator lets the refused one through.

/** The time that the former configuration has to itself, and that its watches may take longer than those of the new one. */
export const HEAD_START_MS = 10_000;
/** The time that it has left when the new one has passed, besides half of the duration of that validation. */
export const GRACE_MS = 5_000;
/** The pauses after no verdict. They are shorter than the grace, so the former configuration tries again within it. */
export const RESUME_PAUSES: BackoffLimits = { first: 1_000, most: 4_000 };
const POLL_MS = 250;

/** Only the new configuration gets its objects. */
export class CannotResume extends Error {}

/** The configuration that served while a review refused `loaded`, as this program merges it. @throws Cancelled */
export async function formerOf(
  { withheld, pipeline }: LoopContext,
  loaded: SourcedConfig,
  signal: AbortSignal,
): Promise<SourcedConfig | undefined> {
  const sources = await withheld.formerOf(loaded, signal);
  try {
    return sources && { sources, merged: pipeline.merge({ sources }) };
  } catch (error) {
    withheld.giveUp(error);
    return undefined;
  }
}

/** Waits for the objects of the former configuration. @throws CannotResume; other errors if the new one gets no objects either */
export async function awaitFormerObjects(
  { source, clock }: LoopContext,
  former: Watching,
  newer: Watching,
  signal: AbortSignal,
): Promise<void> {
  if (former === newer) return await former.synced();
  const synced = former.synced().then(
    () => true,
    async (error: unknown) => {
      await newer.synced();
      throw new CannotResume(messageOf(error));
    },
  );
  await Promise.race([synced, newer.synced().catch(() => synced)]);
  const end = clock.now() + HEAD_START_MS;
  while (!(await Promise.race([synced, clock.sleep(POLL_MS, signal)]))) {
    const [refusal] = source.refusals ?? [];
    if (refusal !== undefined) throw new CannotResume(refusal);
    if (clock.now() >= end) throw new CannotResume('its watches are not filled in time');
  }
}

/** Resolves when the time of the former configuration is up: the new one has passed the same validation. @throws Cancelled */
export async function outrunFormer(
  context: LoopContext,
  newer: LoadedConfig,
  signal: AbortSignal,
): Promise<void> {
  const { clock, state, log } = context;
  const contents: ConfigGateOptions['contents'] = {
    evaluateCandidate: (evaluate, ended) => state.contents.evaluateCandidate(evaluate, ended, 'successor'),
  };
  const options = { ...context, contents };
  using cleanup = new DisposableStack();
  cleanup.defer(() => state.contents.setRequests('successor', {}));
  const call = { signal, caller: 'load-gate' } as const;
  await unlessAborted(Promise.allSettled([newer.watching.synced()]), signal);
  for (let failures = 0; ; failures++) {
    await clock.sleep(failures === 0 ? HEAD_START_MS : backoff(failures), signal);
    const start = clock.now();
    try {
      await newer.watching.synced();
      const prepared = await passTests(options, newer, state.renderContext, call);
      await passLiveObjects(options, prepared, state.renderContext, call);
    } catch (error) {
      log.debug({ err: error }, 'the new configuration cannot start either');
      continue;
    }
    return await clock.sleep(GRACE_MS + (clock.now() - start) / 2, signal);
  }
}
