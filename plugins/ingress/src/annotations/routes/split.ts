import type { AffinityCookie, Condition, Route, Target } from '@haptic/routing';
import type { Canary, PodGroups } from '../model.ts';
import { escapeRegex } from '../value.ts';
import { withBackendFeatures } from './rule-features.ts';

type Choice = readonly [Condition, Target];

const MARK = 'canary';

function header(name: string, value: string): Condition {
  return { kind: 'header', name, match: 'exact', value };
}

function cookie(name: string, value: string, rest = '(?:[;,].*)?'): Condition {
  return {
    kind: 'header',
    name: 'cookie',
    match: 'regex',
    value: `(?:[^;,]*+[;,] *+)*?${escapeRegex(`${name}=${value}`)}${rest}`,
  };
}

/**
 * Creates a route for each pair of condition and target, such as a canary header, then one that sends other requests to `targets`. Order
 * matters: routes with equally many conditions are tried in this order.
 */
function split(route: Route, choices: readonly Choice[], targets: readonly Target[]): readonly Route[] {
  const chosen = choices.map(([condition, target]) => ({
    ...route,
    conditions: [...route.conditions, condition],
    targets: [{ ...target, weight: 1 }],
  }));
  return [...chosen, { ...route, targets }];
}

/** Divides the requests of a route between its target and a canary: by header, by cookie, by session affinity, by weight. */
export function withCanary(route: Route, target: Target, canary: Canary): readonly Route[] {
  const main = route.targets[0]!;
  const backend = main.to.kind === 'backend' ? main.to.backend : undefined;
  const { total = 100, weight: wanted = 0, sticky = true } = canary;
  const weight = Math.min(wanted, total);
  const own = target.to.kind === 'backend' ? target.to.backend.features?.cookie : undefined;
  // A client that a header or cookie has chosen stays with the canary by the value of its affinity cookie.
  const isMarked = sticky && own !== undefined && own.value !== 'name' && (canary.header ?? canary.cookie);
  const marked = isMarked
    ? withBackendFeatures(target, { cookie: { ...own, value: 'name', mark: MARK } })
    : target;
  const other: Target = backend
    ? { ...marked, features: { fallback: backend }, canaryOf: backend.service }
    : marked;
  const choices = explicitChoices(canary, main, other);
  if (isMarked) choices.push([cookie(own.name, `${MARK}-`, '.*'), other]);
  let targets: Target[] = [
    { ...main, weight: total - weight },
    { ...other, weight },
  ];
  const affinity = backend?.features?.cookie;
  // Ignore session affinity at 0 % and 100 %, so that a rollback or a promotion reaches every client.
  if (affinity !== undefined && sticky && weight > 0 && weight < total) {
    const name = `${affinity.name}-canary`;
    choices.push([cookie(name, '0'), main], [cookie(name, '1'), other]);
    targets = targets.map((one, side) => remembered(one, `${name}=${side}`, affinity));
  }
  return split(route, choices, targets);
}

function explicitChoices(canary: Canary, main: Target, other: Target): Choice[] {
  const { header: name, headerValue, headerRegex } = canary;
  const byWord = (test: typeof header, key: string | undefined): Choice[] =>
    key === undefined
      ? []
      : [
          [test(key, 'always'), other],
          [test(key, 'never'), main],
        ];
  const byCookie = byWord(cookie, canary.cookie);
  if (name && headerValue) return [[header(name, headerValue), other], ...byCookie];
  if (name && headerRegex)
    return [[{ kind: 'header', name, match: 'regex', value: `.*?(?:${headerRegex}).*` }, other], ...byCookie];
  return [...byWord(header, name), ...byCookie];
}

function remembered(target: Target, pair: string, { path = '/', maxAgeSeconds }: AffinityCookie): Target {
  const value = `${pair}; Path=${path}; HttpOnly${maxAgeSeconds === undefined ? '' : `; Max-Age=${maxAgeSeconds}`}`;
  return {
    ...target,
    features: { ...target.features, responseHeaders: [{ kind: 'add', name: 'Set-Cookie', value }] },
  };
}

/** Divides the requests of a route between groups of its pods. */
export function withPodGroups(route: Route, options: PodGroups): readonly Route[] {
  const { groups } = options;
  const targets = groups.map(({ label, value, weight }) => ({
    ...withBackendFeatures(route.targets[0]!, { podLabels: { [label]: value } }),
    weight,
  }));
  const choices = (test: typeof header, name: string | undefined): Choice[] =>
    name === undefined ? [] : groups.map(({ value }, index) => [test(name, value), targets[index]!]);
  const podWeights = groups.map((group) => ({ ...group, weight: Math.min(256, group.weight) }));
  const weighted = options.perPod ? [withBackendFeatures(route.targets[0]!, { podWeights })] : targets;
  return split(route, [...choices(header, options.header), ...choices(cookie, options.cookie)], weighted);
}
