import { z } from 'zod';
import { backendProblem } from '../backend.ts';
import { backendFeaturesSchema } from './backend-schema.ts';
import { callOf } from './callee.ts';
import type { Callee, Features } from './model.ts';
import { usersProblem } from './passwords.ts';
import {
  duration,
  flag,
  headerName,
  line,
  list,
  networks,
  page,
  port,
  fieldsCheck,
  regex,
  status,
  text,
  textOf,
  token,
  whole,
  without,
} from './value-schemas.ts';

const headerEdits = list(
  z.discriminatedUnion('kind', [
    z.strictObject({ kind: z.enum(['set', 'add']), name: headerName, value: text }),
    z.strictObject({ kind: z.literal('remove'), name: headerName }),
  ]),
  128,
);
const headerPatterns = list(token.regex(/^[^*]*\*?[^*]*\*?$/, 'expected at most one * before the end'));
const redirect = { status: whole(300, 308), location: text };
const replacement = z.strictObject({ from: line.min(1), to: text });
const byStatus = <T extends z.ZodType>(value: T) => z.record(z.string().regex(/^[2-5]\d\d$/), value);

const backend = z
  .looseObject({
    namespace: z.string(),
    service: z.string(),
    port,
    features: backendFeaturesSchema.optional(),
  })
  .superRefine(without(backendProblem));

const callee = z
  .union([
    z.strictObject({ url: text, host: text.optional() }),
    z.strictObject({ backend, uri: text.optional(), host: text.optional() }),
  ])
  .refine(
    (to) => callOf(to as Callee) !== undefined,
    "expected http(s)://HOST[:PORT]/PATH, where HOST is a name or the request's host",
  );

const rule = z.strictObject({
  when: list(
    z.union([
      z.strictObject({ not: flag, text, equals: line }),
      z.strictObject({ not: flag, text, regex }),
      z.strictObject({ not: flag, source: networks }),
    ]),
    16,
  ),
  action: z.discriminatedUnion('kind', [
    z.strictObject({
      kind: z.literal('respond'),
      status,
      body: textOf(page).optional(),
      headers: headerEdits.optional(),
    }),
    z.strictObject({ kind: z.literal('redirect'), ...redirect }),
    z.strictObject({ kind: z.literal('rewrite'), path: text, last: flag }),
    z.strictObject({
      kind: z.literal('headers'),
      request: headerEdits.optional(),
      response: headerEdits.optional(),
    }),
  ]),
});

const cors = z
  .strictObject({
    originRegexes: list(regex),
    methods: list(token),
    headers: list(token, 128),
    expose: list(token, 128),
    credentials: flag,
    maxAgeSeconds: z.int().min(-1),
    preflight: z.enum(['standard', 'allowed', 'all', 'none']),
    allHeaders: flag,
    withoutOrigin: flag,
  })
  .partial()
  .extend({ origins: list(line.min(1).max(300), 256) });

const rate = z.strictObject({
  requests: whole(1, 10_000_000),
  period: whole(1, 86_400_000),
  burst: whole(0, 10_000_000),
});

const externalAuth = z
  .strictObject({
    protocol: z.literal('grpc'),
    method: token,
    sendHeaders: headerPatterns,
    setHeaders: headerEdits,
    maxBody: z.int().min(0),
    copyHeaders: headerPatterns,
    renameHeaders: list(z.strictObject({ from: token, to: headerName })),
    refusalHeaders: headerPatterns,
    errorStatus: status.min(400),
    signIn: text,
    cookies: z.enum(['success', 'always']),
    exceptPaths: list(line.startsWith('/')),
    cache: z.strictObject({ key: text, durations: byStatus(z.int().min(0)) }),
  })
  .partial()
  .extend({ to: callee });

const rewrite = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('full'), path: text }),
  z.strictObject({ kind: z.literal('prefix'), path: line }),
  z.strictObject({ kind: z.literal('regex'), regex, path: text }),
]);

/** The fields are in the order in which HAProxy applies them. */
export const featuresSchema = z
  .strictObject({
    closed: z.string(),
    plainOnly: flag,
    sourceHeader: token,
    appRoot: text,
    maxBody: z.strictObject({ bytes: z.int().min(0), declaredOnly: flag }),
    cors,
    rules: list(rule, 128),
    redirect: z.strictObject(redirect),
    httpsRedirect: z.strictObject({
      when: z.enum(['always', 'certificate', 'never']),
      status: redirect.status.optional(),
      port: z.union([port, z.literal('request')]).optional(),
      dropSlash: flag,
    }),
    plainBackend: backend,
    fallback: backend,
    limits: z
      .strictObject({ rates: list(rate, 2), concurrent: z.int().min(1), exempt: networks, status })
      .partial(),
    waf: z.enum(['deny', 'detect']),
    wafApplication: token,
    deny: networks,
    allow: networks,
    externalAuth,
    basicAuth: z.strictObject({
      realm: line.max(256),
      users: list(z.strictObject({ name: line.min(1).max(256), hash: line }), 10_000).superRefine(
        without(usersProblem),
      ),
      forward: flag,
    }),
    satisfy: z.enum(['all', 'any']),
    proxyHeaders: flag,
    rewrites: list(rewrite),
    requestHeaders: headerEdits,
    mirrors: list(z.strictObject({ to: callee, share: z.number().min(0).max(1).optional(), body: flag }), 16),
    bufferRequest: flag,
    timeouts: z.strictObject({ server: duration, request: duration, tunnel: duration }).partial(),
    backoff: z.strictObject({
      pause: whole(0, 3_600_000),
      retries: whole(0, 100),
      statuses: list(status.min(400), 200),
      afterTimeout: flag,
    }),
    errorService: z.strictObject({
      backend,
      statuses: list(status, 300),
      ownOnly: z.boolean().optional(),
      headers: headerEdits.optional(),
    }),
    errorPages: byStatus(
      z.strictObject({ status: status.optional(), headers: headerEdits.optional(), body: page }),
    ),
    locationRewrite: replacement,
    cookieDomain: replacement,
    cookiePath: replacement,
    responseHeaders: headerEdits,
    hsts: line.max(256),
    bandwidth: whole(1, 2 ** 31 - 1),
    accessLog: flag,
    capture: z.strictObject({ texts: list(text, 16), length: whole(1, 1024).optional() }),
  } satisfies Record<keyof Features, z.ZodType>)
  .partial();

/** Why features are invalid, or undefined. */
export const featuresProblem: (features: Features) => string | undefined = fieldsCheck(featuresSchema);
