import { hostName } from '@haptic/ingress';
import type { Route } from '@haptic/routing';
import type { Read } from '../assess.ts';
import { derivedName } from '../respell.ts';
import { chunks, gatewayObject, RuleDraft, type Draft } from './draft.ts';
import type { Listeners } from './listeners.ts';
import { backendRefsOf, httpsRuleOf, ruleOf } from './rules.ts';

const MOST_RULES = 16;

/** The listeners, routes and client-certificate use of each host, collected from all Ingresses because several may share a host. */
export interface Hosts {
  readonly listeners: Listeners;
  readonly routes: ReadonlyMap<string, readonly Route[]>;
  /** `settings.ssl.hsts` */
  readonly hsts: string;
  readonly withClientCertificates: ReadonlySet<string>;
}

/** Writes the routes of one Ingress for one host. */
export function writeRoutes(ingress: Read, own: readonly Route[], hosts: Hosts, draft: Draft): void {
  if (own[0]!.listener.portKey.startsWith('tcp'))
    return draft.leaveOut('tcp', 'add a listener for TCP and a TCPRoute');
  const host = hostName(own[0]!.host);
  const neighbours = hosts.routes.get(host)!;
  const { plain } = hosts.listeners;
  const [secure, passthrough] = [
    hosts.listeners.secure(host, 'terminate'),
    hosts.listeners.secure(host, 'passthrough'),
  ];
  const start = (route: Route): RuleDraft => {
    const to = route.targets[0]?.to;
    const reading =
      (to?.kind === 'backend' && ingress.readings.get(to.backend.service)) ||
      [...ingress.readings.values()][0]!;
    const rule = new RuleDraft(draft, reading.spelling);
    if ([host, host.replace(/^[^.]+/, '*')].some((name) => hosts.withClientCertificates.has(name)))
      rule.close('clientCertificates', 'a Gateway checks clients by port, so this host needs one of its own');
    return rule;
  };
  if (host.startsWith('*.')) draft.differs('host', `${host} also matches names with more labels`);
  if (passthrough) {
    const root = own.find(({ path }) => path.value === '/');
    if (own.length > 1 || !root) draft.leaveOut('passthrough', 'only the path / of a host is passed through');
    if (root) writePassthrough(root, start(root), passthrough);
    draft.differs('passthrough', 'all plain requests are redirected to HTTPS');
    return write(
      draft,
      'HTTPRoute',
      host,
      [plain],
      own.map((route) => httpsRuleOf(route, neighbours)),
    );
  }
  const isRedirected = (route: Route): boolean => secure !== undefined && hasPlainRedirect(route);
  const rules = own.map((route) =>
    ruleOf(withTlsFeatures(route, secure !== undefined, hosts.hsts), start(route), neighbours),
  );
  if (!secure || !own.some(isRedirected))
    return write(draft, 'HTTPRoute', host, secure ? [plain, secure] : [plain], rules);
  write(draft, 'HTTPRoute', host, [secure], rules);
  write(
    draft,
    'HTTPRoute',
    host,
    [plain],
    own.map((route, index) => (isRedirected(route) ? httpsRuleOf(route, neighbours) : rules[index]!)),
  );
}

/** Whether a filter RequestRedirect does what the route does to plain requests for a host with a certificate. */
function hasPlainRedirect({
  features: { httpsRedirect: own, redirect, rules, appRoot, cors } = {},
}: Route): boolean {
  const answersFirst = redirect ?? rules ?? appRoot ?? cors;
  return own?.when !== 'never' && !own?.dropSlash && own?.port !== 'request' && answersFirst === undefined;
}

/** The route with what `settings.ssl` gives to Ingresses only: the redirect to HTTPS, unless a filter makes it, and HSTS. */
function withTlsFeatures(route: Route, isSecure: boolean, hsts: string): Route {
  const { httpsRedirect: own = { when: 'certificate' }, ...features } = route.features ?? {};
  const redirects = isSecure ? own.when !== 'never' && !hasPlainRedirect(route) : own.when === 'always';
  return {
    ...route,
    features: {
      ...(isSecure && hsts && { hsts }),
      ...features,
      ...(redirects && { httpsRedirect: { ...own, when: 'always' } }),
    },
  };
}

function writePassthrough(route: Route, rule: RuleDraft, parent: object): void {
  // Drop HTTP features: they cannot apply to TLS passthrough.
  const targets = route.targets.map(({ to, weight }) => ({
    weight,
    to: to.kind === 'backend' ? { ...to, backend: { ...to.backend, features: {} } } : to,
  }));
  const backendRefs = backendRefsOf({ ...route, targets }, rule, 'TLSRoute');
  if (!rule.isClosed && backendRefs.length > 0)
    write(rule.of, 'TLSRoute', hostName(route.host), [parent], [{ backendRefs }]);
}

/** Adds a route object to the output. The first one is named after the Ingress. */
function write(
  { ingress, objects }: Draft,
  kind: string,
  host: string,
  parentRefs: readonly object[],
  all: readonly object[],
): void {
  for (const [index, rules] of chunks(all, MOST_RULES).entries()) {
    const isFirst = !objects.some((object) => object.kind === kind);
    const name = isFirst
      ? ingress.name
      : `${derivedName(ingress.name, JSON.stringify([host, parentRefs]))}${index > 0 ? `-${index}` : ''}`;
    objects.push(
      gatewayObject(
        kind,
        { ...ingress, name },
        { parentRefs, ...(host !== '*' && { hostnames: [host] }), rules },
      ),
    );
  }
}
