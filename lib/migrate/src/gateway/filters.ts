import { writeVariables } from '@haptic/ingress';
import type { Callee, Cors, ExternalAuth, Features, HeaderEdit, Rewrite, Text } from '@haptic/routing';
import type { RuleDraft } from './draft.ts';

const LOCATION =
  /^(?:(?:(https?):|\$scheme:)?\/\/(?:([a-z\d.-]+)|\$\w*host)(?::(\d+))?)?(\/[^$?#]*|\$request_uri|)$/;
const SERVICE_URL = /^http:\/\/([\w-]+)\.([\w-]+)\.svc[\w.]*(?::(\d+))?([\w./-]*)\$request_uri$/;
const MOST_HEADERS = 16;

export function redirect(rule: RuleDraft, statusCode: number, location: Text): void {
  const [, scheme, hostname, port, path] = LOCATION.exec(writeVariables(location)) ?? [];
  if (path === undefined || ![301, 302, 303, 307, 308].includes(statusCode))
    return rule.close('redirect', 'a redirect has a usual status, and no query or variables');
  const fixed = path !== '$request_uri' && {
    path: { type: 'ReplaceFullPath', replaceFullPath: path || '/' },
  };
  if (fixed) rule.of.differs('redirect', 'the query of the request is kept');
  if (!scheme && !port)
    rule.of.differs('redirect', 'the location names the port of the listener, unless it is 80 or 443');
  rule.filters['requestRedirect'] = {
    scheme,
    hostname,
    ...(port && { port: Number(port) }),
    ...fixed,
    statusCode,
  };
}

export function rewrite(rule: RuleDraft, [only, ...more]: readonly Rewrite[]): void {
  if (only === undefined) return;
  const isConditional = only.kind === 'regex' && !/^\^?(\.\*|\(\.\*\))?$/.test(only.regex);
  if (more.length > 0 || isConditional || typeof only.path !== 'string' || only.path.includes('?'))
    return rule.close('rewrite', 'a rewrite replaces the whole path or a prefix by constant text');
  const path =
    only.kind !== 'prefix'
      ? { type: 'ReplaceFullPath', replaceFullPath: only.path }
      : { type: 'ReplacePrefixMatch', replacePrefixMatch: only.path };
  rule.filters['urlRewrite'] = { ...rule.filters['urlRewrite'], path };
}

/** Translates header edits into a filter. It may name each header only once, so edits of one header are combined. */
export function headers(rule: RuleDraft, side: 'request' | 'response', edits: readonly HeaderEdit[]): void {
  const byName = new Map<string, { kind: HeaderEdit['kind']; name: string; value: string }>();
  for (const edit of edits) {
    const [key, value] = [edit.name.toLowerCase(), edit.kind === 'remove' ? '' : edit.value];
    const before = edit.kind === 'add' ? byName.get(key) : undefined;
    if (typeof value !== 'string') {
      rule.of.leaveOut(`${side}Headers`, `the value of ${edit.name} has variables`);
      // Gateway API has no variables in header values. Remove the request header instead, so that a client cannot forge it.
      if (side === 'request' && key !== 'host') byName.set(key, { ...edit, kind: 'remove', value: '' });
    } else if (side === 'request' && key === 'host') host(rule, value);
    else if (before?.value) before.value += `, ${value}`;
    else
      byName.set(key, { name: edit.name, kind: value === '' ? 'remove' : before ? 'set' : edit.kind, value });
  }
  const groups = [...Map.groupBy(byName.values(), ({ kind }) => kind)];
  if (groups.some(([, all]) => all.length > MOST_HEADERS))
    rule.close(`${side}Headers`, `a filter has at most ${MOST_HEADERS} headers`);
  const lists = groups.map(
    ([kind, all]) =>
      [kind, all.map(({ name, value }) => (kind === 'remove' ? name : { name, value }))] as const,
  );
  if (lists.length > 0) rule.filters[`${side}HeaderModifier`] = Object.fromEntries(lists);
}

function host(rule: RuleDraft, written: string): void {
  const hostname = written.replace(/:\d+$/, '').toLowerCase();
  if (hostname !== written) rule.of.differs('requestHeaders', `the pod gets the host ${hostname}`);
  rule.filters['urlRewrite'] = { ...rule.filters['urlRewrite'], hostname };
}

export function cors(
  rule: RuleDraft,
  { origins, originRegexes, methods, headers, expose, credentials, maxAgeSeconds }: Cors,
): void {
  if (originRegexes) rule.of.leaveOut('cors', 'origins by regular expression are not allowed');
  if (origins.length === 0) return;
  // Browsers refuse the origin "*" with credentials. The CORS filter echoes the origin instead, which would allow every site.
  const isForAll = origins.includes('*');
  const wildcard = origins.some((origin) => origin.includes('://*'))
    ? '; "*" in an origin matches several labels'
    : '';
  rule.of.differs(
    'cors',
    `only preflights get 204${isForAll && credentials ? '; credentials need named origins' : wildcard}`,
  );
  rule.filters['cors'] = {
    allowOrigins: isForAll ? ['*'] : origins.map((origin) => origin.replace('**', '*')),
    allowMethods: methods && [...new Set(methods.map((method) => method.toUpperCase()))],
    allowHeaders: headers && [...new Set(headers)],
    exposeHeaders: expose,
    ...(credentials && !isForAll && { allowCredentials: true }),
    ...(maxAgeSeconds && { maxAge: maxAgeSeconds }),
  };
}

/** Converts a URL into a filter's backendRef and path. Undefined unless it names a Service in the Ingress's namespace. */
function serviceOf({ of }: RuleDraft, callee: Callee): { backendRef: object; path: string } | undefined {
  const [, name, namespace, port = 80, path = ''] =
    ('url' in callee && SERVICE_URL.exec(writeVariables(callee.url))) || [];
  return namespace === of.ingress.namespace ? { backendRef: { name, port: Number(port) }, path } : undefined;
}

export function mirror(rule: RuleDraft, mirrors: NonNullable<Features['mirrors']>): void {
  for (const { to, share = 1 } of mirrors) {
    const service = serviceOf(rule, to);
    if (service?.path === '')
      rule.filters['requestMirror'] = { backendRef: service.backendRef, percent: Math.round(share * 100) };
    else rule.of.leaveOut('mirrors', 'RequestMirror sends the same path to a Service, not to a URL');
  }
}

export function externalAuth(
  rule: RuleDraft,
  { to, copyHeaders = [], signIn, setHeaders, renameHeaders }: ExternalAuth,
): void {
  const service = serviceOf(rule, to);
  if (
    service === undefined ||
    signIn ||
    setHeaders ||
    renameHeaders ||
    copyHeaders.some((name) => name.includes('*'))
  )
    return rule.close(
      'externalAuth',
      'ExternalAuth asks a Service for the path of the request, and leaves the sign-in redirect to it',
    );
  rule.of.differs(
    'externalAuth',
    "the service gets the request's method, Authorization and Cookie; needs the experimental definitions",
  );
  const http = {
    ...(service.path && { path: service.path }),
    allowedHeaders: ['cookie'],
    allowedResponseHeaders: copyHeaders,
  };
  rule.filters['externalAuth'] = { protocol: 'HTTP', backendRef: service.backendRef, http };
}
