import { describeRef, refOf, type KubeObject } from '@haptic/core/contract';
import { TimeLimit } from '@haptic/core/tools';
import type { Diagnosis } from '@haptic/inspect';
import type { Served } from '@haptic/inspect/why';
import { compare } from '../compare.ts';
import { breachesOf, shortList } from './breaches.ts';
import type { Checker } from './checker.ts';
import { objectsIn, WATCH } from './kind.ts';
import { rulesKey } from './own-rules.ts';
import { countedRequests } from './promised.ts';

const LONGEST_MS = 20_000;

const NO_TIME: Diagnosis = {
  severity: 'warning',
  reason: 'PromisesUnchecked',
  subject: 'promises',
  message: 'there was no time to hold the change against all of them',
  next: 'try again, or run `haptic validate` on the folder',
};

export function brokenPromise(object: KubeObject, failures: readonly string[], next: string): Diagnosis {
  const subject = describeRef(refOf(object));
  return {
    severity: 'warning',
    reason: 'PromiseBroken',
    subject,
    message: shortList(failures).join('; '),
    next,
  };
}

/** For `haptic diff`, whose reader may see all namespaces. */
export async function problemsOfChange(
  checker: Checker,
  before: Served,
  after: Served,
  signal: AbortSignal,
): Promise<readonly Diagnosis[]> {
  const { touched } = compare(before, after);
  const isWide = rulesKey(before) !== rulesKey(after);
  const requests = countedRequests(objectsIn(after.input, WATCH)).filter(
    ({ host }) => isWide || touched.has(host),
  );
  using limit = new TimeLimit(LONGEST_MS, signal);
  const breaches = await breachesOf(checker, { before, after }, requests, {
    signal: limit.signal,
    queue: 'diff',
  });
  const broken = Array.from(
    Map.groupBy(breaches, ({ promised }) => promised.object),
    ([object, own]) =>
      brokenPromise(
        object,
        own.map(
          ({ promised, result }) =>
            `${promised.text}${result.state === 'Undecided' ? ' may break' : ''}: ${result.message}`,
        ),
        own.every(({ result }) => result.state === 'Undecided')
          ? NO_TIME.next
          : 'keep the answer, or change the promise first',
      ),
  );
  return limit.signal.aborted ? [...broken, NO_TIME] : broken;
}
