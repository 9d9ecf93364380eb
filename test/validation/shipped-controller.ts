import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  definePlugin,
  RESOURCE_SOURCE,
  z,
  type Candidate,
  type KubeObject,
  type ProposalAnswer,
  type ProposalOptions,
} from '@haptic/core/contract';
import { createController } from '@haptic/core/controller';
import { memoryLog } from '@haptic/core/testing';
import ingress from '@haptic/ingress';
import routing from '@haptic/routing';
import validatorHaproxy from '@haptic/validator-haproxy';
import { pluralOf } from '../../plugins/source-file/src/objects/kinds.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { DEFAULT_LIBRARIES } from '../render/sites.ts';
import { library } from '../routing/libraries.ts';
import { ingressClass } from '../support/objects.ts';
import { takingFleet } from './start-controller.ts';
import { script } from './start-validator.ts';

const settings = {
  listeners: { i80: { bind: '127.0.0.1:8080' } },
  ssl: { listeners: { 'i80-tls': { bind: '127.0.0.1:8443' } } },
  features: { snippets: true },
};

export interface Answered {
  readonly answers: readonly ProposalAnswer[];
  /** For each run of `haproxy -c`, the lines that its crt-list had. */
  readonly checks: readonly number[];
  /** What a custom validator was shown. */
  readonly shown: readonly Candidate[];
}

export interface ShippedController {
  /** Proposes Ingresses so that they all wait for the same round. */
  readonly propose: (objects: readonly KubeObject[], options?: ProposalOptions) => Promise<Answered>;
}

function sourceOf(objects: readonly KubeObject[], config: object) {
  return definePlugin({
    name: 'source',
    apiVersion: 1,
    options: z.strictObject({}),
    setup({ name, hooks, provide }) {
      hooks.load.tapPromise(name, async (set) => {
        const libraries = await Promise.all(DEFAULT_LIBRARIES.map((one) => library(one)));
        const untested = libraries.map((one) => ({
          ...one,
          spec: { ...(one.spec as object), validationTests: {} },
        }));
        set.provide([...untested, { kind: 'config', name: 'main', spec: { settings, ...config } }]);
      });
      provide(RESOURCE_SOURCE, {
        async watch(watches, into) {
          for (const [watch, { resources, labelSelector }] of Object.entries(watches))
            into.replace(
              watch,
              [ingressClass, ...objects].filter(({ kind }) => !labelSelector && pluralOf(kind) === resources),
            );
        },
      });
    },
  });
}

/** A controller with the chart's default libraries and a real HAProxy as its validator. It stops at the end of the test. */
export async function shippedController(
  binary: string,
  objects: readonly KubeObject[],
  config = {},
): Promise<ShippedController> {
  const record = join(await tempDir(), 'checks');
  const counting = await script(
    `[ "$1" = -c ] && grep -sc . "$4/crt-lists/https.txt" >> ${record}\nexec ${binary} "$@"`,
  );
  const shown: Candidate[] = [];
  const custom = definePlugin({
    name: 'custom',
    apiVersion: 1,
    validator: 'custom',
    options: z.strictObject({}),
    setup: ({ name, hooks }) => hooks.validate.tap(name, (candidate) => void shown.push(candidate)),
  });
  const plugins = [sourceOf(objects, config), routing, ingress, custom, takingFleet().plugin].map(
    (plugin) => ({ plugin }),
  );
  const controller = await createController({
    plugins: [...plugins, { plugin: validatorHaproxy, options: { binary: counting, timeout: 60_000 } }],
    log: memoryLog(),
  });
  const stop = new AbortController();
  const running = controller.run(stop.signal);
  onCleanup(async () => {
    stop.abort();
    await running;
    await controller.close();
  });
  await until(
    () => {
      const { gate, problem } = controller.status();
      if (problem !== undefined) throw problem;
      return gate?.state === 'open';
    },
    { deadlineMs: 60_000 },
  );
  return {
    async propose(proposed, options) {
      await writeFile(record, '');
      const judge = (object: KubeObject, signal = stop.signal) =>
        controller.validateProposal({ watch: 'ingresses', object }, signal, options);
      // A cancelled proposal takes the round that begins at once.
      if (proposed.length > 1) judge(proposed[0]!, AbortSignal.abort()).catch(() => undefined);
      shown.length = 0;
      const answers = await Promise.all(proposed.map((object) => judge(object)));
      const checks = (await readFile(record, 'utf8')).split('\n').slice(0, -1).map(Number);
      return { answers, checks, shown: [...shown] };
    },
  };
}
