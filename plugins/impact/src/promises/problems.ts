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

const NO_ANSWER: Diagnosis = {
  ...NO_TIME,
  message: 'only HAProxy can tell whether the new configuration keeps all of them, and it gave no answer',
  next: 'if there is no HAProxy, name one with --haproxy; `haptic validate --resources DIR` names the requests and the reason',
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
  const isOfConfig = before.input.config.digest !== after.input.config.digest;
  if (isOfConfig && before.plan.id === after.plan.id) return [];
  const { touched } = compare(before, after);
  const isWide = rulesKey(before) !== rulesKey(after);
  const requests = countedRequests(objectsIn(after.input, WATCH)).filter(
    ({ host }) => isWide || touched.has(host),
  );
  using limit = new TimeLimit(LONGEST_MS, signal);
  // The walk knows only the shipped rules, so HAProxy gets each request for another configuration.
  const options = { signal: limit.signal, queue: 'diff', alwaysAsks: isOfConfig };
  const breaches = await breachesOf(checker, { before, after }, requests, options);
  // Without an HAProxy all of them are undecided, which says nothing about any one.
  const told = breaches.filter(({ result }) => !isOfConfig || result.state !== 'Undecided');
  const broken = Array.from(
    Map.groupBy(told, ({ promised }) => promised.object),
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
  if (limit.signal.aborted) return [...broken, NO_TIME];
  return told.length < breaches.length ? [...broken, NO_ANSWER] : broken;
}
