import { z } from 'zod';
import { GROUP, hostname, list, port, reference, specReader } from './common.ts';

/** The watch of each kind of route. */
export const ROUTE_WATCHES = {
  HTTPRoute: 'httproutes',
  GRPCRoute: 'grpcroutes',
  TLSRoute: 'tlsroutes',
  TCPRoute: 'tcproutes',
  UDPRoute: 'udproutes',
} as const;

const UNITS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

/** Reads a duration such as `1m30s`. Gateway API allows units in any order, and more than once. */
export function milliseconds(text: string): number {
  return text
    .matchAll(/(\d+)(\D+)/g)
    .reduce((sum, [, count, unit]) => sum + Number(count) * UNITS[unit!]!, 0);
}

const duration = z
  .string()
  .regex(/^(?:\d{1,5}(?:h|ms|m|s)){1,4}$/, 'expected a duration such as "1m30s"')
  .transform(milliseconds);

const texts = list(z.string());
const header = z.object({ name: z.string(), value: z.string() });
const headerChanges = z.object({ set: list(header), add: list(header), remove: texts });

const pathChange = z
  .object({
    type: z.enum(['ReplaceFullPath', 'ReplacePrefixMatch']),
    replaceFullPath: z.string().default(''),
    replacePrefixMatch: z.string().default(''),
  })
  .transform(({ type, replaceFullPath, replacePrefixMatch }) =>
    type === 'ReplaceFullPath'
      ? { kind: 'full' as const, value: replaceFullPath || '/' }
      : { kind: 'prefix' as const, value: replacePrefixMatch || '/' },
  );

const serviceRef = reference('Service').extend({ port: port.optional() });
export type ServiceRef = z.output<typeof serviceRef>;

const filterFields = z.object({
  requestHeaderModifier: headerChanges,
  responseHeaderModifier: headerChanges,
  requestRedirect: z.object({
    scheme: z.enum(['http', 'https']).optional(),
    hostname: z.string().optional(),
    port: port.optional(),
    path: pathChange.optional(),
    statusCode: z.literal([301, 302, 303, 307, 308]).default(302),
  }),
  urlRewrite: z.object({ hostname: z.string().optional(), path: pathChange.optional() }),
  requestMirror: z.object({
    backendRef: serviceRef,
    percent: z.int().min(0).max(100).default(100),
    fraction: z.object({ numerator: z.int().min(0), denominator: z.int().min(1).default(100) }).optional(),
  }),
  cors: z.object({
    allowOrigins: texts,
    allowMethods: texts,
    allowHeaders: texts,
    exposeHeaders: texts,
    allowCredentials: z.boolean().default(false),
    maxAge: z.int().default(5),
  }),
  externalAuth: z.object({
    protocol: z.string(),
    backendRef: serviceRef,
    http: z
      .object({ path: z.string().default(''), allowedHeaders: texts, allowedResponseHeaders: texts })
      .prefault({}),
    grpc: z.object({ allowedHeaders: texts }).prefault({}),
    forwardBody: z.object({ maxSize: z.int().default(0) }).prefault({}),
  }),
  extensionRef: reference('').omit({ namespace: true }),
});
export type FilterFields = z.output<typeof filterFields>;

const filter = filterFields.partial().extend({ type: z.string() });
export type Filter = z.output<typeof filter>;

const matchType = z.enum(['Exact', 'RegularExpression']).default('Exact');
const valueMatches = list(header.extend({ type: matchType }));

const match = z.object({
  path: z
    .object({
      type: z.enum(['Exact', 'PathPrefix', 'RegularExpression']).default('PathPrefix'),
      value: z.string().default('/'),
    })
    .prefault({}),
  headers: valueMatches,
  queryParams: valueMatches,
  /** An HTTP method, or a gRPC service and method. */
  method: z
    .union([
      z.string(),
      z.object({ type: matchType, service: z.string().default(''), method: z.string().default('') }),
    ])
    .optional(),
});
export type Match = z.output<typeof match>;

const maybe = z.string().optional();

/** The definitions up to v1.6 have `sessionName`, `cookieConfig` and `idleTimeout`. */
const sessionPersistence = z
  .object({
    type: z.string().default('Cookie'),
    absoluteTimeout: duration.optional(),
    idleTimeout: duration.optional(),
    sessionName: maybe,
    header: z.object({ name: z.string() }).optional(),
    cookie: z.object({ name: maybe, path: z.string().default('/'), lifetimeType: maybe }).prefault({}),
    cookieConfig: z.object({ lifetimeType: maybe }).prefault({}),
  })
  .transform(({ type, absoluteTimeout, idleTimeout, sessionName, header, cookie, cookieConfig }) => ({
    type,
    absoluteTimeout,
    idleTimeout,
    name: (type === 'Header' ? header : cookie)?.name ?? (sessionName || undefined),
    path: cookie.path,
    isPermanent: (cookie.lifetimeType ?? cookieConfig.lifetimeType) === 'Permanent',
  }));

const rule = z.object({
  name: maybe,
  matches: list(match).transform((matches) => (matches.length > 0 ? matches : [match.parse({})])),
  filters: list(filter),
  backendRefs: list(
    serviceRef.extend({ weight: z.int().min(0).max(1_000_000).default(1), filters: list(filter) }),
  ),
  timeouts: z.object({ request: duration.optional(), backendRequest: duration.optional() }).optional(),
  retry: z
    .object({ attempts: z.int().min(0).default(1), codes: list(z.int()), backoff: duration.optional() })
    .optional(),
  sessionPersistence: sessionPersistence.optional(),
});
export type RuleSpec = z.output<typeof rule>;

const parentRef = reference('Gateway', GROUP).extend({
  sectionName: z.string().optional(),
  port: port.optional(),
});
export type ParentRef = z.output<typeof parentRef>;

const parents = z.object({ parentRefs: list(parentRef) });

/** One schema for all route kinds, each of which uses a subset of the fields. */
export const routeSpec = parents.extend({ hostnames: list(hostname), rules: list(rule) });
export type RouteSpec = z.output<typeof routeSpec>;

export const readRoute = specReader(routeSpec);
/** Parses only `parentRefs`, so it also works for routes with invalid rules. */
export const readParents = specReader(parents);
