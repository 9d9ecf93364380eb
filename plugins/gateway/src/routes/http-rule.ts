import { perObject } from '@haptic/collections';
import {
  anyHost,
  backendFeaturesProblem,
  featuresProblem,
  mayGuard,
  prepareRoute,
  protects,
  type Condition,
  type Destination,
  type Features,
  type Listener,
  type Route,
  type Target,
  widenedRegex,
} from '@haptic/routing';
import { ageOf } from '../api/common.ts';
import type { FilterFields, RuleSpec } from '../api/route.ts';
import type { ParentListener } from '../gateways/route-parents.ts';
import { addsCheck, layered, withScopes, type Effective } from '../policies/precedence.ts';
import type { Place } from './attachment.ts';
import { combine, effectOf, withAuthStatuses, type Effect } from './filters.ts';
import { checkedMatches, checksAccess } from './invalid-regexes.ts';
import { matchOf } from './matches.ts';
import { originOf } from './origin.ts';
import type { References } from './references.ts';
import { optionsOf } from './rule-options.ts';

const USUAL_PORTS = { http: 80, https: 443 };
const INVALID: Destination = { kind: 'status', status: 500 };
/** Clients of gRPC read 503 as UNAVAILABLE, and 500 as UNKNOWN. */
const UNAVAILABLE: Destination = { kind: 'status', status: 503 };
const NO_REDIRECT: Features = { httpsRedirect: { when: 'never' } };

export interface HttpRule {
  readonly routes: readonly Route[];
  readonly problem: string | undefined;
}

/** Translates a route rule. An unsupported one answers 500, so that its requests cannot fall through to a less protected rule. */
export function httpRule(
  rule: RuleSpec,
  position: number,
  places: readonly Place[],
  references: References,
): HttpRule {
  const groups = Map.groupBy(places, ({ listener }) => references.policies.of(listener, rule.name));
  if (groups.size === 0) groups.set(references.policies.of(undefined, rule.name), []);
  const parts = Array.from(groups, ([policies, some]) =>
    ruleUnder(policies, rule, position, some, references),
  );
  if (parts.length === 1) return parts[0]!;
  return {
    routes: parts.flatMap(({ routes }) => routes),
    problem: parts.find(({ problem }) => problem)?.problem,
  };
}

/** Translates a rule for the listeners on which it has the same policies. */
function ruleUnder(
  policies: Effective,
  rule: RuleSpec,
  position: number,
  places: readonly Place[],
  references: References,
): HttpRule {
  const { route: object } = references;
  const own = withAuthStatuses(
    combine([
      { backend: policies.backend },
      ...rule.filters.map((filter) => effectOf(filter, references)),
      ...optionsOf(rule, position, object),
    ]),
    policies.authStatuses,
  );
  const effect = onTopOf(policies, own);
  const shares = rule.backendRefs.map((ref) => shareOf(ref, own, policies, references));
  const isGuarded = checksAccess(rule) || protects(policies.features);
  const checked = checkedMatches(rule, isGuarded);
  const problem = checked.problem ?? problemOf(effect) ?? shares.find((share) => share.problem)?.problem;
  const { redirect } = effect;
  const security = isGuarded && { security: true };
  const action = (place: Place): Pick<Route, 'targets' | 'features' | 'security'> => {
    if (problem !== undefined || effect.isClosed) return { targets: failing(object.kind), ...security };
    const targets = redirect
      ? [{ to: redirectTo(redirect, place), weight: 1 }]
      : shares.map(({ target, redirect: own }) => (own ? { ...target, to: redirectTo(own, place) } : target));
    const features = place.hasTlsTwin
      ? { ...NO_REDIRECT, ...effect.features, plainOnly: true }
      : effect.features;
    // Add a placeholder target, because features such as CORS apply only to routes that have one.
    if (targets.every(({ weight }) => weight === 0)) targets.push({ to: invalid(object.kind), weight: 1 });
    return { targets, ...(features && { features }) };
  };
  const routes = places.flatMap((place) =>
    checked.matches.map((match, index): Route =>
      Object.freeze({
        origin: originOf(object, position, index),
        age: ageOf(object),
        listener: withScopes(routeListener(place.listener), policies),
        host: place.host,
        ...(place.declared !== place.host && !place.isShared && { declaredHost: place.declared }),
        ...matchOf(match),
        ...action(place),
      }),
    ),
  );
  const refused = routes.map(prepareRoute).find((prepared) => 'problem' in prepared);
  return {
    routes: refused ? routes.map((route) => closed({ ...route, ...security })) : routes,
    problem: problem ?? refused?.problem,
  };
}

