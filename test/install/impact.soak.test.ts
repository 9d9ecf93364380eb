import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, test } from 'vitest';
import { helm } from '../chart/helm.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { promise } from '../impact/promise-site.ts';
import { asYaml, ingress, service } from '../support/objects.ts';
import { get } from './answer.ts';
import { onNodes } from './node-cluster.ts';
import { Release } from './release.ts';
import { webApplication } from './web.ts';

const POLL = { timeout: 120_000, interval: 500 };
const VALUES = { impact: { denyAbovePercent: 20 } };
const host = 'shop.test';
/** 12 % for the cart. */
const TRAFFIC = [...Array<string>(3).fill('/cart/4711?token=qu3ry'), ...Array<string>(22).fill('/news/today')];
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
  const tried = (object: { readonly metadata: { readonly namespace?: string } }) =>
    said(['apply', `--namespace=${object.metadata.namespace}`, '--dry-run=server', '-f', '-'], object);
  const status = async (path: string, name = host) => (await get(address, name, path)).status;
  const holds = () =>
    cluster().kubectl(['get', '-n=shop', 'hpromise/news', '-o=jsonpath={.status.conditions[0].message}']);
  const webhooks = () =>
    cluster().kubectl(['get', 'validatingwebhookconfiguration/haptic-impact', '-o=jsonpath={.webhooks}']);
  /** Slowly enough that the pods sample all requests. */
  const send = async (name: string, rounds: number): Promise<void> => {
    for (const path of Array<readonly string[]>(rounds).fill(TRAFFIC).flat()) {
      expect(await status(path, name)).toBe(200);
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
    expect(await release.kubectl('logs', 'job/haptic-preflight')).toContain(`refused live: promise: ${breach}`);
    expect(await release.kubectl('get', 'htplcfg/haptic', '-o=yaml')).not.toContain('path_beg /news');
    expect(await status('/news/again', 'probe.test')).toBe(200);
    console.log(await release.kubectl('logs', 'job/haptic-preflight'));
    console.log(await cluster().kubectl(['get', 'clusterroles,clusterrolebindings', '--selector=app.kubernetes.io/instance=haptic']));
    console.log(await release.kubectl('logs', '--selector=app.kubernetes.io/component=controller', '--tail=60'));
  });
});
