import {
  didYouMean,
  duration,
  goFormProblem,
  type KubeObject,
  type ObjectInterest,
} from '@haptic/core/contract';
import {
  isFromPlugin,
  registeredFeatures,
  type BackendFeatures,
  type BasicAuth,
  type Features,
} from '@haptic/routing';
import { z } from 'zod';
import { Fault, isFault, namespaceOf, specReader, type Reference } from '../api/common.ts';
import { dataOf } from '../reading/certificates.ts';
import { find, type Lookups } from '../reading/lookups.ts';

const POLICY_GROUP = 'haproxy-haptic.org';
export const POLICY_KIND = {
  apiVersion: `${POLICY_GROUP}/v1alpha1`,
  kind: 'HAProxyRoutePolicy',
  plural: 'haproxyroutepolicies',
};

const optional = <T extends z.ZodType>(schema: T, description: string) =>
  schema.exactOptional().describe(description);
const networks = z.array(z.string()).min(1).max(1000);
const count = z.int().min(1);

const rate = z.strictObject({
  requests: count.describe('Requests in each period.'),
  period: duration.prefault('1s').describe('Such as `1s` or `1m`.'),
  burst: z.int().min(0).default(0).describe('Further requests that may arrive at once.'),
});

const limits = z.strictObject({
  rates: optional(z.array(rate).min(1).max(2), 'All must hold.'),
  concurrent: optional(count, 'Requests in progress.'),
  exempt: optional(networks, 'Clients without limits.'),
  status: optional(z.int().min(400).max(599), 'The answer beyond a limit. Default: 429.'),
});

const basicAuth = z.strictObject({
  secretName: z
    .string()
    .min(1)
    .describe('A Secret of this namespace with lines of htpasswd in the key `auth`.'),
  realm: z.string().default('Restricted').describe('The name of the protected area.'),
});

const backend = z.strictObject({
  balance: optional(z.enum(['roundrobin', 'leastconn', 'random', 'first']), 'How a server is chosen.'),
  maxConnections: optional(count, 'For each server in each HAProxy pod. Further requests wait.'),
  proxyProtocol: optional(z.enum(['v1', 'v2']), 'Sends the PROXY protocol.'),
  compress: optional(z.array(z.string()).min(1), 'Content types of responses to compress with gzip.'),
});

/** The spec of a HAProxyRoutePolicy: features that Gateway API has no field for, named as in `Features`. */
export const routePolicySpec = z.strictObject({
  allow: optional(networks, 'Addresses and CIDRs. All other clients get 403.'),
  deny: optional(networks, 'Addresses and CIDRs of clients that get 403.'),
  basicAuth: optional(basicAuth, 'Asks for a password.'),
  satisfy: optional(
    z.enum(['all', 'any']),
    '`any`: one of `allow`, `basicAuth` and an ExternalAuth filter is enough.',
  ),
  limits: optional(limits, 'Counted in each HAProxy pod, by route and client address.'),
  maxBody: optional(
    z.strictObject({ bytes: count.describe('Larger bodies get 413.') }),
    'Limits the bodies of requests.',
  ),
  bandwidth: optional(count, 'Bytes per second of each response.'),
  hsts: optional(z.string(), 'The header Strict-Transport-Security over TLS.'),
  ambiguousPaths: optional(
    z.enum(['compare', 'refuse', 'allow']),
    'Which paths with %2F, ";" or a backslash get 400.',
  ),
  accessLog: optional(z.boolean(), 'False keeps the requests out of the access log.'),
  extensions: optional(
    z.record(z.string(), z.unknown()),
    'Features that plugins add, by name. An unknown name closes the routes.',
  ),
  backend: optional(backend, 'How HAProxy uses the servers.'),
});

/** Fields of the Go project's kind of the same name. One that this schema takes over is no longer a sign of it. */
const GO_FIELDS = ['authentication', 'upstreamAuthorization', 'rateLimit', 'waf', 'cache'].filter(
  (field) => !Object.hasOwn(routePolicySpec.shape, field),
);

export const checkedPolicySpec = z
  .unknown()
  .superRefine((spec, context) => {
    const message = goFormProblem(spec, GO_FIELDS);
    if (message !== undefined) context.addIssue({ code: 'custom', message });
  })
  .pipe(routePolicySpec);
const readPolicy = specReader(checkedPolicySpec);

export const policyInterest: ObjectInterest = {
  apiVersion: POLICY_KIND.apiVersion,
  resources: POLICY_KIND.plural,
  secrets(object) {
    const spec = readPolicy(object);
    return isFault(spec) || !spec.basicAuth
      ? []
      : [{ namespace: namespaceOf(object), name: spec.basicAuth.secretName }];
  },
};

/** Resolves the ExtensionRef of a route. */
export function routePolicyOf(
  route: KubeObject,
  { group, kind, name }: Reference,
  lookups: Lookups,
): { readonly features: Features; readonly backend: BackendFeatures } | Fault {
  if (group !== POLICY_GROUP || kind !== POLICY_KIND.kind) {
    return new Fault(
      'InvalidKind',
      `${kind} ${name}: expected a ${POLICY_KIND.kind} of the group ${POLICY_GROUP}`,
    );
  }
  const object = find(lookups, POLICY_KIND.plural, namespaceOf(route), name);
  if (object === undefined) return new Fault('PolicyNotFound', `there is no ${kind} ${name}`);
  const invalid = (problem: string): Fault => new Fault('InvalidPolicy', `${kind} ${name}: ${problem}`);
  const spec = readPolicy(object);
  if (isFault(spec)) return invalid(spec.message);
  const { basicAuth, backend = {}, extensions = {}, ...own } = spec;
  // Not the shipped features: their values can name the Services of all namespaces.
  const unknown = Object.keys(extensions).find((feature) => !isFromPlugin(feature));
  if (unknown !== undefined)
    return invalid(`extensions: no plugin adds the feature "${unknown}"${nearestExtension(unknown)}`);
  const features = { ...own, ...extensions };
  if (basicAuth === undefined) return { features, backend };
  const secret = find(lookups, 'gatewaySecrets', namespaceOf(route), basicAuth.secretName);
  const users = secret === undefined ? [] : usersOf(secret);
  if (users.length === 0)
    return invalid(`there is no Secret ${basicAuth.secretName} with users in the key "auth"`);
  return { features: { ...features, basicAuth: { realm: basicAuth.realm, users } }, backend };
}

function nearestExtension(name: string): string {
  return didYouMean(
    name,
    registeredFeatures()
      .all.map((feature) => feature.name)
      .filter(isFromPlugin),
  );
}

function usersOf(secret: KubeObject): BasicAuth['users'] {
  return Array.from(
    dataOf(secret, 'auth').matchAll(/^([^#:\r\n][^:\r\n]*):([^:\r\n]+)/gm),
    ([, name = '', hash = '']) => ({ name, hash }),
  );
}
