import type { TrafficStatement } from '@haptic/inspect';
import { isAnswer } from './differences.ts';
import type { Effect, HostImpact, Impact } from './predict.ts';
import { hostText, percentText, resultText, spanText } from './wording.ts';

/** A statement on fewer sampled requests says so. */
const FEW = 100;
/** Dry runs with narrow rules must not find out single requests of other namespaces. */
const LEAST_FOREIGN = 10;
const MOST_EXAMPLES = 2;
const TONES = ['harm', 'change', 'repair'];

/**
 * The effects in words, the worst first.
 * @param namespace The reader's. Of other namespaces it learns one share for each of its own hosts, and one for all others.
 */
export function statementsOf({ hosts, minutes }: Impact, namespace?: string): readonly TrafficStatement[] {
  const isOwn = ({ namespaces }: HostImpact): boolean => namespace === undefined || namespaces.has(namespace);
  const span = spanText(minutes);
  const statements = [
    ...hosts.filter(isOwn).flatMap((host) => ofHost(host, span, namespace)),
    ...ofForeignHosts(
      hosts.filter((host) => !isOwn(host)),
      span,
    ),
  ];
  const rank = ({ tone, isCertain }: TrafficStatement): number => TONES.indexOf(tone) + (isCertain ? 0 : 0.5);
  return statements.sort((a, b) => rank(a) - rank(b) || b.percent - a.percent);
}

const sum = (effects: readonly Effect[]): number =>
  effects.reduce((total, { requests }) => total + requests, 0);
const areMany = (effects: readonly Effect[]): boolean =>
  new Set(effects.map(({ shape }) => shape)).values().reduce((total, { sampled }) => total + sampled, 0) >=
  LEAST_FOREIGN;
const worst = (effects: readonly Effect[]): Effect['tone'] =>
  effects.reduce<Effect['tone']>(
    (tone, one) => (TONES.indexOf(one.tone) < TONES.indexOf(tone) ? one.tone : tone),
    'repair',
  );

function ofHost(
  impact: HostImpact,
  span: string,
  namespace: string | undefined,
): readonly TrafficStatement[] {
  const isShown = ({ from }: Effect): boolean => namespace === undefined || from === namespace;
  const verbOf = (effect: Effect): string => {
    if (!isShown(effect)) return 'be answered differently';
    const isForeign = namespace !== undefined && effect.to !== undefined && effect.to !== namespace;
    return isForeign ? 'go to a route of another namespace' : resultText(effect.result);
  };
  const told = impact.effects.filter((effect) => isShown(effect) || effect.tone !== 'repair');
  const groups = Map.groupBy(told, (effect) =>
    JSON.stringify([isShown(effect), effect.isCertain, effect.tone === 'repair', verbOf(effect)]),
  );
  return [...groups.values()].flatMap((effects) => {
    const first = effects[0]!;
    const { isCertain } = first;
    const requests = sumOnce(effects);
    const exact = Math.min(100, (100 * requests) / impact.requests);
    if (!isShown(first) && (exact < 1 || !areMany(effects))) return [];
    const percent = isShown(first) ? Math.round(exact * 10) / 10 : Math.round(exact);
    const which = isShown(first) ? examplesOf(effects) : 'not served by this namespace';
    const subject = `${isCertain || exact < 1 ? '' : 'up to '}${percentText(exact)} of the requests to ${hostText(impact.host)} ${span}`;
    const text = [
      `${subject}${which && ` (${which})`} ${isCertain ? 'would' : 'may'} ${verbOf(first)}`,
      ...(isCertain ? [] : ['the sample cannot tell']),
      ...(isShown(first) && impact.sampled < FEW ? ['the sample is small'] : []),
    ].join('; ');
    const { result } = first;
    const to = verbOf(first) === resultText(result) && {
      ...(result.kind === 'status' && { status: result.status }),
      ...(result.kind === 'service' && { service: result.service }),
    };
    return { host: impact.host, percent, isCertain, tone: worst(effects), ...to, text };
  });
}

/** A request with a new answer and another guard has two effects. Where they are not told apart, it counts once. */
function sumOnce(effects: readonly Effect[]): number {
  const byShape = Map.groupBy(effects, ({ shape }) => shape);
  const once = (own: readonly Effect[]): number =>
    Math.max(sum(own.filter(({ result }) => isAnswer(result))), ...own.map(({ requests }) => requests));
  return byShape.values().reduce((total, own) => total + once(own), 0);
}

function examplesOf(effects: readonly Effect[]): string {
  const all = [
    ...Map.groupBy(
      effects.filter(({ example }) => example !== ''),
      ({ example }) => example,
    ),
  ]
    .sort(([, a], [, b]) => sum(b) - sum(a))
    .map(([example]) => example);
  return (
    all.slice(0, MOST_EXAMPLES).join(', ') +
    (all.length > MOST_EXAMPLES ? ` and ${all.length - MOST_EXAMPLES} more` : '')
  );
}

function ofForeignHosts(hosts: readonly HostImpact[], span: string): readonly TrafficStatement[] {
  const shares = hosts.map(({ effects, requests }) => {
    const own = effects.filter(({ tone }) => tone !== 'repair');
    return { own, percent: Math.min(100, Math.round((100 * sumOnce(own)) / requests)) };
  });
  const [most] = shares.sort((a, b) => b.percent - a.percent);
  if (most === undefined || most.percent < 1 || !areMany(most.own)) return [];
  const { own, percent } = most;
  const isCertain = own.every((effect) => effect.isCertain);
  const text = `${isCertain ? '' : 'up to '}${percent} % of the requests to a host of other namespaces ${span} ${isCertain ? 'would' : 'may'} be answered differently`;
  return [{ host: '', percent, isCertain, tone: worst(own), text }];
}