const invalid = (kind: string): Destination => (kind === 'GRPCRoute' ? UNAVAILABLE : INVALID);

/** The targets of a rule that cannot be served. */
const failing = (kind: string): readonly Target[] =>
  kind === 'GRPCRoute' ? [{ to: UNAVAILABLE, weight: 1 }] : [];

/**
 * Strips a route's targets so that it answers 500. If the route checks access and its match is too long for the route compiler, the match
 * is widened: a dropped route would let its requests fall through to an unprotected one.
 */
function closed({ features: _features, ...route }: Route): Route {
  const same = Object.freeze({ ...route, targets: failing(route.origin.object.kind) });
  if (!route.security || !('problem' in prepareRoute(same))) return same;
  const { kind, value } = route.path;
  const path = { ...route.path, value: kind === 'regex' ? widenedRegex(value.replace(/^\(\?:/, '')) : value };
  const conditions = route.conditions.map((one): Condition =>
    one.kind === 'method' ? one : { ...one, match: 'regex', value: '.*' },
  );
  return Object.freeze({ ...same, path: { writtenLength: value.length, ...path }, conditions });
}

/**
 * Converts a listener with a binding for the route compiler. On a port shared with Ingresses its hostname is only a section, because a
 * listener reserves its hosts and would take them away from the Ingresses.
 */
export const routeListener = perObject(({ binding, hostname }: ParentListener): Listener => {
  const { portKey, isShared } = binding!;
  return isShared
    ? { portKey, host: anyHost, section: hostname, fallThrough: 'namespace' }
    : { portKey, host: hostname, fallThrough: 'listener', ownsConnections: true };
});

function shareOf(
  ref: RuleSpec['backendRefs'][number],
  rule: Effect,
  policies: Effective,
  references: References,
): { readonly target: Target; readonly redirect: Effect['redirect']; readonly problem: string | undefined } {
  const own = withAuthStatuses(
    combine([
      { backend: rule.backend ?? {} },
      ...ref.filters.map((filter) => effectOf(filter, references)),
      { backend: policies.enforcedBackend },
    ]),
    rule.authStatuses,
  );
  const backend = references.backend(ref, own.backend);
  const isStricter =
    own.features && rule.features?.satisfy === undefined && addsCheck(policies.features, own.features);
  const features = isStricter ? { ...own.features, satisfy: 'all' as const } : own.features;
  const to: Destination =
    backend && !own.isClosed ? { kind: 'backend', backend } : invalid(references.route.kind);
  const problem = problemOf(own) ?? replacedCheck(rule.features, features);
  const redirect = to.kind === 'status' ? undefined : own.redirect;
  return { target: { to, weight: ref.weight, ...(features && { features }) }, redirect, problem };
}

function onTopOf({ features }: Effective, own: Effect): Effect {
  if (Object.keys(features).length === 0) return own;
  return { ...own, features: own.features ? layered(features, own.features) : features };
}

function problemOf({ problem, features, backend }: Effect): string | undefined {
  return problem ?? (features && featuresProblem(features)) ?? (backend && backendFeaturesProblem(backend));
}

/** Reports an access check that is set on both a rule and its backendRef: the backendRef's would silently replace the rule's. */
function replacedCheck(rule: Features = {}, share: Features = {}): string | undefined {
  const twice = Object.keys(rule).find((name) => mayGuard(name) && name in share);
  return twice && `the rule and a backendRef both set ${twice}`;
}

function redirectTo(filter: FilterFields['requestRedirect'], { listener, publicPort }: Place): Destination {
  const { statusCode: code, scheme, hostname: host, path } = filter;
  const port = filter.port ?? (scheme ? USUAL_PORTS[scheme] : publicPort);
  const isUsual = port === USUAL_PORTS[scheme ?? (listener.protocol === 'HTTPS' ? 'https' : 'http')];
  return {
    kind: 'redirect',
    redirect: {
      code,
      ...(scheme && { scheme }),
      ...(host !== undefined && { host }),
      ...(path && { path }),
      ...(!isUsual && { port }),
    },
  };
}
