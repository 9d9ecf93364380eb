import { expect, it } from 'vitest';
import type { TemplateEngine } from '@haptic/renderer';
import { renderOutput } from '@haptic/renderer/testing';
import { CONTENT_SOURCE, definePlugin, Retry, z } from '../contract/index.ts';
import { controllerRig, ingress, rigSpec, type Rig } from '../../../test/core/controller-rig.ts';
import { memoryContents } from '../../../test/core/memory-contents.ts';
import { composeController } from '../../../cli/src/exports/create-controller.ts';

async function advance(rig: Rig, ms: number): Promise<void> {
  await rig.clock.advance(ms);
  await rig.settle();
}

/** Puts an Ingress and lets the debounce interval pass. */
async function put(rig: Rig, name: string): Promise<void> {
  rig.source.put('ingresses', ingress(name));
  await rig.settle();
  await advance(rig, 50);
}

const deployed = (rig: Rig): string[] =>
  rig.fleet.deployments.map(({ rendered }) => Object.keys(rendered.plan.backends).join());

it('a planner that throws blocks no later render, and its render is repeated', async () => {
  await using rig = await controllerRig();
  let isBroken = true;
  const call = (): void => {
    if (isBroken) throw new Error('no plan');
  };
  rig.controller.host.hooks.plan.intercept({ call });
  for (const name of ['one', 'two', 'three']) await put(rig, name);
  const { problem } = rig.controller.status();
  isBroken = false;
  await advance(rig, 10_000);
  expect(deployed(rig).at(-1)).toBe('one,three,two');
  expect(problem?.message).toContain('no plan');
});

it('a planner that throws at the first deployment delays it until the next recheck', async () => {
  let isBroken = true;
  const call = (): void => {
    if (isBroken) throw new Error('no plan');
  };
  await using rig = await controllerRig(({ controller }) => controller.host.hooks.plan.intercept({ call }));
  expect(rig.told).toContain('accepted x');
  isBroken = false;
  await advance(rig, 60_000);
  expect(rig.fleet.deployments).toHaveLength(1);
});

it('a render that a newer one has overtaken needs no repetition', async () => {
  await using rig = await controllerRig();
  const { promise, resolve: answer } = Promise.withResolvers<void>();
  rig.external = async ({ rendered }) => {
    if (Object.keys(rendered.plan.backends).join() === 'one') await promise;
  };
  await put(rig, 'one');
  await put(rig, 'two');
  expect(deployed(rig)).toEqual(['', 'one,two']);
  const { length } = rig.told;
  answer();
  await rig.settle();
  expect(rig.told.slice(length)).toEqual([]);
});

it('a higher epoch of the same term interrupts no deployment', async () => {
  await using rig = await controllerRig();
  const signals: AbortSignal[] = [];
  const { promise, resolve: answer } = Promise.withResolvers<void>();
  rig.fleet.deploy = async (deployment, outcomes, signal) => {
    signals.push(signal);
    await promise;
    rig.fleet.take(deployment, outcomes);
  };
  await put(rig, 'one');
  rig.term.current = { ...rig.term.current, epoch: 7 };
  rig.fleet.changed();
  await rig.settle();
  const aborted = signals.map((signal) => signal.aborted);
  answer();
  await rig.settle();
  expect(aborted).toEqual([false]);
  expect(rig.told.at(-1)).toBe('applied a=reload');
});

it('the object that a pod refused is found although a judge gives no verdict at first', async () => {
  await using rig = await controllerRig();
  rig.fleet.deploy = async (deployment, outcomes) => {
    if (!('bad' in deployment.rendered.plan.backends)) return rig.fleet.take(deployment, outcomes);
    for (const { pod } of deployment.plans)
      outcomes.add({ pod, result: 'rejected', stage: 'reload', message: 'no', reasons: [], durationMs: 1 });
  };
  // HAProxy's check of the deployed plan takes long.
  rig.judge = async (_candidate, _findings, signal, { background }) => {
    if (background === true) await rig.clock.sleep(5_000, signal);
  };
  let runs = 0;
  rig.external = async () => {
    if (++runs === 2) throw new Retry('no answer');
  };
  await put(rig, 'bad');
  expect(runs).toBe(2);
  await advance(rig, 1_000);
  expect(rig.controller.status().quarantine!.map(({ object }) => object.name)).toEqual(['bad']);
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
  await using rig = await controllerRig(
    ({ term }) => void (term.current = { ...term.current, leader: false }),
    (options, engine) =>
      composeController({ ...options, plugins: [...options.plugins, { plugin }] }, { ...engine, compile }),
  );
  await put(rig, 'one');
  rig.source.spec = rigSpec('second');
  rig.source.changed();
  await advance(rig, 500);
  expect(rig.told).toContain('accepted second');
  finish();
  await rig.settle();
  expect(contents.wanted).toEqual(['second']);
});
