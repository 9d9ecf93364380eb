import { Refused, z } from '@haptic/core/contract';

/** The annotation prefix of each ingress controller. Test cases omit it. */
export const PREFIXES = {
  'ingress-nginx': 'nginx.ingress.kubernetes.io/',
  'haproxy-ingress': 'haproxy-ingress.github.io/',
  haproxytech: 'haproxy.org/',
  haptic: 'haproxy-haptic.org/',
} as const;
export type CaseController = keyof typeof PREFIXES;

const texts = z.record(z.string(), z.string());
const numbers = z.record(z.string(), z.number());

// Unknown keys are refused, because a misspelt expectation would always pass.
const expectation = z.strictObject({
  status: z.int().optional(),
  to: z.string().optional(),
  path: z.string().optional(),
  body: z.string().optional(),
  headers: texts.optional(),
  without: z.array(z.string()).optional(),
  pod: texts.optional(),
  podWithout: z.array(z.string()).optional(),
  statuses: numbers.optional(),
  share: numbers.optional(),
  copy: z.strictObject({ to: z.string(), path: z.string(), host: z.string().optional() }).optional(),
  event: z.string().optional(),
});
export type Expectation = z.output<typeof expectation>;

const request = z.strictObject({
  r: z.string().regex(/^[A-Z]+ \/\S*$/, 'expected a method and a path, such as "GET /"'),
  host: z.string().optional(),
  headers: texts.optional(),
  from: z.ipv4().startsWith('127.', 'expected a loopback address').optional(),
  tls: z.boolean().optional(),
  http: z.coerce.string().optional(),
  body: z.int().min(0).max(100_000_000).optional(),
  chunked: z.boolean().optional(),
  cert: z.string().optional(),
  times: z.int().min(1).max(10_000).optional(),
  parallel: z.boolean().optional(),
  expect: expectation.refine((fields) => Object.keys(fields).length > 0, 'expects nothing'),
  ours: z.union([z.string(), expectation]).optional(),
  note: z.string().optional(),
});
export type CaseRequest = z.output<typeof request>;

const ingress = z.strictObject({
  host: z.string(),
  paths: z.array(z.tuple([z.string(), z.string(), z.string()])),
  annotations: texts.default({}),
  tls: z.boolean().optional(),
});
export type CaseIngress = z.output<typeof ingress>;

const oneCase = z.object({
  id: z.string().min(1),
  feature: z.string().default(''),
  controller: z.enum(Object.keys(PREFIXES) as CaseController[]),
  objects: z.array(ingress).min(1),
  /** Further Kubernetes objects, written in full. */
  extra: z.array(z.record(z.string(), z.json())).default([]),
  settings: z.record(z.string(), z.json()).default({}),
  requests: z.array(request).min(1),
});
export type Case = z.output<typeof oneCase>;

/** Trusts loopback clients as proxies if an annotation takes the client IP from a header, which only trusted proxies may set. */
function behindProxy(one: Case): Case {
  const names = one.objects.flatMap(({ annotations }) => Object.keys(annotations));
  const hasHeader = names.some((name) => /(?:source|src-ip)-header$/.test(name));
  return hasHeader ? { ...one, settings: { trustedProxies: ['127.0.0.0/8'], ...one.settings } } : one;
}

/** @throws Refused with every mistake in the table. */
export function parseCases(name: string, table: unknown): readonly Case[] {
  const parsed = z.object({ cases: z.array(oneCase).min(1) }).safeParse(table);
  if (parsed.success) return parsed.data.cases.map(behindProxy);
  throw new Refused(
    parsed.error.issues.map(({ path, message }) => ({ where: `${name}: ${path.join('.')}`, message })),
  );
}

/** The built-in cases: requests, and the answers expected of the other controllers. */
export async function shippedCases(): Promise<readonly Case[]> {
  const table = await import('./annotation-cases.json', { with: { type: 'json' } });
  return parseCases('annotation-cases.json', table.default);
}
