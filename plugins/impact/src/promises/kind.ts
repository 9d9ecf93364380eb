import { z, type KubeObject, type MergedConfig, type RenderInput } from '@haptic/core/contract';

export const PROMISE_KIND = {
  apiVersion: 'haproxy-haptic.org/v1alpha1',
  kind: 'HAProxyPromise',
  plural: 'haproxypromises',
} as const;

/** The name of the watch in the library `promises`. */
export const WATCH = 'haproxypromises';

export const MOST_REQUESTS = 32;

const service = z
  .string()
  .regex(
    /^([a-z0-9][a-z0-9-]{0,62}\/)?[a-z0-9][a-z0-9-]{0,62}$/,
    'expected the name of a Service, or namespace/name',
  );

const expectation = z
  .strictObject({
    service: service
      .exactOptional()
      .describe('The Service that gets the request: its name, or `namespace/name`.'),
    alternatives: z
      .array(service)
      .max(8)
      .exactOptional()
      .describe('Services that may get the request in place of `service`, such as a canary.'),
    refused: z
      .literal(true)
      .exactOptional()
      .describe('HAProxy answers with 4xx or sends the client to sign in, or the route is closed.'),
    redirect: z
      .string()
      .min(1)
      .max(2000)
      .exactOptional()
      .describe("The header Location of HAProxy's answer."),
    status: z.int().min(200).max(599).exactOptional().describe("The status of HAProxy's own answer."),
  })
  .refine(
    ({ service, refused, redirect, status }) =>
      service ? !(refused ?? redirect ?? status) : Boolean(refused ?? redirect ?? status),
    'expected either `service`, or some of `refused`, `redirect` and `status`',
  )
  .refine(({ service, alternatives }) => service ?? !alternatives, '`alternatives` needs `service`');
export type Expectation = z.output<typeof expectation>;

/** Headers that would change the framing of the request, or its host. */
const OWN_HEADERS = /^(?:host|connection|content-length|transfer-encoding|expect|upgrade)$/i;

const request = z.strictObject({
  url: z
    .string()
    .max(2000)
    .regex(
      /^https?:\/\/[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?(\/[!-~]*)?$/,
      'expected a URL such as https://shop.example/cart',
    )
    .refine((url) => URL.canParse(url) && new URL(url).port !== '0', 'expected a valid host and port')
    .describe('The URL, with its path and query as a client sends them.'),
  method: z
    .string()
    .regex(/^[A-Z]{1,20}$/, 'expected a method such as GET')
    .exactOptional()
    .describe('The method. Default: GET.'),
  headers: z
    .record(
      z
        .string()
        .regex(/^[!#$%&'*+.^_`|~\w-]{1,128}$/, 'expected the name of a header')
        .refine((name) => !OWN_HEADERS.test(name), 'a promise cannot set this header'),
      z
        .string()
        .max(1000)
        .regex(/^[ -~]*$/, 'expected one line of ASCII'),
    )
    .refine((headers) => Object.keys(headers).length <= 16, 'expected at most 16 headers')
    .exactOptional()
    .describe('Further headers. They are no place for credentials.'),
  expect: expectation.describe('The expected answer. All given fields must match.'),
});
export type WrittenRequest = z.output<typeof request>;

export const promiseSpec = z.strictObject({
  requests: z
    .array(request)
    .min(1)
    .max(MOST_REQUESTS)
    .describe('Requests with their answers. Each is protected while it holds.'),
  denyDeletions: z
    .boolean()
    .exactOptional()
    .describe(
      'Denies a deletion in this namespace that would break the promise. Default: it gets a warning.',
    ),
});

export const PROMISES_KEY = 'promises';

export const promisesConfig = z
  .strictObject({
    override: z
      .array(
        z
          .string()
          .regex(/^(\*|[a-z0-9-]+\/(\*|[a-z0-9.-]+))$/, 'expected "namespace/name", "namespace/*" or "*"'),
      )
      .exactOptional()
      .describe('Promises that deny nothing: `namespace/name`, `namespace/*` or `*`.'),
  })
  .optional()
  .describe('What the promises of teams may do.');

export function isOverridden(
  { owned }: MergedConfig,
  { metadata: { namespace, name } }: KubeObject,
): boolean {
  const { override = [] } = (owned[PROMISES_KEY] as z.output<typeof promisesConfig>) ?? {};
  return override.some((one) => one === '*' || one === `${namespace}/*` || one === `${namespace}/${name}`);
}

const NONE: readonly KubeObject[] = [];

/** The objects of a watch, if the cluster has its kind. Their changes still cause no render. */
export function objectsIn({ view }: Pick<RenderInput, 'view'>, name: string): readonly KubeObject[] {
  if (!view.watches.includes(name)) return NONE;
  const watch = view.watch(name);
  return watch.peek?.() ?? watch.list();
}
