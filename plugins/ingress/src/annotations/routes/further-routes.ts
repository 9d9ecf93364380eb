import {
  anyHost,
  parseHost,
  quoted,
  type Condition,
  type Features,
  type Route,
  type Rule,
  type Variable,
} from '@haptic/routing';
import type { Model } from '../model.ts';
import { inheritedRules } from './host-rules.ts';
import { hostName } from './hosts.ts';
import type { Work } from './work.ts';

const EVERY_PATH = { kind: 'prefix', value: '/' } as const;
const EVERY_REQUEST: Condition = { kind: 'header', name: 'host', match: 'regex', value: '.*' };

/** The extra routes that annotations add for hosts and paths that the Ingress spec does not list. */
export function furtherRoutes(
  routes: readonly Route[],
  model: Model,
  isOpen: boolean,
  work: Work,
): readonly Route[] {
  const { redirectFrom, redirect, hostRules } = model.rules ?? {};
  if (!redirectFrom && !redirect && !hostRules && !model.route?.appRoot) return [];
  const byHost = [
    ...Map.groupBy(routes, ({ host, listener }) => `${listener.portKey}/${hostName(host)}`).values(),
  ];
  const roots = isOpen ? byHost.flatMap((ofHost) => rootRoutes(ofHost, model, work)) : [];
  const isOfFirstHost = ({ host }: Route): boolean => hostName(host) === hostName(routes[0]!.host);
  const redirects = byHost.flatMap(([route]) => redirectRoutes(route!, isOfFirstHost(route!), model, work));
  return [...roots, ...redirects];
}

/**
 * Copies routes to the aliases of their hosts, even if another Ingress declared the alias. If only some rules of a host were copied,
 * requests to the alias could bypass the access checks of the others.
 */
export function aliasRoutes(routes: readonly Route[], { rules }: Model, work: Work): readonly Route[] {
  return [...Map.groupBy(routes, ({ host }) => hostName(host)).values()].flatMap((ofHost, index) => {
    const first = ofHost[0]!;
    const aliases = work.ask((hosts) => hosts.aliases(first)) ?? [];
    const leaveOut = (name: string, why: string): void =>
      work.warn('AnnotationIgnored', `alias ${quoted(name)} is left out: ${why}`);
    const lost = index === 0 ? rules?.aliases?.find((name) => !aliases.includes(name)) : undefined;
    if (lost !== undefined) leaveOut(lost, 'an older Ingress has other aliases for the host');
    const names = aliases.filter((name) => {
      const isUnchecked = name.startsWith('~') && work.ask((hosts) => hosts.protections(first).checksClients);
      if (isUnchecked) leaveOut(name, 'client certificates need names of hosts');
      return !isUnchecked && isFree(name, work);
    });
    const hasTls = work.ingress.spec.tls?.some(({ hosts }) => hosts?.includes(hostName(first.host)) ?? true);
    return names.flatMap((name) => ofHost.map((route) => onHost(hasTls ? alwaysSecure(route) : route, name)));
  });
}

/** Redirects an alias to https like its main host, even if no certificate covers the alias. */
function alwaysSecure(route: Route): Route {
  const { features } = route;
  if (features?.httpsRedirect?.when !== 'certificate') return route;
  return {
    ...route,
    features: { ...features, httpsRedirect: { ...features.httpsRedirect, when: 'always' } },
  };
}

/**
 * Extra routes for `/` or for all paths, so that the redirects of `app-root`, `host-rules` and `redirect-unknown-paths` also apply to
 * requests that no path of the Ingress matches.
 */
