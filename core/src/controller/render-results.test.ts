import { expect, it } from 'vitest';
import type { TemplateEngine } from '@haptic/renderer';
import { renderOutput } from '@haptic/renderer/testing';
import { CONTENT_SOURCE, definePlugin, Retry, z } from '../contract/index.ts';
import { controllerHarness, ingress, rigSpec, type Harness } from '../../../test/core/controller-harness.ts';
import { memoryContents } from '../../../test/core/memory-contents.ts';
import { composeController } from '../../../cli/src/exports/create-controller.ts';

async function advance(harness: Harness, ms: number): Promise<void> {
  await harness.clock.advance(ms);
  await harness.settle();
}

/** Puts an Ingress and lets the debounce interval pass. */
async function put(harness: Harness, name: string): Promise<void> {
  harness.source.put('ingresses', ingress(name));
  await harness.settle();
  await advance(harness, 50);
}

const deployed = (harness: Harness): string[] =>
  harness.fleet.deployments.map(({ rendered }) => Object.keys(rendered.plan.backends).join());

it('a planner that throws blocks no later render, and its render is repeated', async () => {
  await using harness = await controllerHarness();
  let isBroken = true;
  const call = (): void => {
    if (isBroken) throw new Error('no plan');
  };
  harness.controller.host.hooks.plan.intercept({ call });
  for (const name of ['one', 'two', 'three']) await put(harness, name);
  const { problem } = harness.controller.status();
  isBroken = false;
  await advance(harness, 10_000);
  expect(deployed(harness).at(-1)).toBe('one,three,two');
  expect(problem?.message).toContain('no plan');
});

it('a planner that throws at the first deployment delays it until the next recheck', async () => {
  let isBroken = true;
  const call = (): void => {
    if (isBroken) throw new Error('no plan');
  };
  await using harness = await controllerHarness(({ controller }) =>
    controller.host.hooks.plan.intercept({ call }),
  );
  expect(harness.told).toContain('accepted x');
  isBroken = false;
  await advance(harness, 60_000);
  expect(harness.fleet.deployments).toHaveLength(1);
});

it('a render that a newer one has overtaken needs no repetition', async () => {
  await using harness = await controllerHarness();
  const { promise, resolve: answer } = Promise.withResolvers<void>();
  harness.external = async ({ rendered }) => {
    if (Object.keys(rendered.plan.backends).join() === 'one') await promise;
  };
  await put(harness, 'one');
  await put(harness, 'two');
  expect(deployed(harness)).toEqual(['', 'one,two']);
  const { length } = harness.told;
  answer();
  await harness.settle();
  expect(harness.told.slice(length)).toEqual([]);
});

it('a higher epoch of the same term interrupts no deployment', async () => {
  await using harness = await controllerHarness();
  const signals: AbortSignal[] = [];
  const { promise, resolve: answer } = Promise.withResolvers<void>();
  harness.fleet.deploy = async (deployment, outcomes, signal) => {
    signals.push(signal);
    await promise;
    harness.fleet.take(deployment, outcomes);
  };
  await put(harness, 'one');
  harness.term.current = { ...harness.term.current, epoch: 7 };
  harness.fleet.changed();
  await harness.settle();
  const aborted = signals.map((signal) => signal.aborted);
  answer();
  await harness.settle();
  expect(aborted).toEqual([false]);
  expect(harness.told.at(-1)).toBe('applied a=reload');
});

it('the object that a pod refused is found although a validator gives no verdict at first', async () => {
  await using harness = await controllerHarness();
  harness.fleet.deploy = async (deployment, outcomes) => {
    if (!('bad' in deployment.rendered.plan.backends)) return harness.fleet.take(deployment, outcomes);
    for (const { pod } of deployment.plans)
      outcomes.add({ pod, result: 'rejected', stage: 'reload', message: 'no', reasons: [], durationMs: 1 });
  };
  // HAProxy's check of the deployed plan takes long.
  harness.judge = async (_candidate, _findings, signal, { background }) => {
    if (background === true) await harness.clock.sleep(5_000, signal);
  };
  let runs = 0;
  harness.external = async () => {
    if (++runs === 2) throw new Retry('no answer');
  };
  await put(harness, 'bad');
  expect(runs).toBe(2);
  await advance(harness, 1_000);
  expect(harness.controller.status().quarantine!.map(({ object }) => object.name)).toEqual(['bad']);
});

it('a render of the former configuration does not cancel the requests of the new one', async () => {
  const contents = memoryContents();
  const plugin = definePlugin({
    name: 'contents',
    apiVersion: 1,
    options: z.strictObject({}),
    setup: ({ provide }) => provide(CONTENT_SOURCE, contents),
  });
  const { promise, resolve: finish } = Promise.withResolvers<void>();
  // Each configuration requests the content that is named like its template. One render takes long.
  const compile: TemplateEngine['compile'] = ({ haproxyConfig: { template: key } }) => ({
    render: async ({ view }) => {
      if (key === 'x' && view.watch('ingresses').list().length > 0) await promise;
      return renderOutput({ requests: [{ key, options: {}, place: '' }] });
    },
  });
  await using harness = await controllerHarness(
    ({ term }) => void (term.current = { ...term.current, leader: false }),
    (options, engine) =>
      composeController({ ...options, plugins: [...options.plugins, { plugin }] }, { ...engine, compile }),
  );
  await put(harness, 'one');
  harness.source.spec = rigSpec('second');
  harness.source.changed();
  await advance(harness, 500);
  expect(harness.told).toContain('accepted second');
  finish();
  await harness.settle();
  expect(contents.wanted).toEqual(['second']);
});
