import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeObject } from '@haptic/core/contract';
import { afterAll, expect, test } from 'vitest';
import { conformanceSuite } from '../../tools/conformance/index.ts';
import { helm } from '../chart/helm.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { promise } from '../impact/promise-site.ts';
import { gateway, GROUP, object, route, to } from '../support/gateway-objects.ts';
import { asYaml, ingress, service } from '../support/objects.ts';
import { get } from './answer.ts';
import { onNodes } from './node-cluster.ts';
import { Release } from './release.ts';
import { webApplication } from './web.ts';

const POLL = { timeout: 120_000, interval: 500 };
const VALUES = { impact: { denyAbovePercent: 20 }, libraries: { gateway: true } };
const host = 'shop.test';
/** 12 % for the cart. */
const TRAFFIC = [
  ...Array<string>(3).fill('/cart/4711?token=qu3ry'),
  ...Array<string>(22).fill('/news/today'),
];
const CART = String.raw`impact: 1[123] % of the requests to shop\.test in the last [\w ]+ \(GET /cart/…\) would get 404`;
const PROMISE = 'HAProxyPromise shop/news';

const site = (name: string, paths: readonly string[], namespace = 'shop') =>
  ingress(name, { namespace, host, paths: Object.fromEntries(paths.map((path) => [path, 'web'])) });
const news = promise('shop/news', { 'http://shop.test/news/today': { service: 'web' } });

