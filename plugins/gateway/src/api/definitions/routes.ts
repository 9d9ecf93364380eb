import { isIP } from 'node:net';
import { oneOf } from '@haptic/routing';
import type { z } from 'zod';
import { GROUP } from '../common.ts';
import { milliseconds } from '../route.ts';
import {
  byName,
  filtersOf,
  hasPort,
  headerName,
  headerValue,
  METHODS,
  NEEDS_PORT,
  PATH,
  type Filter,
} from './filters.ts';
import {
  areDistinct,
  dnsName,
  duration,
  fields,
  hostname,
  listOf,
  port,
  reference,
  setOf,
  text,
  tolerated,
  whole,
} from './values.ts';

const parentRef = fields({ ...reference, sectionName: dnsName, port }, 'name');

/** References to one parent must all have a sectionName or none, likewise a port, and must differ. */
function areApart(refs: readonly z.output<typeof parentRef>[]): boolean {
  const byParent = Map.groupBy(refs, ({ group = GROUP, kind = 'Gateway', namespace, name }) =>
    [group, kind, namespace, name].join('/'),
  );
  return byParent.values().every((same) => {
    const forms = new Set(same.map(({ sectionName, port }) => `${!sectionName} ${!port}`));
    return forms.size === 1 && areDistinct(same.map(({ sectionName, port }) => `${sectionName} ${port}`));
  });
}

const common = {
  parentRefs: listOf(parentRef, 32).refine(
    areApart,
    tolerated('expected a different sectionName or port in each reference to one parent'),
  ),
  useDefaultGateways: oneOf(['All', 'None']),
};

interface Rule {
  readonly name?: string | undefined;
  readonly matches?: readonly unknown[] | undefined;
}

const rulesOf = <T extends z.ZodType<Rule>>(rule: T, most: number, least: number) =>
  listOf(rule, most, least)
    .refine((all) => areDistinct(all.flatMap(({ name }) => name ?? [])), 'expected each name once')
    .refine(
      (all) => all.flatMap(({ matches = [{}] }) => matches).length <= 128,
      tolerated('expected at most 128 matches in all'),
    );

const weighted = { ...reference, port, weight: whole(0, 1_000_000) };
const backendRefsWith = (filters: ReturnType<typeof filtersOf>) =>
  listOf(fields({ ...weighted, filters }, 'name').refine(hasPort, NEEDS_PORT), 16);

const matchType = oneOf(['Exact', 'RegularExpression']);
const valueMatches = (value: z.ZodType<string>) =>
  byName(fields({ type: matchType, name: headerName, value }, 'name', 'value'));

const lifetimeType = oneOf(['Permanent', 'Session']);
const sessionPersistence = fields({
  type: oneOf(['Cookie', 'Header']),
  absoluteTimeout: duration,
  cookie: fields({ name: headerName, path: text(0, 1024), lifetimeType }),
  header: fields({ name: headerName }, 'name'),
  // Up to v1.6.
  sessionName: text(0, 128),
  idleTimeout: duration,
  cookieConfig: fields({ lifetimeType }),
})
  .refine(
    ({ cookie, cookieConfig, absoluteTimeout }) =>
      (cookie ?? cookieConfig)?.lifetimeType !== 'Permanent' || absoluteTimeout,
    'a permanent cookie needs absoluteTimeout',
  )
  .refine(
    ({ type, cookie, header }) => !(type === 'Header' ? cookie : header),
    'expected only the field of its type',
  )
  .refine(
    ({ type, header, sessionName }) => type !== 'Header' || (header ?? sessionName),
    'expected header.name',
  );

const path = fields({ type: oneOf(['Exact', 'PathPrefix', 'RegularExpression']), value: text(0, 1024) })
  .refine(
    ({ type, value = '/' }) => type === 'RegularExpression' || value.startsWith('/'),
    'expected a value that begins with "/"',
  )
  .refine(
    ({ type, value = '/' }) =>
      type === 'RegularExpression' || (PATH.test(value) && !/\/\/|\/\.\.?(?:\/|$)|%2f/i.test(value)),
    tolerated('expected a value without "//", dot segments, "%2F" and characters that need an escape'),
  );