function rootRoutes(
  routes: readonly Route[],
  { route: features = {}, rules }: Model,
  { ask }: Work,
): readonly Route[] {
  const hasRoot = routes.some(({ path }) => path.value === '/');
  const first = routes[0]!;
  const { appRoot, redirect } = features;
  const ofHost = inheritedRules(rules?.hostRules ?? []);
  const reroutes = ofHost.some(({ action }) => action.kind === 'reroute' || 'reroute' in action);
  const answers = ofHost.some(({ action }) => 'status' in action && action.status < 400);
  const everywhere = redirect && rules?.redirect?.unknownPaths && redirect;
  // A new route must be of the namespace of the former one's Service, so this route has a Service that no request reaches.
  const last: Rule = {
    when: [],
    action: everywhere ? { kind: 'redirect', ...everywhere } : { kind: 'respond', status: 404 },
  };
  const spilt: Features = reroutes
    ? { rules: [...ofHost.map(withoutBreak), last] }
    : { ...(everywhere && { redirect: everywhere }), ...(answers && { rules: ofHost }) };
  const spills = !hasRoot && Object.keys(spilt).length > 0 && !ask((hosts) => hosts.hasCatchAll(first));
  // Routes with conditions take precedence, so an always-true one lets the `app-root` redirect beat another Ingress's route for `/`.
  const conditions = appRoot && ask((hosts) => hosts.hasExactRoot(first)) ? [EVERY_REQUEST] : [];
  const needsRoot = !hasRoot || conditions.length > 0;
  return [
    ...(appRoot && needsRoot
      ? [{ ...answering(first, { kind: 'exact', value: '/' }, { appRoot }), conditions }]
      : []),
    ...(spills
      ? [{ ...answering(first, EVERY_PATH, spilt), ...(reroutes && { targets: first.targets }) }]
      : []),
  ];
}

/** A rewrite that would skip the last rule and keep the route answers 404 instead. */
function withoutBreak(rule: Rule): Rule {
  const { when, action } = rule;
  const staysHere = action.kind === 'rewrite' && action.last && !action.reroute;
  return staysHere ? { when, action: { kind: 'respond', status: 404 } } : rule;
}

function redirectRoutes(route: Route, isFirst: boolean, { rules }: Model, work: Work): readonly Route[] {
  if (route.host.kind !== 'exact' || rules?.redirectFrom === undefined) return [];
  const { hosts = [], www, code = 308 } = rules.redirectFrom;
  const { name: host } = route.host;
  const redirecting = (name: string, start: readonly Variable[], slashes: string): Route[] => {
    const location = [...start, slashes + host, { from: 'uri' } as const];
    return isFree(name, work)
      ? [onHost(answering(route, EVERY_PATH, { redirect: { status: code, location } }), name)]
      : [];
  };
  const twin = host.startsWith('www.') ? host.slice(4) : `www.${host}`;
  return [
    ...(isFirst ? hosts : []).flatMap((name) => redirecting(name, [], '//')),
    ...(www ? redirecting(twin, [{ from: 'scheme' }], '://') : []),
  ];
}

/** A route on which HAProxy itself answers every request, e.g. with a redirect. */
function answering(beside: Route, path: Route['path'], features: Features): Route {
  return {
    ...beside,
    path,
    conditions: [],
    features,
    targets: [{ to: { kind: 'status', status: 404 }, weight: 1 }],
  };
}

function isFree(name: string, { ask, warn }: Work): boolean {
  const isTaken = ask((hosts) => hosts.isTaken(name));
  if (isTaken)
    warn('AnnotationIgnored', `the further name ${quoted(name)} is left out: an Ingress has rules for it`);
  return !isTaken;
}

/** Copies a route to an alias. A regex alias becomes a condition on a hostless route, so explicit hosts take precedence. */
function onHost(route: Route, name: string): Route {
  if (!name.startsWith('~'))
    return { ...route, host: parseHost(name, 'one-label') ?? { kind: 'exact', name } };
  const value = `(?i).*?(?:${name.slice(1).replace(/(?<!\\)\$$/, () => '(?::\\d+)?$')}).*`;
  const condition: Condition = { kind: 'header', name: 'host', match: 'regex', value };
  return { ...route, host: anyHost, conditions: [...route.conditions, condition] };
}
