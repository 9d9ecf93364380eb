import type { Fixtures, ObjectRef } from '@haptic/core/contract';
import type { Features, Redirect, Route, RouteSet } from '@haptic/routing';
import { CertificateAuthority } from '../cluster/certificates.ts';
import type { Rule } from '../routing/case-table.ts';
import { ruleSource, servicesOf } from '../routing/rules.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';

const authority = await CertificateAuthority.create('sites');
const NAMES = ['a.test', '*.b.a.test'];
const secrets = await Promise.all(
  NAMES.map(async (name, index) =>
    tlsSecret('red', `tls-${index}`, await authority.issue({ commonName: name, names: [name] })),
  ),
);
const object: ObjectRef = { apiVersion: 'test/v1', kind: 'Rules', namespace: 'red', name: 'm' };

const REDIRECTS: readonly Redirect[] = [
  { code: 301, scheme: 'https' },
  { code: 302, host: 'moved.test', port: 81, path: { kind: 'full', value: '/new' } },
  { code: 307, path: { kind: 'prefix', value: '/new/' } },
  { code: 308, path: { kind: 'prefix', value: '/' } },
];

const FEATURES: readonly Features[] = [
  { closed: 'its Secret is missing' },
  { appRoot: '/app' },
  { redirect: { status: 303, location: [{ from: 'scheme' }, '://moved.test', { from: 'uri' }] } },
  { httpsRedirect: { when: 'always', port: 'request', dropSlash: true } },
  { httpsRedirect: { when: 'certificate', status: 301 } },
  { httpsRedirect: { when: 'never' } },
  { basicAuth: { realm: 'staff', users: [{ name: 'ann', hash: '{PLAIN}secret' }] } },
  { requestHeaders: [{ kind: 'set', name: 'x-one', value: '1' }] },
];

export type Pick = <T>(items: readonly T[]) => T;

/** Adds to plain rules what else decides an answer: weights, redirects, features, missing endpoints and TLS. */
export function randomSite(
  rules: readonly Rule[],
  pick: Pick,
  upstreamPort: number,
): { readonly set: RouteSet; readonly objects: Fixtures } {
  const plain = ruleSource(rules).routes(undefined as never);
  const owning = (listener: Route['listener']): Route['listener'] => ({
    ...listener,
    ownsConnections: listener.portKey === 'g80',
  });
  const hasFeatures = pick([true, true, false]);
  const variations = (route: Route): readonly Partial<Route>[] => [
    { targets: [...route.targets, ...pick(plain.routes).targets] },
    { targets: [{ weight: 1, to: { kind: 'redirect', redirect: pick(REDIRECTS) } }] },
    { targets: [{ weight: pick([0, 1]), to: { kind: 'status', status: 503 } }] },
    { security: true },
    ...(hasFeatures ? FEATURES.map((features) => ({ features })) : []),
  ];
  const routes = plain.routes.map((route) => ({
    ...route,
    listener: owning(route.listener),
    ...(pick([true, false, false]) && pick(variations(route))),
  }));
  const certificates = NAMES.map((name, index) => ({
    object,
    secret: { namespace: 'red', name: `tls-${index}` },
    index,
    hosts: [{ name, rules: [name] }],
  }));
  const clientCertificates = {
    ca: pick([authority.pair.cert, authority.pair.cert, '']),
    verify: pick(['required', 'optional'] as const),
  };
  const hostTls = pick([[], [{ object, hosts: [pick(['b.a.test', '*.a.test'])], clientCertificates }]]);
  const { services = [], endpointslices = [] } = servicesOf(rules, upstreamPort);
  return {
    set: {
      routes,
      listeners: plain.listeners.map(owning),
      warnings: [],
      certificates: pick([[], certificates]),
      hostTls,
    },
    objects: { services: services.slice(1), endpointslices: endpointslices.slice(3), certificates: secrets },
  };
}
