import { loadavg } from 'node:os';
import { dirname } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { helmBinary } from '../../tools/kube/index.ts';
import { accessibilityProblems, startBrowser } from '../browser/index.ts';
import { haptic } from '../e2e/haptic-process.ts';
import { until } from '../haproxy/until.ts';
import { createSites, siteHost } from '../kube/scale/objects.ts';
import { fileWith, inspectInstallation, openPage } from './inspection.ts';
import { onNodes } from './node-cluster.ts';
import { Release } from './release.ts';
import { ingress, webApplication } from './web.ts';

const SITES = 3_000;
/** Three times the goal. */
const SLOWEST_MS = 3_000;

/** Prints the times of several runs, and returns their median. */
async function timed(name: string, work: () => Promise<unknown>, runs = 5): Promise<number> {
  const times: number[] = [];
  while (times.length < runs) {
    const start = performance.now();
    await work();
    times.push(Math.round(performance.now() - start));
  }
  console.log(`${name}: ${times.join(', ')} ms at a load of ${loadavg()[0]!.toFixed(1)}`);
  return times.sort((a, b) => a - b)[runs >> 1]!;
}

onNodes(`questions to an installation with ${SITES} Ingresses`, (cluster) => {
  let release: Release;
  const run = async (args: readonly string[], text: string): Promise<boolean> => {
    const { stdout, stderr, exitCode } = await haptic([...args, `--kubeconfig=${cluster().kubeconfig}`]);
    expect(stdout + stderr).toContain(text);
    expect(exitCode).toBeLessThan(2);
    return true;
  };

  afterAll(async () => {
    await release.helm('uninstall', undefined, ['--no-hooks']);
    await cluster().kubectl(['delete', 'ingress', '--all']);
    await cluster().kubectl(['delete', 'namespace', release.namespace, '--timeout=900s']);
  }, 1_000_000);

  test('is installed', async () => {
    release = new Release(cluster(), 'sites');
    const { kubectl, access } = cluster();
    await kubectl(
      ['apply', '-f', '-'],
      JSON.stringify({
        apiVersion: 'v1',
        kind: 'List',
        items: [...(await webApplication()), ingress('hello.test')],
      }),
    );
    await kubectl(['create', 'namespace', release.namespace]);
    await kubectl(['rollout', 'status', 'deployment/web', '--timeout=300s']);
    const address = await kubectl([
      'get',
      'pods',
      '--selector=app=web',
      '-o',
      'jsonpath={.items[0].status.podIP}',
    ]);
    await timed(
      'sites',
      () =>
        createSites(access.api, {
          namespace: release.namespace,
          count: SITES,
          address,
          port: 8080,
          certificates: true,
          headless: true,
        }),
      1,
    );
    await release.helm('install', undefined, ['--no-hooks']);
    await release.rolledOut('deployment/haptic-haproxy');
    await release.rolledOut('deployment/haptic-controller');
    await until(() => run(['why', 'hello.test'], 'agrees'), { deadlineMs: 30_000 });
  });

  test('answers to those with the rights', () => inspectInstallation(cluster(), release, 'hello.test'));

  test('each command answers in time', async () => {
    const host = siteHost(SITES - 1);
    const commands = [
      [['routes'], host],
      [['certs'], host],
      [['why', `https://${host}/`], 'agrees'],
      [['explain', 'haproxy.cfg:5000'], 'Ingress sites/'],
      [['doctor'], 'no problems found'],
      [['diff', dirname(await fileWith(JSON.stringify(ingress('new.test'))))], '+ new.test/*'],
    ] as const;
    await timed('start of the program', () => run(['why', '--help'], 'Usage'));
    for (const [args, text] of commands)
      expect.soft(await timed(args[0], () => run(args, text))).toBeLessThan(SLOWEST_MS);
    await timed(
      'diff --release',
      async () => run(['diff', '--release', `--helm=${await helmBinary()}`], 'no changes'),
      1,
    );
  });

  test('the page opens in time', async () => {
    const url = await openPage(cluster());
    const page = await (await startBrowser()).newPage({ viewport: { width: 400, height: 800 } });
    expect.soft(await timed('page', () => page.goto(url))).toBeLessThan(SLOWEST_MS);
    expect(await page.innerText('main')).toMatch(/3,001\s+good/);
    expect(await accessibilityProblems(page)).toEqual([]);
  });
});
