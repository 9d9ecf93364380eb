import { once } from 'node:events';
import { expect, test } from 'vitest';
import { definePlugin, STATE_STORE, z } from '../contract/index.ts';
import { controllerHarness, ingress, rigSpec, type Harness } from '../../../test/core/controller-harness.ts';
import { composeController } from '../../../cli/src/exports/create-controller.ts';
import { RESUME_WITH_OTHER_WATCHES_MS } from './withheld-config.ts';

const NAME = 'withheld-config';

interface Start {
  /** Whether the review refuses the template "new". */
  readonly refuses?: boolean;
  readonly judge?: Harness['judge'];
}

function start(state: Map<string, string>, template: string, { refuses = true, judge }: Start = {}) {
  const plugin = definePlugin({
    name: 'review',
    apiVersion: 1,
    options: z.strictObject({}),
    setup({ name, hooks, provide }) {
      provide(STATE_STORE, {
        read: async (key) => state.get(key),
        write: async (key, document) => void state.set(key, document),
      });
      hooks.reviewConfig.tapPromise(name, async ({ after }, findings) => {
        if (refuses && after.input.config.haproxyConfig.template === 'new')
          findings.add({ judge: name, severity: 'error', message: 'no' });
      });
    },
  });
  return controllerHarness(
    (harness) => {
      harness.source.objects['ingresses'] = [ingress('one')];
      harness.source.spec = rigSpec(template);
      harness.judge = judge;
    },
    (options, engine) => composeController({ ...options, plugins: [...options.plugins, { plugin }] }, engine),
  );
}

async function configure(harness: Harness, template: string): Promise<void> {
  harness.source.spec = rigSpec(template);
  harness.source.changed();
  await harness.clock.advance(600);
  await harness.settle();
}

/** The state of a controller that served "old" and refused "new". */
async function afterRefusal(): Promise<Map<string, string>> {
  const state = new Map<string, string>();
  await using harness = await start(state, 'old');
  await configure(harness, 'new');
  return state;
}

async function story(harness: Harness): Promise<readonly string[]> {
  await harness.settle();
  return harness.told.filter((line) => /^(?:accepted|rejected)/.test(line));
}

test('each start on a config that a review has refused serves the former one', async () => {
  const state = await afterRefusal();
  for (let starts = 0; starts < 2; starts++) {
    await using harness = await start(state, 'new');
    expect(await story(harness)).toEqual(['accepted old', 'rejected review: no']);
    expect(harness.controller.status()).toMatchObject({
      phase: 'serving',
      problem: { message: 'review: no' },
    });
    expect(harness.fleet.deployments).not.toEqual([]);
  }
});

test('going back to the former config ends the refusal', async () => {
  await using harness = await start(await afterRefusal(), 'new');
  await configure(harness, 'old');
  expect(harness.controller.status().problem).toBeUndefined();
});

test('the config serves once the review passes it, and the copy is dropped', async () => {
  const state = await afterRefusal();
  await using harness = await start(state, 'new', { refuses: false });
  expect(await story(harness)).toEqual(['accepted old', 'accepted new']);
  expect(state.get(NAME)).toBe('{"version":1}');
});

test('a start on another config does not resume', async () => {
  await using harness = await start(await afterRefusal(), 'other');
  expect(await story(harness)).toEqual(['accepted other']);
});

test.for([undefined, '{"version":1', '{"version":2}'])(
  'with the document %s, the new config starts',
  async (text) => {
    await using harness = await start(new Map(text === undefined ? [] : [[NAME, text]]), 'new');
    expect(await story(harness)).toEqual(['accepted new']);
  },
);

test('the new config starts if validators refuse the former one by now', async () => {
  await using harness = await start(await afterRefusal(), 'new', {
    async judge({ config }, findings) {
      if (config.haproxyConfig.template === 'old') findings.add({ severity: 'error', message: 'outdated' });
    },
  });
  expect(await story(harness)).toEqual(['accepted new']);
});

test('the new config starts after three seconds if the former one gets no verdict', async () => {
  await using harness = await start(await afterRefusal(), 'new', {
    async judge({ config }) {
      if (config.haproxyConfig.template === 'old') throw new Error('the validator is away');
    },
  });
  for (const pause of [1_000, 2_000]) {
    expect(await story(harness)).toEqual([]);
    await harness.clock.advance(pause);
  }
  expect(await story(harness)).toEqual(['accepted new']);
});

test('a former config with other watches has little time, also over a reload', async () => {
  const state = await afterRefusal();
  state.set(NAME, state.get(NAME)!.replace('"namespaces":[]', '"namespaces":["gone"]'));
  await using harness = await start(state, 'new', {
    async judge({ config }, _findings, signal) {
      if (config.haproxyConfig.template === 'old') await once(signal, 'abort');
    },
  });
  await harness.clock.advance(RESUME_WITH_OTHER_WATCHES_MS - 1_000);
  await configure(harness, 'new');
  expect(await story(harness)).toEqual([]);
  await harness.clock.advance(400);
  expect(await story(harness)).toEqual(['accepted new']);
});
