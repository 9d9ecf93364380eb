import {
  CONTROLLER,
  PREVIEWS,
  Refused,
  type PluginContext,
  type ProposedChange,
  type RenderInput,
} from '@haptic/core/contract';
import { TimeLimit, unlessAborted } from '@haptic/core/tools';
import { servedOf } from '@haptic/inspect/why';
import { compare, type Comparison } from '../compare.ts';
import { NEVER_HELD } from '../deletions.ts';
import type { AdmittedChanges, Earlier } from './admitted.ts';

export interface Verdict {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

const NOTHING: Verdict = { errors: [], warnings: [] };
const UNTRIED =
  'the change could not be held against the promises together with other changes of this moment';

export interface TogetherOptions {
  readonly changes: AdmittedChanges;
  /** The comparison in which the change has passed by itself. */
  readonly alone: Comparison;
  /** The hosts of the promises that it touches there. */
  readonly hosts: readonly string[];
  readonly verdictOn: (comparison: Comparison, signal: AbortSignal) => Promise<Verdict>;
  readonly limitMs: number;
  readonly signal: AbortSignal;
}

/**
 * Reviews a change again, on top of all that was stored or admitted since its validation began. It waits for the answers to earlier changes
 * of the same promised hosts. Other changes without an answer count as admitted.
 *
 * @throws Cancelled
 */
export async function reviewTogether(
  context: PluginContext,
  change: ProposedChange,
  { changes, alone, hosts, verdictOn, limitMs, signal }: TogetherOptions,
): Promise<Verdict> {
  const live = context.use(CONTROLLER).served();
  if (!live?.view.watches.includes(change.proposal.watch)) return NOTHING;
  if (changes.changesNothing(change, live.view)) return NOTHING;
  const earlier = changes.enter(change, live.view, alone.touched);
  if (earlier.length === 0 && !differs(alone.before.input, live)) return NOTHING;
  using limit = new TimeLimit(limitMs, signal);
  const isNear = ({ touched }: Earlier): boolean =>
    hosts.some((host) => !touched?.keys.size || touched.has(host));
  // Another watch may have the same object, and so the same answer.
  const awaited = earlier.filter((other) => isNear(other) && other.admitted !== change.admitted);
  const warnings = (await areAnswered(awaited, limitMs / 2, signal)) ? [] : [UNTRIED];
  const others = earlier.filter(({ isAdmitted }) => isAdmitted !== false);
  const onTopOf = async (some: readonly Earlier[]): Promise<Verdict | undefined> => {
    const previews = context.use(PREVIEWS);
    try {
      const before = await previews.render(
        live,
        some.map(({ proposal }) => proposal),
        limit.signal,
      );
      const after = await previews.render(before.input, [change.proposal], limit.signal);
      return await verdictOn(compare(servedOf(context, before), servedOf(context, after)), limit.signal);
    } catch (error) {
      if (error instanceof Refused || limit.expired) return undefined;
      throw error;
    }
  };
  // Two changes of other hosts may fail to render together.
  const verdict = (await onTopOf(others)) ?? (await onTopOf(others.filter(isNear)));
  return verdict
    ? { errors: verdict.errors, warnings: [...verdict.warnings, ...warnings] }
    : { errors: [], warnings: [UNTRIED] };
}

async function areAnswered(
  changes: readonly Earlier[],
  limitMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const open = changes.filter(({ isAdmitted }) => isAdmitted === undefined);
  if (open.length === 0) return true;
  using limit = new TimeLimit(limitMs, signal);
  return await unlessAborted(Promise.all(open.map(({ admitted }) => admitted)), limit.signal).then(
    () => true,
    () => false,
  );
}

/** Whether two states differ in something that a promise may depend on. */
function differs(one: RenderInput, other: RenderInput): boolean {
  return (
    one.config !== other.config ||
    Object.entries(one.config.watchedResources).some(
      ([name, { resources }]) =>
        !NEVER_HELD.includes(resources) && one.view.watch(name) !== other.view.watch(name),
    )
  );
}
