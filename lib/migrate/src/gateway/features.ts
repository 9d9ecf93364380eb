import type { BackendFeatures, BackendRef, BackendTls, Features } from '@haptic/routing';
import { gatewayObject, type RuleDraft } from './draft.ts';
import { cors, externalAuth, headers, mirror, redirect, rewrite } from './filters.ts';

/** A translator for every feature field, so that the type checker catches a new feature without one. */
type Translations<T, Extra = undefined> = {
  readonly [K in keyof T]-?: (
    rule: RuleDraft,
    value: NonNullable<T[K]>,
    name: string,
    extra: Extra,
  ) => unknown;
};

const inPolicy = (rule: RuleDraft, value: unknown, name: string): unknown => (rule.policy[name] = value);
const inBackendPolicy = (rule: RuleDraft, value: unknown, name: string): unknown =>
  (rule.policy.backend = { ...rule.policy.backend, [name]: value });
const leftOut = (rule: RuleDraft, _: unknown, name: string): void => rule.of.leaveOut(name);
const closes = (why: string) => (rule: RuleDraft, _: unknown, name: string) => rule.close(name, why);
const differs = (how: string) => (rule: RuleDraft, value: unknown, name: string) =>
  value !== false && rule.of.differs(name, how);

/** Formats a Gateway API duration, which allows at most five digits for a unit. */
function duration(ms: number): string {
  if (ms < 100_000 && ms % 1000 !== 0) return `${ms}ms`;
  return ms < 99_999_000 ? `${Math.ceil(ms / 1000)}s` : `${Math.ceil(ms / 3_600_000)}h`;
}

/** How each route feature is translated into an HTTPRoute rule. `appRoot` and `httpsRedirect` are absent: they need separate rules. */
const OF_ROUTES: Translations<Omit<Features, 'appRoot' | 'enforced' | 'httpsRedirect' | 'rules'>> = {
  closed: (rule, why, name) => rule.close(name, why),
  redirect: (rule, { status, location }) => redirect(rule, status, location),
  rewrites: rewrite,
  requestHeaders: (rule, edits) => headers(rule, 'request', edits),
  responseHeaders: (rule, edits) => headers(rule, 'response', edits),
  cors,
  mirrors: mirror,
  externalAuth,
  timeouts(rule, { server, request, tunnel = server }, name) {
    if (server ?? request)
      rule.fields[name] = {
        ...(server && { backendRequest: duration(Math.min(server, request || server)) }),
        ...(request && { request: duration(request) }),
      };
    if (tunnel !== server) rule.of.leaveOut(name, 'settings.timeouts.tunnel holds for WebSockets');
  },
  allow: inPolicy,
  deny: inPolicy,
  satisfy: inPolicy,
  bandwidth: inPolicy,
  hsts: inPolicy,
  accessLog: inPolicy,
  ambiguousPaths: inPolicy,
  maxBody(rule, { bytes, declaredOnly }, name) {
    if (bytes === 0) return;
    if (declaredOnly) rule.of.differs(name, 'chunked bodies are measured too');
    inPolicy(rule, { bytes }, name);
  },
  limits: (rule, limits, name) =>
    inPolicy(
      rule,
      { ...limits, rates: limits.rates?.map((rate) => ({ ...rate, period: duration(rate.period) })) },
      name,
    ),
  basicAuth(rule, { realm, forward }, name) {
    const [secretName, namespace = rule.of.ingress.namespace] =
      rule.spelling['auth-secret']!.split('/').toReversed();
    if (rule.spelling['auth-secret-format'] === 'keys' || namespace !== rule.of.ingress.namespace)
      return rule.close(
        name,
        'a HAProxyRoutePolicy needs a Secret of its namespace with htpasswd lines in the key "auth"',
      );
    if (forward) rule.of.differs(name, 'the pod does not get the header Authorization');
    return inPolicy(rule, { secretName, realm }, name);
  },
  sourceHeader: closes("the client's address comes from X-Forwarded-For of trusted proxies only"),
  proxyHeaders: differs(
    'pods get X-Forwarded-For and -Proto, but not X-Real-IP, X-Request-ID or X-Forwarded-Host',
  ),
  bufferRequest: differs('bodies are streamed'),
  waf: closes('a HAProxyRoutePolicy asks no firewall'),
  capture: leftOut,
  plainBackend: leftOut,
  wafApplication: leftOut,
  plainOnly: leftOut,
  backoff: leftOut,
  fallback: leftOut,
  fallbackHeaders: () => undefined,
  errorService: leftOut,
  errorPages: leftOut,
  locationRewrite: leftOut,
  cookieDomain: leftOut,
  cookiePath: leftOut,
};

