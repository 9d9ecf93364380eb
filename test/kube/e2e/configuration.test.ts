import { describe, expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { until } from '../../haproxy/until.ts';
import { configObject, libraryObject } from '../../support/config-objects.ts';
import { ingress, ingressClass, service, slice } from '../../support/objects.ts';
import { startOrigins, whyNoOrigins } from './origins.ts';
import { Installation, type Controller, type HaproxyPod } from '../../support/installation.ts';
import { inShortRun } from '../../support/soak.ts';

const noOrigins = await whyNoOrigins();
const SLOW = 240_000;

interface Installed {
  readonly installation: Installation;
  readonly haproxy: string;
  readonly pod: HaproxyPod;
  readonly address: string;
}

forEachCluster(
  (cluster, programs) => {
    /** An installation with one route and no controller yet. */
    async function installed(namespace: string): Promise<Installed> {
      const haproxy = await haproxyBinary('3.4');
      const installation = await Installation.open(cluster(), programs.kubectl, namespace);
      const { addresses, port } = await startOrigins(1);
      const [address = ''] = addresses;
      await installation.install();
      await installation.apply(
        ingressClass,
        ingress('app', { host: 'app.test' }),
        service('app'),
        slice('app', [address], port),
      );
      return { installation, haproxy, pod: await installation.startPod('haproxy-0', haproxy), address };
    }

    const rejections = (controller: Controller): readonly string[] =>
      controller
        .log()
        .filter(({ msg }) => msg === 'a configuration was rejected')
        .map(({ err }) => (err as { readonly message: string }).message);

    const accepted = (controller: Controller): number =>
      controller.log().filter(({ msg }) => msg === 'accepted a configuration').length;

    describe.skipIf(noOrigins !== undefined)(
      `a configuration${noOrigins === undefined ? '' : ` (${noOrigins})`}`,
      () => {
        const orders: readonly [string, readonly number[]][] = [
          ['the one that is needed first', [0, 1, 2]],
          ['the one that needs it first', [1, 0, 2]],
          ['the config first', [2, 1, 0]],
        ];
        test.each(inShortRun(orders, ([name]) => name === 'the one that needs it first'))(
          'of several objects is taken once it is whole, written with %s',
          { timeout: SLOW },
          async (_, order) => {
            await using namespace = await cluster().namespace();
            const { installation, haproxy, pod, address } = await installed(namespace.name);
            const controller = await installation.startController([pod], { haproxy });
            await installation.untilAnswers(pod, 'app.test', address, controller);

            const base = libraryObject(installation.namespace, 'base', { templateSnippets: undefined });
            const { spec } = libraryObject(installation.namespace, 'base');
            const { templateSnippets } = spec as { templateSnippets?: object };
            const more = libraryObject(installation.namespace, 'base', {
              templateSnippets: {
                ...templateSnippets,
                greeting: { template: '# greetings from another library\n' },
              },
            });
            const routes = libraryObject(installation.namespace, 'ingress', {
              templateSnippets: { 'uses-it': { template: '{% include "greeting" %}' } },
            });
            expect(base.metadata.name).toBe(more.metadata.name);
            const settings = {
              listeners: { i80: { bind: `127.0.0.1:${installation.port}` } },
              changed: true,
            };
            const change = [more, routes, configObject(installation.namespace, [more, routes], { settings })];
            const before = accepted(controller);
            for (const index of order) await installation.apply(change[index]!);
            await until(() => accepted(controller) > before, { deadlineMs: 60_000 });
            expect(rejections(controller).filter((text) => !/revision|missing/.test(text))).toEqual([]);
            await installation.untilAnswers(pod, 'app.test', address, controller);
          },
        );

        test(
          'that is invalid takes nobody out, and is mended without a restart',
          { timeout: SLOW },
          async () => {
            await using namespace = await cluster().namespace();
            const { installation, haproxy, pod, address } = await installed(namespace.name);
            const first = await installation.startController([pod], { haproxy });
            await installation.untilAnswers(pod, 'app.test', address, first);
            expect((await first.health('/readyz')).status).toBe(200);

            const snippet = (template: string): Promise<string> =>
              installation.kubectlRun([
                'patch',
                'htplcfg',
                'haptic',
                '--type=merge',
                '-p',
                JSON.stringify({ spec: { templateSnippets: { own: { template } } } }),
              ]);
            await snippet('{% if %}');
            await first.untilLogged('a configuration was rejected');
            expect(await first.health('/readyz')).toMatchObject({
              status: 200,
              body: expect.stringContaining('own') as string,
            });
            expect(await installation.answer(pod, 'app.test')).toBe(address);

            // Both replicas restart with the invalid configuration: they deploy nothing, HAProxy continues to serve, and no process
            // restarts in a loop.
            process.kill(first.pid, 'SIGTERM');
            expect(await first.ended).toBe(0);
            const replicas = [
              await installation.startController([pod], { haproxy }),
              await installation.startController([pod], { haproxy }),
            ];
            for (const replica of replicas) {
              await replica.untilLogged('a configuration was rejected');
              expect((await replica.health('/readyz')).status).toBe(503);
              expect((await replica.health('/livez')).status).toBe(200);
            }
            expect(await installation.answer(pod, 'app.test')).toBe(address);

            await snippet('# mended');
            for (const replica of replicas) {
              await until(async () => (await replica.health('/readyz')).status === 200, {
                deadlineMs: 60_000,
              });
            }
            await installation.apply(ingress('second', { host: 'second.test', service: 'app' }));
            await installation.untilAnswers(pod, 'second.test', address, replicas[0]);
          },
        );
      },
    );
  },
  ['1.37'],
);
