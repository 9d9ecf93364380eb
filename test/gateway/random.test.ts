import type { KubeObject } from '@haptic/core/contract';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { freePort } from '../haproxy/free-port.ts';
import { origin } from '../haproxy/origin.ts';
import { rawRequest } from '../haproxy/raw-request.ts';
import { startHaproxy } from '../haproxy/start-haproxy.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { outcomeOf, writeFiles } from '../support/proxy.ts';
import { expected, type Request, type Rule, type World } from './matcher.ts';
import { backend, gateway, GROUP, object } from '../support/gateway-objects.ts';
import { isSoak } from '../support/soak.ts';
import { gatewayHarness } from './harness.ts';

const WORLDS = isSoak ? 300 : 24;
const SERVICES = ['s0', 's1', 's2', 's3', 's4'];
const HOSTS = ['*.test', '*.a.test', 'a.test', 'x.a.test', 'b.test'];
const PATHS = ['/', '/', '/p', '/p/q'];

const of = fc.constantFrom;
const some = <T>(item: fc.Arbitrary<T>, minLength: number, maxLength: number) =>
  fc.array(item, { minLength, maxLength });
const rarely = of(false, false, false, true);
const namespace = of('a', 'b');
const listeners = fc.uniqueArray(
  fc.record({ host: of('', ...HOSTS), from: of('All', 'All', 'Same', 'Selector') }),
  { minLength: 2, maxLength: 4, selector: ({ host }) => host },
);
const rules = some(
  fc.record({
    path: of(...PATHS),
    exact: rarely,
    post: rarely,
    header: rarely,
    query: rarely,
    namespace,
    service: of(...SERVICES, 'gone'),
  }),
  1,
  3,
);
const parents = some(fc.record({ gateway: of(0, 1), listener: of(null, null, null, 0, 1, 3) }), 1, 3);
const worlds: fc.Arbitrary<World> = fc.record({
  gateways: some(listeners, 2, 2),
  routes: some(fc.record({ namespace, parents, hosts: some(of(...HOSTS), 0, 2), rules }), 6, 12),
  grants: some(
    fc.record({
      namespace,
      from: namespace,
      kind: of('HTTPRoute', 'HTTPRoute', 'GRPCRoute'),
      service: of(null, null, ...SERVICES),
    }),
    0,
    8,
  ),
});
const requests: fc.Arbitrary<Request> = fc.record({
  gateway: of(0, 1),
  host: of('a.test', 'x.a.test', 'y.a.test', 'z.x.a.test', 'b.test', 'c.test', 'other'),
  path: of(...PATHS, '/pq', '/p/', '/p/q/r'),
  post: fc.boolean(),
  header: fc.boolean(),
  query: fc.boolean(),
});

function ruleOf({ path, exact, post, header, query, namespace, service }: Rule): object {
  const pair = [{ name: 'k', value: 'v' }];
  const conditions = {
    ...(post && { method: 'POST' }),
    ...(header && { headers: pair }),
    ...(query && { queryParams: pair }),
  };
  return {
    matches: [{ path: { type: exact ? 'Exact' : 'PathPrefix', value: path }, ...conditions }],
    backendRefs: [{ namespace, name: service, port: 80 }],
  };
}

function objectsOf({ gateways, routes, grants }: World, ports: readonly number[]): readonly KubeObject[] {
  const selector = { matchLabels: { 'kubernetes.io/metadata.name': 'b' } };
  return [
    ...gateways.map((all, index) =>
      gateway(
        `a/g${index}`,
        all.map(({ host, from }) => ({
          port: ports[index],
          hostname: host,
          allowedRoutes: { namespaces: { from, selector } },
        })),
      ),
    ),
    ...routes.map(({ namespace, parents, hosts, rules }, index) => {
      const parentRefs = parents.map(({ gateway, listener }) => ({
        namespace: 'a',
        name: `g${gateway}`,
        ...(listener !== null && { sectionName: `l${listener}` }),
      }));
      return object(
        'HTTPRoute',
        `${namespace}/r${99 - index}`,
        { parentRefs, hostnames: hosts, rules: rules.map(ruleOf) },
        index,
      );
    }),
    ...grants.map(({ namespace, from, kind, service }, index) =>
      object('ReferenceGrant', `${namespace}/g${index}`, {
        from: [{ group: GROUP, kind, namespace: from }],
        to: [{ group: '', kind: 'Service', ...(service && { name: service }) }],
      }),
    ),
  ];
}

function bytesOf({ host, path, post, header, query }: Request): string {
  return `${post ? 'POST' : 'GET'} ${path}${query ? '?k=v' : ''} HTTP/1.1\r\nHost: ${host}\r\n${header ? 'K: v\r\n' : ''}Connection: close\r\n\r\n`;
}

forEachVersion(({ binary, minor }) => {
  test('HAProxy answers as an independent matcher does, whatever was rendered before', async () => {
    const [dir, server, ports] = [await tempDir(), await origin('all'), [await freePort(), await freePort()]];
    const services = ['a', 'b'].flatMap((home) =>
      SERVICES.flatMap((name) => backend(name, server.port, home)),
    );
    const settings = {
      listeners: { i80: { bind: `127.0.0.1:${await freePort()}` } },
      gateway: { addresses: ['127.0.0.1'] },
    };
    const templateSnippets = {
      'profile-name': { template: 'http-after-response set-header x-backend %[be_name]\n' },
    };
    const load = await gatewayHarness({ settings, templateSnippets }, { haproxyVersion: `${minor}.0`, dir });
    const render = (world: World) => load([...services, ...objectsOf(world, ports)]).render();
    const outcomes = new Set<string>();
    const agrees = fc.asyncProperty(
      worlds,
      worlds,
      of('gateways', 'grants', 'routes'),
      some(requests, 60, 60),
      async (world, other, changed, all) => {
        await render({ ...world, [changed]: other[changed] });
        await writeFiles(dir, await render(world));
        const haproxy = await startHaproxy({ binary, dir, mode: 'plain', ports });
        try {
          for (const request of all) {
            const outcome = outcomeOf(await rawRequest(ports[request.gateway]!, bytesOf(request)));
            expect({ request, outcome }).toEqual({ request, outcome: expected(world, request) });
            outcomes.add(outcome);
          }
        } finally {
          await haproxy.stop();
        }
      },
    );
    await fc.assert(agrees, { numRuns: WORLDS, endOnFailure: true });
    expect(outcomes.size).toBeGreaterThan(9);
  });
}, versionsOfOwnLogic);
