import { ANNOTATION_INVALID } from '@haptic/core/contract';
import { prepareRoute, protects, quoted, type Route, type Target } from '@haptic/routing';
import type { ReadRule } from '../readings.ts';
import { withHostRules } from './host-rules.ts';
import { isCanary } from './hosts.ts';
import { pathOf, widenedPath } from './paths.ts';
import { onTcpPort, withPlainBackends } from './protocols.ts';
import { backendFeaturesOf, featuresOf, withBackendFeatures } from './rule-features.ts';
import { withCanary, withPodGroups } from './split.ts';
import type { Work } from './work.ts';

const UNAVAILABLE: readonly Target[] = [{ to: { kind: 'status', status: 503, cause: 'closed' }, weight: 1 }];

/** The routes of one rule with its annotations. A canary rule gets none: it is merged into the rule with the same host and path. */
export function ruleRoutes(rule: ReadRule, work: Work): readonly Route[] {
  const { model, closed } = rule.effect;
  // A rule with invalid access annotations still claims its TCP port, which would otherwise go to a newer Ingress.
  if (model.backend?.tcp && !isCanary(rule))
    return [onTcpPort(closed ? { ...rule.route, targets: UNAVAILABLE } : rule.route, model)];
  const wanted = wantedRoutes(rule, work);
  const routes = model.rules?.tlsForHttpsOnly ? wanted.map(withPlainBackends) : wanted;
  const { path, conditions } = routes[0] ?? rule.route;
  if (routes.length <= 1 && path === rule.route.path && conditions.length === 0) return routes;
  const refused = routes.map(prepareRoute).find((prepared) => 'problem' in prepared);
  if (refused === undefined || 'problem' in prepareRoute(rule.route)) return routes;
  // Fail closed: the route compiler would drop this route, and its requests would match a broader, unprotected rule.
  work.warn(ANNOTATION_INVALID, `path ${quoted(rule.route.path.value)} answers 503: ${refused.problem}`);
  return [{ ...rule.route, targets: UNAVAILABLE, security: true }];
}

function wantedRoutes(rule: ReadRule, work: Work): readonly Route[] {
  if (isCanary(rule)) {
    checkCanary(rule, work);
    return [];
  }
  const { route: plain, effect } = rule;
  const { conditions = plain.conditions, podGroups } = effect.model.rules ?? {};
  const widened = widenedPath(rule);
  if (widened !== undefined) {
    work.warn(
      ANNOTATION_INVALID,
      `path ${quoted(plain.path.value)} is no regular expression, and has a guard: ${quoted(widened.value)} answers 503`,
    );
    return [{ ...plain, path: widened, conditions, targets: UNAVAILABLE, security: true }];
  }
  const path = pathOf(rule, work.impact !== 'none' && work.ask((hosts) => hosts.hasRegexes(plain)), work);
  if (work.ingress.isQuarantined) return [{ ...plain, path, conditions }];
  if (effect.closed) return [{ ...plain, path, conditions, targets: UNAVAILABLE, security: true }];
  const ofRule = featuresOf(rule, path, work);
  const features = work.impact === 'routes' ? withHostRules(ofRule, rule, work) : ofRule;
  const backend = backendFeaturesOf(rule, work);
  const targets = backend
    ? plain.targets.map((target) => withBackendFeatures(target, backend))
    : plain.targets;
  // List the fields instead of spreading: V8 is slow to copy a frozen object and to add a field to the copy.
  const { origin, host, listener, age } = plain;
  const route: { -readonly [K in keyof Route]: Route[K] } = {
    origin,
    host,
    path,
    listener,
    conditions,
    targets,
  };
  if (age !== undefined) route.age = age;
  if (features) route.features = features;
  const canary = work.impact === 'routes' ? work.ask((hosts) => hosts.canaryOf(plain)) : undefined;
  const target = canary?.route.targets[0];
  if (canary === undefined || target?.to.kind !== 'backend')
    return podGroups ? withPodGroups(route, podGroups) : [route];
  const { cookie, balance } = backendFeaturesOf(canary, work) ?? {};
  const own =
    cookie || balance ? { ...backend, ...(cookie && { cookie }), ...(balance && { balance }) } : backend;
  return withCanary(route, withBackendFeatures(target, own), canary.effect.model.rules!.canary!);
}

function checkCanary(rule: ReadRule, { ask, warn }: Work): void {
  const { route, effect } = rule;
  const ignore = (why: string): void =>
    warn('AnnotationIgnored', `the canary for path ${quoted(route.path.value)} ${why}`);
  if (effect.closed) return;
  if (!ask((hosts) => hosts.hasMain(route)))
    ignore('gets no traffic: no Ingress of its namespace has the same host, path and path type');
  else if (ask((hosts) => hosts.canaryOf(route)) !== rule)
    ignore('gets no traffic: there is an older canary');
  else if (protects(effect.model.route ?? {}))
    ignore('has the access rules of the main Ingress, not its own');
}
