import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { root } from '../../e2e/haptic-process.ts';
import { traffic } from '../../haproxy/traffic.ts';
import { until } from '../../haproxy/until.ts';
import { validatedWatch, WebhookPlace } from '../admission/webhook.ts';
import { configObject, libraryObject, testsOf } from './installation.ts';
import { ingress, ingressClass, service, slice } from './objects.ts';
import { startOrigins, whyNoOrigins } from './origins.ts';
import { World, type Controller, type HaproxyPod } from './world.ts';

const noOrigins = await whyNoOrigins();
const SLOW = 360_000;
const patience = { deadlineMs: 90_000 };

/** A custom judge whose message identifies a denial. */
const judge = {
  use: join(root, 'examples/plugins/no-wildcard-hosts.mjs'),
  // Used by the validation tests of the libraries, which the long run has.
  options: { allow: ['*.shop.test'] },
};

interface Refused {
  readonly what: string;
  /** Reason in the status. */
  readonly reason: string;
  readonly words: RegExp;
  /** Changes of the config object. */
  readonly config?: object;
  readonly snippets?: object;
}

const refused: readonly Refused[] = [
  {
    what: 'a config that does not compile',
    reason: 'ConfigInvalid',
    words: /own.*if/s,
    config: { templateSnippets: { own: { template: '{% if %}' } } },
  },
  {
    what: 'a library that HAProxy refuses',
    reason: 'LoadGateFailed',
    words: /no-such-keyword/,
    snippets: { 'global-own': { template: 'no-such-keyword on\n' } },
  },
];

/** The objects of an installation, with or without the fault. */
function objects(world: World, { config = {}, snippets = {} }: Partial<Refused> = {}): readonly object[] {
  const { spec } = libraryObject(world.namespace, 'base');
  const { templateSnippets } = spec as { readonly templateSnippets: object };
  const base = libraryObject(world.namespace, 'base', {
    // They notice what HAProxy refuses.
    ...testsOf('base'),
    templateSnippets: { ...templateSnippets, ...snippets },
  });
  const libraries = [base, libraryObject(world.namespace, 'ingress')];
  const settings = { listeners: { i80: { bind: `127.0.0.1:${world.port}` } } };
  return [...libraries, configObject(world.namespace, libraries, { settings, ...config })];
}

interface ConfigObject {
  readonly metadata: { readonly generation: number };
  readonly status?: {
    readonly conditions: readonly {
      readonly type: string;
      readonly observedGeneration: number;
      readonly reason: string;
    }[];
    readonly errors?: readonly string[];
  };
}

/** Waits until the status of the newest version of the config has this reason, and returns the status. */
async function untilSays(world: World, reason: string): Promise<string> {
  return until(
    async () => {
      const text = await world.kubectlRun(['get', 'htplcfg', 'haptic', '-o', 'json']);
      const { metadata, status } = JSON.parse(text) as ConfigObject;
      const said = status?.conditions.find(({ type }) => type === 'Validated');
      if (said?.reason !== reason || said.observedGeneration !== metadata.generation) {
        throw new Error(`generation ${metadata.generation}, the status is ${JSON.stringify(status)}`);
      }
      return JSON.stringify(status);
    },
    { ...patience, what: `the status says ${reason}` },
  );
}

/** Returns `admitted` or the error of kubectl, for a dry run. */
async function answer(world: World, host: string): Promise<string> {
  const object = ingress('proposed', host, 'app');
  const flags = ['create', '--dry-run=server', '-f', '-'];
  return world.kubectlRun(flags, JSON.stringify(object)).then(
    () => 'admitted',
    (error: Error & { readonly stderr?: string }) => error.stderr ?? error.message,
  );
}

/** Problems of the controller: it must be ready, allow a valid change and deny an invalid one. */
async function wrongWith(world: World, controller: Controller): Promise<readonly string[]> {
  const [{ status, body }, good, bad] = await Promise.all([
    controller.health('/readyz'),
    answer(world, 'good.test'),
    answer(world, '*.bad.test'),
  ]);
  return [
    ...(status === 200 ? [] : [`/readyz ${status}: ${body}`]),
    ...(good === 'admitted' ? [] : [`not admitted: ${good}`]),
    ...(bad.includes('the host *.bad.test is not allowed') ? [] : [`not denied: ${bad}`]),
  ];
}