const timeouts = fields({ request: duration, backendRequest: duration }).refine(
  ({ request = '', backendRequest = '' }) =>
    milliseconds(backendRequest) <= (milliseconds(request) || Infinity),
  'expected a backendRequest up to the time of request',
);

function replacesPrefix({ urlRewrite, requestRedirect }: Filter): boolean {
  const change = (urlRewrite ?? requestRedirect) as { readonly path?: { readonly type: string } } | undefined;
  return change?.path?.type === 'ReplacePrefixMatch';
}

const httpRule = fields({
  name: dnsName,
  matches: listOf(
    fields({
      path,
      method: oneOf(METHODS),
      headers: valueMatches(headerValue),
      queryParams: valueMatches(text(1, 1024)),
    }),
    64,
  ),
  filters: filtersOf(),
  backendRefs: backendRefsWith(filtersOf()),
  timeouts,
  retry: fields({ attempts: whole(0), backoff: duration, codes: setOf(whole(400, 599)) }),
  sessionPersistence,
})
  .refine(
    ({ filters = [], backendRefs = [] }) =>
      backendRefs.length === 0 || filters.every(({ type }) => type !== 'RequestRedirect'),
    tolerated('expected RequestRedirect or backendRefs, not both'),
  )
  .refine(({ filters = [], backendRefs = [], matches = [{}] }) => {
    const isOnePrefix = matches.length === 1 && (matches[0]!.path?.type ?? 'PathPrefix') === 'PathPrefix';
    return (
      isOnePrefix || ![...filters, ...backendRefs.flatMap((ref) => ref.filters ?? [])].some(replacesPrefix)
    );
  }, tolerated('ReplacePrefixMatch needs exactly one match, of the type PathPrefix'));

const grpcMethod = fields({ type: matchType, service: text(0, 1024), method: text(0, 1024) })
  .refine(
    ({ service, method }) => service !== undefined || method !== undefined,
    'expected service or method',
  )
  .refine(
    ({ type, service = 'a', method = 'a' }) =>
      type === 'RegularExpression' ||
      (/^\.?[a-z_]\w*(?:\.[a-z_]\w*)*$/i.test(service) && /^[a-z_]\w*$/i.test(method)),
    'expected names such as shop.Cart and Get, or the type RegularExpression',
  );

const grpcFilters = filtersOf([
  'RequestHeaderModifier',
  'ResponseHeaderModifier',
  'RequestMirror',
  'ExtensionRef',
]);
const grpcRule = fields({
  name: dnsName,
  matches: listOf(fields({ method: grpcMethod, headers: valueMatches(text(1, 4096)) }), 64),
  filters: grpcFilters,
  backendRefs: backendRefsWith(grpcFilters),
  sessionPersistence,
});

export const httpRoute = fields({
  ...common,
  hostnames: listOf(hostname, 16),
  rules: rulesOf(httpRule, 16, 1),
});
export const grpcRoute = fields({
  ...common,
  hostnames: listOf(hostname, 16),
  rules: rulesOf(grpcRule, 16, 0),
});

const streamRule = fields(
  { name: dnsName, backendRefs: listOf(fields(weighted, 'name').refine(hasPort, NEEDS_PORT), 16, 1) },
  'backendRefs',
);

/** A TCPRoute or UDPRoute. */
export const portRoute = (version: string) =>
  fields({ ...common, rules: rulesOf(streamRule, version === 'v1alpha2' ? 16 : 1, 1) }, 'rules');

export function tlsRoute(version: string) {
  const isOld = version === 'v1alpha2';
  const hostnames = listOf(hostname, 1024, isOld ? 0 : 1).refine(
    (all) => isOld || !all.some((host) => isIP(host)),
    tolerated('expected names, not addresses'),
  );
  return fields({ ...common, hostnames, rules: rulesOf(streamRule, isOld ? 16 : 1, 1) }, 'rules').refine(
    (spec) => isOld || spec.hostnames,
    tolerated('expected hostnames'),
  );
}
