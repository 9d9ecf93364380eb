import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { KubeObject } from '@haptic/core/contract';
import { collectionPath, isApiError } from '@haptic/kube';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { violationsOf } from '../../plugins/gateway/src/api/definitions/index.ts';
import { pluralOf } from '../../plugins/source-file/src/objects/kinds.ts';
import { conformanceSuite } from '../../tools/conformance/index.ts';
import { withOwnClusters } from '../cluster/index.ts';
import { until } from '../haproxy/until.ts';
import { gateway, GROUP, object, route, to } from '../support/gateway-objects.ts';

const web = { name: 'web', port: 80 };
const rule = (fields: object, kind = 'HTTPRoute') => route('app', [fields], {}, kind);
const filters = (...all: readonly object[]) => rule({ filters: all });
const path = (value: string, type = 'PathPrefix') => ({ path: { type, value } });
const prefix = { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } };
const redirect = { type: 'RequestRedirect', requestRedirect: {} };
const rewrite = { type: 'URLRewrite', urlRewrite: prefix };
const mirror = (more: object) => ({ type: 'RequestMirror', requestMirror: { backendRef: web, ...more } });
const auth = (more: object) => ({
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', backendRef: web, ...more },
});
const cors = (fields: object) => filters({ type: 'CORS', cors: fields });
const parents = (...parentRefs: readonly object[]) => route('app', [to('web')], { parentRefs });
const listeners = (...all: readonly object[]) => gateway('main', all);
const tls = { certificateRefs: [{ name: 'a' }] };
const policy = (validation: object, target: object = { group: '', kind: 'Service' }) =>
  object('BackendTLSPolicy', 'a', {
    targetRefs: [{ name: 'web', ...target }],
    validation: { hostname: 'a.test', wellKnownCACertificates: 'System', ...validation },
  });

/** Objects on both sides of the rules that span several fields, and of the patterns. */
const OBJECTS: readonly KubeObject[] = [
  ...['/', '/a%20b', '/a.b/..c', 'a', '/a//b', '/a/./b', '/a/..', '/a%2Fb', '/a#', '/a b'].map((value) =>
    rule({ matches: [path(value)] }),
  ),
  rule({ matches: [path('a//.*', 'RegularExpression')] }),
  ...['a b', '', ' a', 'a  b', 'ä'].map((value) => rule({ matches: [{ headers: [{ name: 'a', value }] }] })),
  ...[['a', 'A'], ['a', 'a'], ['a:']].map((names) =>
    rule({ matches: [{ headers: names.map((name) => ({ name, value: '1' })) }] }),
  ),
  ...['*.a.test', 'A.test', 'a.*.test', 'a_b.test', 'a.test.'].map((host) =>
    route('app', [to('web')], { hostnames: [host] }),
  ),
  ...[
    ['2s', '1s'],
    ['0s', '1h'],
    ['1s', '2s'],
    ['1d', '1s'],
  ].map(([request, backendRequest]) => rule({ timeouts: { request, backendRequest } })),
  rule({ ...to('web'), filter: [] }),
  rule({ backendRefs: [{ name: 'web' }] }),
  rule({ backendRefs: [{ name: 'web', group: 'a.test', kind: 'Bucket' }] }),
  rule({ ...to('web'), filters: [redirect] }),
  rule({ backendRefs: [{ ...web, filters: [redirect] }] }),
  rule({ filters: [rewrite], matches: [path('/a'), path('/b')] }),
  rule({ filters: [rewrite], matches: [path('/a', 'Exact')] }),
  route('app', [{ name: 'a' }, { name: 'a' }]),
  filters(rewrite),
  filters(redirect, redirect),
  filters(redirect, rewrite),
  filters({ type: 'CORS' }),
  filters({ ...redirect, cors: {} }),
  filters({ type: 'URLRewrite', urlRewrite: { path: { type: 'ReplaceFullPath', replacePrefixMatch: '/' } } }),
  filters(mirror({}), mirror({ percent: 1 })),
  filters(mirror({ percent: 1, fraction: { numerator: 1 } })),
  filters(mirror({ fraction: { numerator: 101 } })),
  ...[{ http: {} }, {}, { grpc: {} }, { http: { path: '/a b' } }].map((more) => filters(auth(more))),
  ...[['*'], ['https://*.a.test:8'], ['*', 'http://a'], ['a.test'], ['http://a/']].map((allowOrigins) =>
    cors({ allowOrigins }),
  ),
  ...[
    { cookie: {} },
    { cookie: { lifetimeType: 'Permanent' } },
    { type: 'Header' },
    { header: { name: 'a' } },
  ].map((sessionPersistence) => rule({ sessionPersistence })),
  ...[
    { service: 'a.B', method: 'Get' },
    {},
    { service: 'a/b' },
    { method: 'G.*' },
    { type: 'RegularExpression', method: 'G.*' },
  ].map((method) => rule({ matches: [{ method }] }, 'GRPCRoute')),
  rule({ filters: [redirect] }, 'GRPCRoute'),
  rule({ matches: [path('/')] }, 'GRPCRoute'),
  parents({ name: 'a', sectionName: 'a' }, { name: 'a', sectionName: 'b' }),
  parents({ name: 'a' }, { name: 'a' }),
  parents({ name: 'a' }, { name: 'a', port: 80 }),
  listeners({}, { hostname: 'a.test' }, { protocol: 'HTTPS', port: 443, tls }),
  listeners({}, {}),
  listeners({ name: 'a' }, { name: 'a', port: 81 }),
  listeners({ tls }),
  listeners({ protocol: 'TCP', hostname: 'a.test' }),
  listeners({ protocol: 'TLS' }),
  listeners({ protocol: 'HTTPS', tls: {} }),
  listeners({ protocol: 'HTTPS', tls: { mode: 'Passthrough' } }),
  ...['::1', 'a.test'].map((value) => gateway('main', [{}], { addresses: [{ value }] })),
  policy({}),
  policy({}, {}),
  policy({ caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'a' }] }),
  ...[{ uri: 'spiffe://a' }, { uri: 'a' }, { hostname: 'a.test' }].map((name) =>
    policy({ subjectAltNames: [{ type: 'URI', ...name }] }),
  ),
];

withOwnClusters((start) => {
  test('a folder objects to exactly those objects of Gateway API that an API server refuses', async () => {
    const { api } = (await start({ controllers: false })).access;
    const { definitions } = await conformanceSuite();
    const pathOf = ({ apiVersion, kind }: KubeObject) =>
      collectionPath({ apiVersion, kind, resource: pluralOf(kind), namespaced: true }, 'default');
    for (const [kind, [first]] of Map.groupBy(OBJECTS, (one) => one.kind)) {
      const body = parse(
        await readFile(join(definitions, `${GROUP}_${pluralOf(kind)}.yaml`), 'utf8'),
      ) as object;
      await api.json({
        method: 'POST',
        path: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
        body,
      });
      await until(() => api.json({ path: pathOf(first!) }));
    }
    const query = { dryRun: 'All', fieldValidation: 'Strict' };
    const verdicts = await Promise.all(
      OBJECTS.map((body) =>
        api.json({ method: 'POST', path: pathOf(body), query, body }).then(
          () => true,
          (error: unknown) =>
            isApiError(error, 422) || isApiError(error, 400) ? false : Promise.reject(error),
        ),
      ),
    );
    expect(new Set(verdicts).size).toBe(2);
    expect(OBJECTS.filter((one, index) => (violationsOf(one).length === 0) !== verdicts[index])).toEqual([]);
  });
});