/** One installation: each test finds it as the test before has left it. */
onNodes('what a change will break, in an installation by Helm', (cluster) => {
  let release: Release;
  let address = '';
  /** The warnings or the denial that kubectl prints. */
  const said = (args: readonly string[], ...objects: readonly object[]): Promise<string> =>
    cluster()
      .kubectl(['--namespace=shop', '--warnings-as-errors', ...args], asYaml(objects))
      .then(
        () => '',
        ({ stderr }: { readonly stderr: string }) => stderr.replace(/\nerror: \d+ warnings? received$/, ''),
      );
  const apply = (...objects: readonly object[]) =>
    cluster().kubectl(['apply', '--namespace=shop', '-f', '-'], asYaml(objects));
  const tried = (one: KubeObject) =>
    said(['apply', `--namespace=${one.metadata.namespace}`, '--dry-run=server', '-f', '-'], one);
  const status = async (path: string, name = host) => (await get(address, name, path)).status;
  const holds = () =>
    cluster().kubectl(['get', '-n=shop', 'hpromise/news', '-o=jsonpath={.status.conditions[0].message}']);
  const webhooks = () =>
    cluster().kubectl(['get', 'validatingwebhookconfiguration/haptic-impact', '-o=jsonpath={.webhooks}']);
  /** Slowly enough that the pods sample all requests. */
  const send = async (name: string, rounds: number, at = address): Promise<void> => {
    for (const path of Array.from({ length: rounds }, () => TRAFFIC).flat()) {
      expect((await get(at, name, path)).status).toBe(200);
      await sleep(50);
    }
  };

  afterAll(async () => {
    await release.helm('uninstall', undefined, ['--ignore-not-found']);
    await cluster().kubectl(['delete', 'namespace', 'shop', 'blog', '--ignore-not-found']);
    await release.deleteNamespace();
  }, 600_000);

  test('is installed, and serves requests', async () => {
    release = new Release(cluster(), 'impact');
    await cluster().kubectl(['apply', '--server-side', '--filename', (await conformanceSuite()).definitions]);
    await cluster().kubectl(['wait', '--for=condition=Established', 'crd', '--all']);
    for (const name of ['shop', 'blog']) await cluster().kubectl(['create', 'namespace', name]);
    await apply(...(await webApplication()), site('shop', ['/news', '/cart', '/unused']));
    await apply(ingress('probe', { service: 'web' }));
    await cluster().kubectl(['apply', '--namespace=blog', '-f', '-'], asYaml([service('web')]));
    await release.helm('install', VALUES, ['--create-namespace']);
    await release.rolledOut('deployment/haptic-haproxy');
    await release.rolledOut('deployment/haptic-controller');
    address = await release.address();
    const probe = ingress('probe', { namespace: 'shop', paths: { '/other': 'web' } });
    await expect
      .poll(async () => `${await status('/', 'probe.test')} ${await tried(probe)}`, POLL)
      .toMatch(/^200 Warning: impact/);
    await send(host, 12);
  });

  test('a change that drops a used path warns with its share', async () => {
    expect(await tried(site('shop', ['/news', '/cart']))).toBe('');
    expect(await tried(site('shop', ['/news']))).toMatch(new RegExp(`^Warning: ${CART}$`));
  });

  test("another namespace's longer path is denied in a promise's name", async () => {
    await apply(news);
    await expect.poll(holds, POLL).toBe('1 of 1 requests hold');
    const answer = await tried(site('blog', ['/news/today'], 'blog'));
    expect(answer).toMatch(new RegExp(`denied the request: .*promise: the change breaks ${PROMISE}`, 's'));
    expect(await tried(site('blog', ['/blog'], 'blog'))).toBe('');
  });

  const snippets = (template: string | null) => ({
    templateSnippets: { 'frontend-before-own': template === null ? null : { template } },
  });
  const override = snippets('http-request deny if { path_beg /news }\n');
  const breach = `the configuration breaks ${PROMISE}: GET http://shop.test/news/today: expected Service web, found status 403`;

  test("an operator's override is refused in a promise's name", async () => {
    const patch = (spec: object) =>
      release.kubectl('patch', 'htplcfg/haptic', '--type=merge', '--patch', JSON.stringify({ spec }));
    const conditions = () => release.kubectl('get', 'htplcfg/haptic', '-o=jsonpath={.status.conditions}');
    await patch(override);
    await expect.poll(conditions, POLL).toContain(breach);
    expect(await status('/news/again', 'probe.test')).toBe(200);
    await patch(snippets(null));
    await expect.poll(conditions, POLL).not.toContain(breach);
  });

  test('the same release fails in preflight', async () => {
    await expect(release.helm('upgrade', { ...VALUES, config: override })).rejects.toThrow(/pre-upgrade/);
    expect(await release.kubectl('logs', 'job/haptic-preflight')).toContain(
      `refused live: promise: ${breach}`,
    );
    expect(await release.kubectl('get', 'htplcfg/haptic', '-o=yaml')).not.toContain('path_beg /news');
    expect(await status('/news/again', 'probe.test')).toBe(200);
  });

  test('kubectl delete warns with the share, and of a promise that would break', async () => {
    await apply(site('cart', ['/cart']), site('shop', ['/news']), site('idle', ['/idle']));
    const dry = (what: string) => said(['delete', '--dry-run=server', what]);
    await expect.poll(() => dry('ingress/cart'), POLL).toMatch(new RegExp(`^Warning: ${CART}$`));
    expect(await status('/cart')).toBe(200);
    expect(await said(['delete', 'ingress/idle'])).toBe('');
    expect(await said(['delete', 'ingress/cart'])).toMatch(new RegExp(`^Warning: ${CART}$`));
    await expect.poll(() => status('/cart'), POLL).toBe(404);

    expect(await dry('service/web')).toMatch(/denied the request: impact: \d+ % .* would get 503/);
    const refusal = await said(['delete', 'ingress/shop']);
    expect(refusal).toMatch(/denied the request: impact: 8\d % .* would get 404; more than 20 %/);
    expect(await status('/news')).toBe(200);
    expect(await said(['delete', '--dry-run=server', '--force', 'ingress/shop'])).toMatch(
      /^Warning: impact: 8\d % /m,
    );
    await said(['annotate', 'ingress/shop', 'impact.haproxy-haptic.org/accept-deletion=closed']);
    expect(await dry('ingress/shop')).toMatch(
      new RegExp(`^Warning: promise: the change breaks ${PROMISE}: .*\nWarning: impact: 8\\d % `),
    );

    await apply({ ...news, spec: { ...(news['spec'] as object), denyDeletions: true } });
    await expect
      .poll(() => dry('ingress/shop'), POLL)
      .toContain(`denied the request: promise: the change breaks ${PROMISE}`);
    await apply(news);
    await expect.poll(() => dry('ingress/shop'), POLL).toMatch(/^Warning/);
    expect(await said(['delete', '-f', '-'], site('shop', []), news)).toMatch(/^Warning/);
    await expect.poll(() => status('/news'), POLL).toBe(404);
  });

  test('the deletion of each kind of Gateway API says what it does', async () => {
    const namespaces = { from: 'All' };
    const listener = { name: 'more', port: 80, protocol: 'HTTP', hostname: 'set.test' };
    const toBlog = { parentRefs: [{ name: 'main', namespace: 'shop' }], hostnames: ['granted.test'] };
    await apply(
      gateway('shop/main', [{ allowedRoutes: { namespaces } }], { allowedListeners: { namespaces } }),
      object('ListenerSet', 'shop/set', { parentRef: { name: 'main' }, listeners: [listener] }),
      route('shop/gate', [to('web')], { hostnames: ['gate.test'] }),
      route('shop/set', [to('web')], { parentRefs: [{ kind: 'ListenerSet', name: 'set' }] }),
      object('HAProxyRoutePolicy', 'shop/gate', {
        targetRefs: [{ kind: 'HTTPRoute', name: 'gate' }],
        deny: ['192.0.2.0/24'],
      }),
      object('ReferenceGrant', 'shop/blog', {
        from: [{ group: GROUP, kind: 'HTTPRoute', namespace: 'blog' }],
        to: [{ group: '', kind: 'Service' }],
      }),
    );
    const rules = [{ backendRefs: [{ name: 'web', namespace: 'shop', port: 80 }] }];
    await cluster().kubectl(['apply', '-f', '-'], asYaml([route('blog/granted', rules, toBlog)]));
    const path = '-o=jsonpath={.status.addresses[0].value}';
    const at = await until(() => cluster().kubectl(['get', '-n=shop', 'gateway/main', path]), {
      deadlineMs: POLL.timeout,
    });
    for (const name of ['gate.test', 'set.test', 'granted.test']) {
      await expect.poll(async () => (await get(at, name)).status, POLL).toBe(200);
      await send(name, 4, at);
    }
    const effects = {
      'httproute/gate': /denied.* to gate\.test .* would get 404/,
      'haproxyroutepolicy/gate': /denied.* to gate\.test .* would no longer/,
      'listenerset/set': /denied.* to set\.test .* would get 404/,
      'referencegrant/blog': /^Warning: .* to a host of other namespaces/,
      'gateway/main': /denied.* to gate\.test .* would/,
    };
    for (const [what, effect] of Object.entries(effects)) {
      expect.soft(await said(['delete', '--dry-run=server', what])).toMatch(effect);
    }
  });

  /** Waits until the deletion of this Ingress by hand would be denied. */
  const inUse = async (name: string): Promise<void> => {
    await expect.poll(() => status('/', `${name}.test`), POLL).toBe(200);
    await send(`${name}.test`, 3);
    expect(await said(['delete', '--dry-run=server', `ingress/${name}`])).toContain('100 % of the requests');
  };

  test('Helm and the garbage collector remove routes that are in use', async () => {
    const folder = await tempDir();
    await mkdir(join(folder, 'templates'));
    await writeFile(join(folder, 'Chart.yaml'), '{ apiVersion: v2, name: app, version: 1.0.0 }');
    await writeFile(join(folder, 'templates/all.yaml'), asYaml([ingress('app', { service: 'web' })]));
    const { kubeconfig, kubectl } = cluster();
    await helm(['install', 'app', folder, '--namespace=shop'], { kubeconfig });
    await inUse('app');
    await helm(['uninstall', 'app', '--namespace=shop'], { kubeconfig });
    await expect.poll(() => status('/', 'app.test'), POLL).toBe(404);

    await apply(ingress('owned', { service: 'web' }));
    await inUse('owned');
    const uid = await kubectl(['create', '-n=shop', 'configmap', 'owner', '-o=jsonpath={.metadata.uid}']);
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid }];
    await apply(ingress('owned', { service: 'web', metadata: { ownerReferences } }));
    await kubectl(['delete', '-n=shop', 'configmap/owner', '--cascade=foreground', '--timeout=120s']);
    await expect.poll(() => status('/', 'owned.test'), POLL).toBe(404);
  });

  test('deletions go on without a controller', async () => {
    await apply(ingress('away', { service: 'web' }));
    await inUse('away');
    await release.kubectl('scale', 'deployment/haptic-controller', '--replicas=0');
    await expect.poll(() => release.pods('controller'), POLL).toEqual([]);
    const start = performance.now();
    expect(await said(['delete', 'ingress/away'])).toBe('');
    console.log(`${Math.round(performance.now() - start)} ms for a deletion without a controller`);
    await release.kubectl('scale', 'deployment/haptic-controller', '--replicas=2');
    await release.rolledOut('deployment/haptic-controller');
  });

  test('a namespace with routes in use is deleted', async () => {
    const dry = () => said(['delete', '--dry-run=server', 'httproute/gate']);
    await expect.poll(dry, POLL).toContain('denied');
    await cluster().kubectl(['delete', 'namespace', 'shop', '--timeout=300s']);
  });

  test.for([{ deletions: false }, { enabled: false }])('%j sends no deletions', async (impact) => {
    await release.helm('upgrade', { ...VALUES, impact }, ['--no-hooks']);
    await release.rolledOut('deployment/haptic-controller');
    await expect.poll(webhooks, POLL).not.toContain('DELETE');
    await release.helm('upgrade', VALUES, ['--no-hooks']);
    await expect.poll(webhooks, POLL).toContain('DELETE');
  });
});
