import type { Comparison } from '../compare.ts';
import { resultOf, type Result } from './answers.ts';
import { waysOf, type Checker, type CheckOptions, type Ways } from './checker.ts';
import type { Promised } from './promised.ts';
import { keepsOut, type Walked } from './walk.ts';

/** A request that holds now, and does not or may not after a change. */
export interface Breach {
  readonly promised: Promised;
  /** Its way now. */
  readonly walked: Walked;
  readonly result: Exclude<Result, { readonly state: 'Holds' }>;
}

export function isSameWay(one: Walked | undefined, other: Walked | undefined): boolean {
  return one?.key === other?.key;
}

type Pair = Pick<Comparison, 'before' | 'after'>;

/** The ways of each request before and after a change, as one text. */
export type Steps = Map<Promised, string>;

/** @param tried Requests with these very steps are left out. The others are added. */
export async function breachesOf(
  checker: Checker,
  { before, after }: Pair,
  requests: readonly Promised[],
  options: CheckOptions,
  tried: Steps = new Map(),
): Promise<readonly Breach[]> {
  const { alwaysAsks, signal } = options;
  const old = alwaysAsks ? undefined : await waysOf(before, requests, signal);
  const ways = old ? await changedWays(old, after, tried, signal) : await waysOf(after, requests, signal);
  const results = await checker.check(after, ways, options);
  const open = [...results].flatMap(([promised, { state }]) => (state === 'Holds' ? [] : promised));
  // A request that is undecided for lack of time still counts, so this walk has no limit.
  const failing = old ? new Map(open.map((one) => [one, old.get(one)])) : await waysOf(before, open);
  const former = await checker.check(before, failing, options);
  return [...failing].flatMap(([promised, walked]) => {
    const { state } = former.get(promised)!;
    const result = results.get(promised)!;
    const hasHeld = state === 'Holds' || (state === 'Undecided' && seemsToHold(promised, walked!));
    return hasHeld && result.state !== 'Holds' ? { promised, walked: walked!, result } : [];
  });
}

async function changedWays(
  old: Ways,
  after: Pair['after'],
  tried: Steps,
  signal: AbortSignal,
): Promise<Ways> {
  const served = old.keys().filter((promised) => old.get(promised) !== undefined);
  const changed = new Map<Promised, Walked | undefined>();
  for (const [promised, walked] of await waysOf(after, served, signal)) {
    if (isSameWay(old.get(promised), walked)) continue;
    const step = `${old.get(promised)!.key} ${walked?.key}`;
    if (tried.get(promised) !== step) changed.set(promised, walked);
    tried.set(promised, step);
  }
  return changed;
}

/** Stands in for HAProxy's answer about the live state, so that no guard is dropped while the test HAProxys are busy. */
function seemsToHold(promised: Promised, walked: Walked): boolean {
  if (promised.expect.refused && keepsOut(walked)) return true;
  return resultOf(promised, walked.answers, []).state === 'Holds';
}

/** The most breaches that an answer lists. */
const LISTED = 10;

/** Drops repeated texts, and counts those beyond the first few. */
export function shortList(texts: readonly string[]): readonly string[] {
  const all = [...new Set(texts)];
  return all.length > LISTED ? [...all.slice(0, LISTED), `and ${all.length - LISTED} more`] : all;
}