const OF_BACKENDS: Translations<BackendFeatures, BackendRef> = {
  tls: (rule, tls, _, backend) => backendTls(rule, tls, backend),
  protocol(rule, protocol, name, { service }) {
    if (protocol === 'fastcgi') rule.close(name, 'there is no FastCGI');
    if (protocol === 'http2')
      rule.of.leaveOut(name, `give the port of Service ${service} the appProtocol kubernetes.io/h2c`);
  },
  cookie(rule, { name, path, maxAgeSeconds }) {
    const cookie = { name, path, ...(maxAgeSeconds && { lifetimeType: 'Permanent' }) };
    rule.fields['sessionPersistence'] = {
      type: 'Cookie',
      cookie,
      ...(maxAgeSeconds && { absoluteTimeout: duration(maxAgeSeconds * 1000) }),
    };
    rule.of.differs('cookie', 'only name, path and lifetime are kept; needs the experimental definitions');
  },
  retry(rule, { retries: attempts = 3, on = [] }, name) {
    const codes = on.filter((cause) => typeof cause === 'number');
    if (codes.length > 0 && attempts > 0) rule.fields[name] = { attempts, codes };
    rule.of.differs(
      name,
      name in rule.fields ? 'needs the experimental definitions' : 'only failed connections are tried again',
    );
  },
  balance: (rule, balance, name) =>
    (typeof balance === 'string' && !balance.startsWith('uri') ? inBackendPolicy : leftOut)(
      rule,
      balance,
      name,
    ),
  proxyProtocol: (rule, version, name) =>
    (version.includes('ssl') ? leftOut : inBackendPolicy)(rule, version, name),
  maxConnections: inBackendPolicy,
  compress: inBackendPolicy,
  timeouts: differs('settings.timeouts holds for connecting and waiting'),
  clusterIp: differs('requests go to the endpoints'),
  podWeights: closes('each group of pods needs a Service'),
  podLabels: closes('each group of pods needs a Service'),
  snippet: closes('there are no snippets'),
  fastcgi: leftOut,
  fastcgiSection: leftOut,
  tcp: leftOut,
  healthCheck: leftOut,
  agentCheck: leftOut,
  maxQueue: leftOut,
  weight: leftOut,
  sourceAddress: leftOut,
  keepAlive: leftOut,
  abortOnClose: leftOut,
  forwardedFor: leftOut,
};

function translate<T extends object, Extra>(
  rule: RuleDraft,
  table: Translations<T, Extra>,
  features: T,
  extra: Extra,
): void {
  for (const name of Object.keys(features) as (keyof T & string)[]) {
    const value = features[name];
    if (value !== undefined && value !== null) table[name](rule, value, name, extra);
  }
}

export function translateFeatures(
  rule: RuleDraft,
  { appRoot: _appRoot, httpsRedirect: _httpsRedirect, rules = [], ...features }: Features,
): void {
  const [requestHeaders, responseHeaders] = [
    [...(features.requestHeaders ?? [])],
    [...(features.responseHeaders ?? [])],
  ];
  for (const { when, action } of rules) {
    if (when.length === 0 && action.kind === 'headers') {
      requestHeaders.push(...(action.request ?? []));
      responseHeaders.push(...(action.response ?? []));
    } else if (when.length === 0 && action.kind === 'redirect')
      redirect(rule, action.status, action.location);
    else if (action.kind === 'headers' && !action.request)
      rule.of.leaveOut('rules', 'a header with a condition needs a rule with its own match');
    else
      rule.close('rules', 'there are no fixed answers, and each condition needs a rule with its own match');
  }
  translate(rule, OF_ROUTES, { ...features, requestHeaders, responseHeaders }, undefined);
}

export function translateBackend(rule: RuleDraft, backend: BackendRef): void {
  translate(rule, OF_BACKENDS, backend.features ?? {}, backend);
}

function backendTls(
  rule: RuleDraft,
  { ca, sni, verifyHost, ...rest }: BackendTls,
  { namespace, service }: BackendRef,
): void {
  const hostname = typeof sni === 'string' ? sni : verifyHost;
  if (ca === undefined || hostname === undefined)
    return rule.close('tls', 'a BackendTLSPolicy always verifies the pods, by an authority and a name');
  for (const option of Object.keys(rest)) rule.of.leaveOut('tls', `a BackendTLSPolicy has no ${option}`);
  rule.of.differs(
    'tls',
    `the BackendTLSPolicy holds for all ports of Service ${service}, with a copy of the authority`,
  );
  const metadata = { name: `${service}-backend-tls`, namespace };
  const validation = { hostname, caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: metadata.name }] };
  rule.of.objects.push(
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'ca.crt': ca } },
    gatewayObject('BackendTLSPolicy', metadata, {
      targetRefs: [{ group: '', kind: 'Service', name: service }],
      validation,
    }),
  );
}
