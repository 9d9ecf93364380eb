import { keyOf, type Entry } from '../status/entries.ts';
import type { TrafficHistory } from '../traffic/history.ts';
import { ownAnswerText } from '../traffic/own-answers.ts';
import { errorShare, type Tally } from '../traffic/tally.ts';
import { counted, numberText, shellWord } from '../wording.ts';
import { CHECK_SERVERS, type Diagnosis } from './diagnosis.ts';

/** Fewer errors than this make no route fail, even at a high share. */
const FEWEST_ERRORS = 3;
const LEVELS = [
  { severity: 'error', minutes: 1, share: 0.5, time: 'the last minute' },
  { severity: 'warning', minutes: 5, share: 0.05, time: 'the last 5 minutes' },
] as const;

/** The next step for each reason why HAProxy answers with a status from 500. */
const STEPS: ReadonlyMap<string, string> = new Map([
  ['no-endpoints', 'find out why the pods were not ready: their probes, restarts or a rollout'],
  ['connect-failed', CHECK_SERVERS],
  ['timeout', "find out why the pods are slow, or raise the route's timeout"],
  [
    'bad-response',
    'check that the pods speak the protocol of the Service (appProtocol, TLS), and do not crash',
  ],
  ['invalid-backend', 'give the rule a Service and port that exist'],
  ['closed', "correct the route's guard; the Events of its object have the reason"],
  ['quarantined', 'correct the object; its Events have the reason'],
  ['externalAuth', 'check that the auth service runs and answers in time'],
  ['waf', 'check that the firewall runs and answers in time'],
]);

/** Whether too many requests of a route fail, and who gives these answers. */
export function ofTraffic(
  entry: Entry,
  traffic: TrafficHistory,
  isOfFolders: boolean,
): Diagnosis | undefined {
  const key = keyOf(entry);
  for (const { severity, minutes, share, time } of traffic.has(key) ? LEVELS : []) {
    const tally = traffic.tally(key, minutes);
    if (tally.errors < FEWEST_ERRORS || errorShare(tally) < share) continue;
    const [worst = ''] = traffic
      .servicesOf(key)
      .toSorted((a, b) => traffic.tally(key, minutes, b).errors - traffic.tally(key, minutes, a).errors);
    const { cause, step } = causeOf(tally, worst);
    const namespace = /^\S+ ([^/]+)\//.exec(entry.object)?.[1] ?? '';
    const command =
      worst &&
      !isOfFolders &&
      `kubectl -n ${shellWord(namespace)} ${step ? 'describe ' : 'logs '}${shellWord(`service/${worst}`)}`;
    const noun = entry.routes.length === 0 ? 'connection' : 'request';
    return {
      severity,
      reason: 'RouteFailing',
      subject: entry.object,
      message: `${numberText(tally.errors)} of ${counted(tally.requests, noun)} failed in ${time}: ${cause}`,
      next: [step ?? "read the application's log", command].filter(Boolean).join(': '),
    };
  }
  return undefined;
}

function causeOf({ reasons, errors }: Tally, service: string): { cause: string; step?: string | undefined } {
  const [reason, count = 0] = reasons.find(([name]) => STEPS.has(name)) ?? [];
  if (reason !== undefined && 2 * count >= errors)
    return { cause: ownAnswerText(reason), step: STEPS.get(reason) };
  const [own] =
    reasons.find(([name, times]) => ['rules', 'other'].includes(name) && 2 * times >= errors) ?? [];
  if (own === undefined && service !== '')
    return { cause: `the pods of the Service ${service} answer with 5xx` };
  return {
    cause: ownAnswerText(own ?? 'other'),
    step: "look for a rule or snippet that answers so; `haptic why URL` lists the route's features",
  };
}
