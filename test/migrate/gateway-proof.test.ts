import { expect, test } from 'vitest';
import { forNewestAnd } from '../haproxy/versions.ts';
import { NGINX, plan } from './plan.ts';

function ingress(
  id: string,
  host: string,
  annotations: object,
  { path = '/', year = 2030, tls = true } = {},
): object {
  const [namespace, name] = id.split('/');
  const backend = { service: { name: 'web', port: { number: 80 } } };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: {
      namespace,
      name,
      creationTimestamp: `${year}-01-01T00:00:00Z`,
      annotations: Object.fromEntries(
        Object.entries(annotations).map(([key, value]) => [key.includes('/') ? key : NGINX + key, value]),
      ),
    },
    spec: {
      ingressClassName: 'nginx',
      rules: [
        {
          host,
          http: {
            paths: [{ path, pathType: /\(|admin/.test(path) ? 'ImplementationSpecific' : 'Prefix', backend }],
          },
        },
      ],
      ...(tls && { tls: [{ hosts: [host], secretName: name }] }),
    },
  };
}

const sources = (verb: string) => ({
  [`haproxy-haptic.org/${verb}-countries`]: 'DE, ZW, 10.1.0.0/16',
  [`haproxy-haptic.org/${verb}-list-url`]: 'https://lists.test/a',
  [`haproxy-haptic.org/${verb}-list-config-map`]: 'offices',
});
const LISTED = ['10.1.0.0', 'DE', 'ZW', 'the list at URL 1', 'ConfigMap offices'];

forNewestAnd('3.4', ({ binary: haproxy }) => {
  test('the same requests go through the Ingresses and through the Gateway, and the report has the differences', async () => {
    const { report, objects } = await plan(
      [
        ingress('a/portal', 'portal.test', { 'whitelist-source-range': '10.0.0.0/8' }, { year: 2020 }),
        ingress('a/forgotten', 'portal.test', {}),
        ingress('a/login', 'login.test', {
          'auth-url': 'http://sso.a.svc.cluster.local:4180/oauth2/auth',
          'auth-signin': 'https://sso.test/start?rd=$escaped_request_uri',
          'auth-response-headers': 'X-User',
        }),
        ingress('a/password', 'password.test', { 'auth-type': 'basic', 'auth-secret': 'users' }),
        ingress(
          'a/api',
          'api.test',
          { 'rewrite-target': '/$2', 'enable-cors': 'true' },
          { path: '/api(/|$)(.*)' },
        ),
        ingress('a/sticky', 'sticky.test', {
          affinity: 'cookie',
          'backend-protocol': 'HTTPS',
          'limit-rps': '100',
        }),
        ingress('a/site', 'site.test', {}),
        ingress('a/admin', 'site.test', { 'whitelist-source-range': '10.0.0.0/8' }, { path: '/admin' }),
        ingress('a/only', 'only.test', sources('allow')),
        ingress('a/not', 'not.test', sources('deny')),
        {
          apiVersion: 'v1',
          kind: 'ConfigMap',
          metadata: { namespace: 'a', name: 'offices' },
          data: { all: 'fd00::/8' },
        },
        ingress('a/plain', 'plain.test', {}, { tls: false }),
        // In Gateway API, a request that its host has no rule for goes on to the wildcard of any namespace.
        ingress('a/narrow', 'x.wide.test', {}, { path: '/only', tls: false }),
        ingress('b/wide', '*.wide.test', {}, { tls: false }),
      ],
      { to: 'gateway', requests: true, haproxy },
    );
    const found = report.ingresses.flatMap(({ name, items }) =>
      items
        .filter((item) => ['guard', 'answer', 'headers', 'https'].includes(item.name))
        .map((item) => `${name}: ${item.message}`),
    );
    expect(found.toSorted()).toEqual([
      'api: GET http://api.test/apix: a path without a rule gets 404 and no redirect to https',
      'api: GET https://api.test/apix: the client gets no strict-transport-security',
      'narrow: GET http://x.wide.test/onlyx got 404, and gets 200 from b/web:80 (GET /onlyx)',
      'narrow: in Gateway API: x.wide.test has no certificate, so https is not served',
      'plain: in Gateway API: plain.test has no certificate, so https is not served',
      'wide: in Gateway API: sample.wide.test has no certificate, so https is not served',
    ]);
    // Their installation has no database of countries yet.
    const blocked = report.ingresses.filter(({ verdict }) => verdict === 'blocked');
    expect(blocked.map(({ name }) => name).toSorted()).toEqual(['not', 'only']);
    expect(objects.filter(({ metadata }) => metadata.name.startsWith('forgotten'))).toEqual([]);
    expect(Object.fromEntries(report.requests.map(({ request, answer }) => [request, answer]))).toMatchObject(
      {
        'GET https://portal.test/ (from outside)': '403',
        'GET https://portal.test/ (from 10.0.0.0)': '200 from a/web:80 (GET /)',
        'GET https://login.test/ (not signed in)': expect.stringMatching(/^302 to https:..sso.test/),
        'GET https://login.test/ (signed in)': '200 from a/web:80 (GET /)',
        ...Object.fromEntries(
          LISTED.flatMap((client) => [
            [`GET https://only.test/ (from ${client})`, '200 from a/web:80 (GET /)'],
            [`GET https://not.test/ (from ${client})`, '403'],
          ]),
        ),
        'GET https://only.test/ (from outside)': '403',
        'GET https://not.test/': '200 from a/web:80 (GET /)',
        'GET https://site.test/adminx (from outside)': '403',
        'GET https://password.test/ (not signed in)': '401',
        'GET https://api.test/api/x/?q=1': '200 from a/web:80 (GET /x/?q=1)',
        'GET http://api.test/api': '308 to https://api.test/api',
      },
    );
  }, 120_000);
});
