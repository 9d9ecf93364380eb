import {
  anyHost,
  backendFeaturesProblem,
  featuresProblem,
  mayGuard,
  objectRef,
  prepareRoute,
  type Condition,
  type Destination,
  type Features,
  type Listener,
  type Route,
  type Target,
} from '@haptic/routing';
import { ageOf } from '../api/common.ts';
import type { FilterFields, RuleSpec } from '../api/route.ts';
import type { GatewayListener } from '../gateways/listener.ts';
import type { Place } from './attachment.ts';
import { combine, effectOf, type Effect } from './filters.ts';
import { checkedMatches, checksAccess, widenedRegex } from './invalid-regexes.ts';
import { matchOf } from './matches.ts';
import type { References } from './references.ts';
import { optionsOf } from './rule-options.ts';

const USUAL_PORTS = { http: 80, https: 443 };
const INVALID: Destination = { kind: 'status', status: 500 };
const PLAIN_ONLY: Features = { plainOnly: true, httpsRedirect: { when: 'never' } };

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
  const { route: object } = references;
  const effect = combine([
    ...rule.filters.map((filter) => effectOf(filter, references)),
    ...optionsOf(rule, position, object),
  ]);
  const shares = rule.backendRefs.map((ref) => shareOf(ref, effect, references));
  const checked = checkedMatches(rule);
  const problem = checked.problem ?? problemOf(effect) ?? shares.find((share) => share.problem)?.problem;
  const { redirect } = effect;
  const security = checksAccess(rule) && { security: true };
  const action = (place: Place): Pick<Route, 'targets' | 'features' | 'security'> => {
    if (problem !== undefined || effect.isClosed) return { targets: [], ...security };
    const targets = redirect
      ? [{ to: redirectTo(redirect, place), weight: 1 }]
      : shares.map(({ target, redirect: own }) => (own ? { ...target, to: redirectTo(own, place) } : target));
    const features = place.hasTlsTwin ? { ...effect.features, ...PLAIN_ONLY } : effect.features;
    // Add a placeholder target, because features such as CORS apply only to routes that have one.
    if (targets.length === 0) targets.push({ to: INVALID, weight: 1 });
    return { targets, ...(features && { features }) };
  };
  const routes = places.flatMap((place) =>
    checked.matches.map((match, index): Route =>
      Object.freeze({
        origin: { object: objectRef(object), rule: position, index },
        age: ageOf(object),
        listener: routeListener(place.listener, place.portKey, place.isShared),
        host: place.host,
        ...(place.declared !== place.host && !place.isShared && { declaredHost: place.declared }),
        ...matchOf(match),
        ...action(place),
      }),
    ),
  );
  const invalid = routes.map(prepareRoute).find((prepared) => 'problem' in prepared);
  return {
    routes: invalid ? routes.map((route) => closed({ ...route, ...security })) : routes,
    problem: problem ?? invalid?.problem,
  };
}

/**
 * Strips a route's targets so that it answers 500. If the route checks access and its match is too long for the route compiler, the match
 * is widened: a dropped route would let its requests fall through to an unprotected one.
 */
function closed({ features: _features, ...route }: Route): Route {
  const same = Object.freeze({ ...route, targets: [] });
  if (!route.security || !('problem' in prepareRoute(same))) return same;
  const { kind, value } = route.path;
  const path = { kind, value: kind === 'regex' ? widenedRegex(value.replace(/^\(\?:/, '')) : value };
  const conditions = route.conditions.map((one): Condition =>
    one.kind === 'method' ? one : { ...one, match: 'regex', value: '.*' },
  );
  return Object.freeze({ ...same, path: { ...path, writtenLength: value.length }, conditions });
}

const listeners = new WeakMap<GatewayListener, Listener>();

/**
 * Converts a Gateway's listener for the route compiler. On a port shared with Ingresses its hostname is dropped, because a listener
 * reserves its hosts and would take them away from the Ingresses.
 */
export function routeListener(listener: GatewayListener, portKey: string, isShared = false): Listener {
  if (listeners.get(listener)?.portKey !== portKey) {
    listeners.set(
      listener,
      isShared
        ? { portKey, host: anyHost, fallThrough: 'namespace' }
        : { portKey, host: listener.hostname, fallThrough: 'listener', ownsConnections: true },
    );
  }
  return listeners.get(listener)!;
}

function shareOf(
  ref: RuleSpec['backendRefs'][number],
  rule: Effect,
  references: References,
): { readonly target: Target; readonly redirect: Effect['redirect']; readonly problem: string | undefined } {
  const own = combine([
    { backend: rule.backend ?? {} },
    ...ref.filters.map((filter) => effectOf(filter, references)),
  ]);
  const backend = references.backend(ref, own.backend);
  const { features } = own;
  const to: Destination = backend && !own.isClosed ? { kind: 'backend', backend } : INVALID;
  const problem = problemOf(own) ?? replacedCheck(rule.features, features);
  const redirect = to === INVALID ? undefined : own.redirect;
  return { target: { to, weight: ref.weight, ...(features && { features }) }, redirect, problem };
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