/** Checks the controller repeatedly during an action, and once more afterwards. */
async function steadyWhile(world: World, controller: Controller, work: () => Promise<void>): Promise<void> {
  const wrong: string[] = [];
  let isOver = false;
  const looking = (async () => {
    for (let isLast = false; !isLast;) {
      isLast = isOver;
      wrong.push(...(await wrongWith(world, controller)));
      await sleep(200);
    }
  })();
  try {
    await work();
  } finally {
    isOver = true;
    await looking;
  }
  expect(wrong).toEqual([]);
}

/** Expects that all requests succeed during an action. */
async function served<T>(pod: HaproxyPod, work: () => Promise<T>): Promise<T> {
  const clients = traffic({ port: pod.port, host: 'app.test', clients: 2, pauseMs: 5 });
  const done = await work();
  const { failures, requests } = await clients.stop();
  expect(failures).toEqual([]);
  expect(requests).toBeGreaterThan(10);
  return done;
}

forEachCluster(
  (cluster, programs) => {
    describe.skipIf(noOrigins !== undefined)(
      `the webhook${noOrigins === undefined ? '' : ` (${noOrigins})`}`,
      () => {
        test.each(refused)('goes on with $what', { timeout: SLOW }, async ({ reason, words, ...content }) => {
          await using namespace = await cluster().namespace();
          const haproxy = await haproxyBinary('3.4');
          const world = await World.open(cluster(), programs.kubectl, namespace.name);
          const { addresses, port } = await startOrigins(1);
          const [address = ''] = addresses;
          await world.install();
          await world.apply(
            ingressClass,
            ingress('app', 'app.test', 'app'),
            service('app'),
            slice('app', [address], port),
          );
          const pod = await world.startPod('haproxy-0', haproxy);
          const webhook = await WebhookPlace.open(world.at.dir);
          const options = { host: '127.0.0.1', port: webhook.port, tls: webhook.tls };
          const plugins = [judge, { use: '@haptic/admission', enabled: true, options }];
          const first = await world.startController([pod], { haproxy, plugins });
          await world.untilAnswers(pod, 'app.test', address, first);
          await webhook.register(cluster(), `haptic-${namespace.name}`, {
            ingresses: validatedWatch({ namespaces: [namespace.name] }),
          });
          // API servers take a moment to follow a new webhook.
          await until(async () => (await wrongWith(world, first)).length === 0, patience);

          // The invalid configuration arrives while the previous one serves.
          await served(pod, () =>
            steadyWhile(world, first, async () => {
              await world.apply(...objects(world, content));
              expect(await untilSays(world, reason)).toMatch(words);
            }),
          );
          await world.apply(ingress('second', 'second.test', 'app'));
          await world.untilAnswers(pod, 'second.test', address, first);

          // After a restart the former configuration still validates changes, and the pods keep serving.
          const again = await served(pod, async () => {
            process.kill(first.pid, 'SIGTERM');
            expect(await first.ended).toBe(0);
            const controller = await world.startController([pod], { haproxy, plugins });
            await controller.untilLogged('a configuration was rejected');
            expect((await controller.health('/livez')).status).toBe(200);
            expect((await controller.health('/readyz')).status).toBe(503);
            await until(async () => (await answer(world, 'good.test')) === 'admitted', patience);
            expect(await answer(world, '*.bad.test')).toContain('the host *.bad.test is not allowed');
            return controller;
          });
          expect(await world.answer(pod, 'second.test')).toBe(address);

          // The configuration is corrected without a restart.
          await served(pod, async () => {
            await world.apply(...objects(world));
            await untilSays(world, 'ValidationSucceeded');
            await until(async () => (await wrongWith(world, again)).length === 0, patience);
          });
          await world.apply(ingress('third', 'third.test', 'app'));
          await world.untilAnswers(pod, 'third.test', address, again);
        });
      },
    );
  },
  ['1.37'],
);
