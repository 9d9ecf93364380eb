import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { haproxyBinary } from '../../../tools/haproxy/index.ts';
import { forEachCluster } from '../../cluster/index.ts';
import { root } from '../../e2e/haptic-process.ts';
import { traffic } from '../../haproxy/traffic.ts';
import { until } from '../../haproxy/until.ts';
import { validatedWatch, WebhookPlace } from '../admission/webhook.ts';
import { configObject, libraryObject, testsOf } from '../../support/config-objects.ts';
import { ingress, ingressClass, service, slice } from '../../support/objects.ts';
import { startOrigins, whyNoOrigins } from './origins.ts';
import { Installation, type Controller, type HaproxyPod } from '../../support/installation.ts';
import { inShortRun } from '../../support/soak.ts';

const noOrigins = await whyNoOrigins();
const SLOW = 360_000;
const patience = { deadlineMs: 90_000 };

/** A custom validator whose message identifies a denial. */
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
function objects(
  installation: Installation,
  { config = {}, snippets = {} }: Partial<Refused> = {},
): readonly object[] {
  const { spec } = libraryObject(installation.namespace, 'base');
  const { templateSnippets } = spec as { readonly templateSnippets: object };
  const base = libraryObject(installation.namespace, 'base', {
    // They notice what HAProxy refuses.
    ...testsOf('base'),
    templateSnippets: { ...templateSnippets, ...snippets },
  });
  const libraries = [base, libraryObject(installation.namespace, 'ingress')];
  const settings = { listeners: { i80: { bind: `127.0.0.1:${installation.port}` } } };
  return [...libraries, configObject(installation.namespace, libraries, { settings, ...config })];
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
async function untilSays(installation: Installation, reason: string): Promise<string> {
  return until(
    async () => {
      const text = await installation.kubectlRun(['get', 'htplcfg', 'haptic', '-o', 'json']);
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
async function answer(installation: Installation, host: string): Promise<string> {
  const object = ingress('proposed', { host, service: 'app' });
  const flags = ['create', '--dry-run=server', '-f', '-'];
  return installation.kubectlRun(flags, JSON.stringify(object)).then(
    () => 'admitted',
    (error: Error & { readonly stderr?: string }) => error.stderr ?? error.message,
  );
}

/** Problems of the controller: it must be ready, allow a valid change and deny an invalid one. */
async function wrongWith(installation: Installation, controller: Controller): Promise<readonly string[]> {
  const [{ status, body }, good, bad] = await Promise.all([
    controller.health('/readyz'),
    answer(installation, 'good.test'),
    answer(installation, '*.bad.test'),
  ]);
  return [
    ...(status === 200 ? [] : [`/readyz ${status}: ${body}`]),
    ...(good === 'admitted' ? [] : [`not admitted: ${good}`]),
    ...(bad.includes('the host *.bad.test is not allowed') ? [] : [`not denied: ${bad}`]),
  ];
}

/** Checks the controller repeatedly during an action, and once more afterwards. */
async function steadyWhile(
  installation: Installation,
  controller: Controller,
  work: () => Promise<void>,
): Promise<void> {
  const wrong: string[] = [];
  let isOver = false;
  const looking = (async () => {
    for (let isLast = false; !isLast;) {
      isLast = isOver;
      wrong.push(...(await wrongWith(installation, controller)));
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
        test.each(inShortRun(refused, (_, index) => index === 1))(
          'goes on with $what',
          { timeout: SLOW },
          async ({ reason, words, ...content }) => {
            await using namespace = await cluster().namespace();
            const haproxy = await haproxyBinary('3.4');
            const installation = await Installation.open(cluster(), programs.kubectl, namespace.name);
            const { addresses, port } = await startOrigins(1);
            const [address = ''] = addresses;
            await installation.install();
            await installation.apply(
              ingressClass,
              ingress('app', { host: 'app.test' }),
              service('app'),
              slice('app', [address], port),
            );
            const pod = await installation.startPod('haproxy-0', haproxy);
            const webhook = await WebhookPlace.open(installation.at.dir);
            const options = { host: '127.0.0.1', port: webhook.port, tls: webhook.tls };
            const plugins = [judge, { use: '@haptic/admission', enabled: true, options }];
            const first = await installation.startController([pod], { haproxy, plugins });
            await installation.untilAnswers(pod, 'app.test', address, first);
            await webhook.register(cluster(), `haptic-${namespace.name}`, {
              ingresses: validatedWatch({ namespaces: [namespace.name] }),
            });
            // API servers take a moment to follow a new webhook.
            await until(async () => (await wrongWith(installation, first)).length === 0, patience);

            // The invalid configuration arrives while the previous one serves.
            await served(pod, () =>
              steadyWhile(installation, first, async () => {
                await installation.apply(...objects(installation, content));
                expect(await untilSays(installation, reason)).toMatch(words);
              }),
            );
            await installation.apply(ingress('second', { host: 'second.test', service: 'app' }));
            await installation.untilAnswers(pod, 'second.test', address, first);

            // After a restart the former configuration still validates changes, and the pods keep serving.
            const again = await served(pod, async () => {
              process.kill(first.pid, 'SIGTERM');
              expect(await first.ended).toBe(0);
              const controller = await installation.startController([pod], { haproxy, plugins });
              await controller.untilLogged('a configuration was rejected');
              expect((await controller.health('/livez')).status).toBe(200);
              expect((await controller.health('/readyz')).status).toBe(503);
              await until(async () => (await answer(installation, 'good.test')) === 'admitted', patience);
              expect(await answer(installation, '*.bad.test')).toContain(
                'the host *.bad.test is not allowed',
              );
              return controller;
            });
            expect(await installation.answer(pod, 'second.test')).toBe(address);

            // The configuration is corrected without a restart.
            await served(pod, async () => {
              await installation.apply(...objects(installation));
              await untilSays(installation, 'ValidationSucceeded');
              await until(async () => (await wrongWith(installation, again)).length === 0, patience);
            });
            await installation.apply(ingress('third', { host: 'third.test', service: 'app' }));
            await installation.untilAnswers(pod, 'third.test', address, again);
          },
        );
      },
    );
  },
  ['1.37'],
);
