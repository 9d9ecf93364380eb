import type { Ending, Outcome } from '@haptic/inspect/why';
import { guardsOf, type GuardKind } from '@haptic/routing';

/** What would happen to a request. */
export type Result =
  | { readonly kind: 'status'; readonly status: number }
  | { readonly kind: 'service'; readonly service: string }
  /** The connection fails or is closed. */
  | { readonly kind: 'closed' }
  | {
      readonly kind: 'unguarded' | 'guarded' | 'reguarded';
      readonly guard: string;
      readonly guards: GuardKind;
    }
  /** The client gets a certificate for another name, or the same status with another `Location`. */
  | { readonly kind: 'certificate' }
  | { readonly kind: 'location' }
  | { readonly kind: 'unknown' };

/** Whether a result replaces the status or Service. The others may come on top of such a one. */
export const isAnswer = ({ kind }: Result): boolean =>
  ['status', 'service', 'closed', 'unknown'].includes(kind);

export interface Difference {
  readonly result: Result;
  /** The part of such requests, which is below 1 for weighted targets. */
  readonly part: number;
  /** `harm` counts towards a denial. A `repair` concerns requests that fail now. */
  readonly tone: 'harm' | 'change' | 'repair';
}

const resultOf = ({ status, service }: Ending): Result =>
  status !== undefined
    ? { kind: 'status', status }
    : service
      ? { kind: 'service', service }
      : { kind: 'closed' };

const fails = (result: Result): boolean =>
  result.kind === 'closed' || (result.kind === 'status' && result.status >= 400);
const reachesService = ({ endings }: Outcome): boolean =>
  endings.some(({ service }) => service !== undefined);

/** How one request fares after a change. Empty if it fares the same. */
export function differencesOf(before: Outcome, after: Outcome): readonly Difference[] {
  const answers = ofAnswers(before, after);
  return [
    ...answers,
    ...(answers.length === 0 ? ofLocations(before, after) : []),
    ...(answers.some(({ tone }) => tone === 'harm') ? [] : ofCertificates(before, after)),
    ...(reachesService(before) && reachesService(after) ? ofGuards(before, after) : []),
  ];
}

function ofCertificates(before: Outcome, after: Outcome): readonly Difference[] {
  if (before.isCertificateWrong || !after.isCertificateWrong) return [];
  const works = before.endings.some((ending) => !fails(resultOf(ending)));
  return works || reachesService(before)
    ? [{ result: { kind: 'certificate' }, part: 1, tone: works ? 'harm' : 'change' }]
    : [];
}

function ofLocations(before: Outcome, after: Outcome): readonly Difference[] {
  const moved = after.endings.filter(
    ({ location }) => location !== undefined && !before.endings.some((one) => one.location === location),
  );
  const part = moved.reduce((sum, { percent }) => sum + percent / 100, 0);
  return part > 0 ? [{ result: { kind: 'location' }, part, tone: 'change' }] : [];
}

function ofAnswers(before: Outcome, after: Outcome): readonly Difference[] {
  const gains = new Map<string, { readonly result: Result; percent: number }>();
  for (const [{ endings }, sign] of [
    [after, 1],
    [before, -1],
  ] as const) {
    for (const ending of endings) {
      const result = resultOf(ending);
      const gain = gains.get(JSON.stringify(result)) ?? { result, percent: 0 };
      gains.set(JSON.stringify(result), { result, percent: gain.percent + sign * ending.percent });
    }
  }
  const failedBefore = before.endings.every((ending) => fails(resultOf(ending)));
  const isTakenOver =
    before.object !== undefined &&
    after.object !== undefined &&
    before.object.namespace !== after.object.namespace;
  const toneOf = (result: Result): Difference['tone'] => {
    // A Service without endpoints may be back soon, so the loss of its route is still worth a warning.
    if (failedBefore) return reachesService(before) && (fails(result) || isTakenOver) ? 'change' : 'repair';
    return fails(result) || isTakenOver ? 'harm' : 'change';
  };
  return [...gains.values()]
    .filter(({ percent }) => percent > 0.01)
    .map(({ result, percent }) => ({ result, part: percent / 100, tone: toneOf(result) }));
}

function ofGuards(before: Outcome, after: Outcome): readonly Difference[] {
  const only = (one: Outcome, other: Outcome) =>
    one.guards.filter(({ name }) => !other.guards.some((guard) => guard.name === name));
  const [lost, gained] = [only(before, after), only(after, before)];
  const difference = (
    kind: 'unguarded' | 'guarded' | 'reguarded',
    { name, kind: guards }: Outcome['guards'][number],
  ): Difference => ({
    result: { kind, guard: name, guards },
    part: 1,
    // The requests that a new guard is meant to stop must not get it denied.
    tone: kind === 'unguarded' && guards !== 'rate' ? 'harm' : 'change',
  });
  return [
    // A login that another one replaces is not lost.
    ...lost
      .filter(({ kind }) => kind !== 'identity' || !gained.some((guard) => guard.kind === kind))
      .map((guard) => difference('unguarded', guard)),
    ...gained.map((guard) => difference('guarded', guard)),
    ...only(after, { ...after, guards: gained })
      .filter(({ name }) => valuesOf(before, name) !== valuesOf(after, name))
      .map((guard) => difference('reguarded', guard)),
  ];
}

function valuesOf({ route }: Outcome, guard: string): string {
  const guards = route?.features ? guardsOf(route.features) : [];
  return guards.flatMap(({ name, key }) => (name === guard ? key : [])).join();
}
