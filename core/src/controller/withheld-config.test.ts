import { once } from 'node:events';
import { expect, test } from 'vitest';
import { definePlugin, Refused, STATE_STORE, z } from '../contract/index.ts';
import { controllerHarness, ingress, rigSpec, type Harness } from '../../../test/core/controller-harness.ts';
import { composeController } from '../../../cli/src/exports/create-controller.ts';
import type { ControllerOptions } from './controller.ts';
import { GRACE_MS, HEAD_START_MS } from './resume.ts';

const NAME = 'withheld-config';

interface Start {
  /** Whether the review refuses the template "new". */
  readonly refuses?: boolean;
  readonly judge?: Harness['judge'];
  readonly prepare?: (harness: Harness) => void;
  readonly plugins?: ControllerOptions['plugins'];
}

function start(
  state: Map<string, string>,
  template: string,
  { refuses = true, judge, prepare, plugins = [] }: Start = {},
) {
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
      prepare?.(harness);
    },
    (options, engine) =>
      composeController({ ...options, plugins: [...options.plugins, { plugin }, ...plugins] }, engine),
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

/** A validator that gives each template this treatment. */
const judging =
  (of: Readonly<Record<string, (signal: AbortSignal) => Promise<unknown>>>): Harness['judge'] =>
  async ({ config }, _findings, signal) =>
    void (await of[config.haproxyConfig.template]?.(signal));
const away = () => Promise.reject(new Error('the validator is away'));
const forEver = (signal: AbortSignal) => once(signal, 'abort');

async function pass(harness: Harness, ms: number): Promise<readonly string[]> {
  for (let left = ms; left > 0; left -= 500) {
    await harness.clock.advance(500);
    await harness.settle();
  }
  return await story(harness);
}

/** A validator without a time limit of its own. */
const slow = (msOf: (template: string) => number) => ({
  plugin: definePlugin({
    name: 'slow',
    apiVersion: 1,
    options: z.strictObject({}),
    judge: 'custom',
    setup({ name, hooks, clock }) {
      hooks.validate.tapPromise({ name, deadlineMs: Infinity }, ({ config }, _findings, { signal }) =>
        clock.sleep(msOf(config.haproxyConfig.template), signal),
      );
    },
  }),
});

test.for<[string, Start]>([
  ['gets no verdict', { judge: judging({ old: away }) }],
  ['waits for ever', { plugins: [slow((template) => (template === 'old' ? Infinity : 0))] }],
])('the new config starts within seconds if only the former one %s', async ([, trouble]) => {
  await using harness = await start(await afterRefusal(), 'new', trouble);
  const accepted = async (ms: number) => (await pass(harness, ms)).filter((one) => one.startsWith('acc'));
  expect(await accepted(HEAD_START_MS + GRACE_MS - 500)).toEqual([]);
  expect(await accepted(1_500)).toEqual(['accepted new']);
});

test.for([9_000, 14_000, 200_000])('checks of %i ms do not let the refused config through', async (ms) => {
  await using harness = await start(await afterRefusal(), 'new', { plugins: [slow(() => ms)] });
  expect(await pass(harness, ms)).toEqual(['accepted old']);
  expect(await pass(harness, ms + 500)).toEqual(['accepted old', 'rejected review: no']);
});

test.for([4_000, 10_000, 11_000, 12_000, 17_000, 135_000])(
  'a validator that is away for %i ms does not let the refused config through',
  async (ms) => {
    await using harness = await start(await afterRefusal(), 'new', {
      judge: judging({ old: away, new: away }),
    });
    await pass(harness, ms);
    harness.judge = undefined;
    expect(await pass(harness, 70_000)).toEqual(['accepted old', 'rejected review: no']);
  },
);

/** Starts where the former config has one more watch, whose objects come by `filled`. */
async function withOtherWatch(
  filled: (signal: AbortSignal) => Promise<unknown>,
  othersMs = 0,
): Promise<Harness> {
  const state = await afterRefusal();
  state.set(NAME, state.get(NAME)!.replace('"slices":', '"more":'));
  return await start(state, 'new', {
    prepare({ source, clock }) {
      source.filled = async (signal) => {
        if (source.watching.at(-1)!.watches.includes('more')) await filled(signal);
        else if (othersMs > 0) await clock.sleep(othersMs, signal);
      };
    },
  });
}

test.for([0, 150_000])('a watch of the former config may take seconds longer than %i ms', async (ms) => {
  await using harness = await withOtherWatch(forEver, ms);
  expect(await pass(harness, ms + HEAD_START_MS - 500)).toEqual([]);
  expect(await pass(harness, 500)).toEqual(['accepted new']);
  expect(harness.source.watching.map(({ signal }) => signal.aborted)).toEqual([false, true]);
});

test('the new config starts at once if a watch of the former one lacks its right', async () => {
  await using harness = await withOtherWatch(forEver);
  harness.source.refusals = ['forbidden'];
  expect(await pass(harness, 500)).toEqual(['accepted new']);
});

test('the new config starts at once if a watch of the former one fails', async () => {
  await using harness = await withOtherWatch(away);
  expect(await story(harness)).toEqual(['accepted new']);
});

test.for(['slices', 'more'])(
  'a kind that both configs miss for a while does not end the attempt (%s)',
  async (watch) => {
    const state = await afterRefusal();
    state.set(NAME, state.get(NAME)!.replace('"slices":', `"${watch}":`));
    await using harness = await start(state, 'new', {
      prepare: ({ source }) => void (source.filled = () => Promise.reject(new Refused('no such kind'))),
    });
    expect(await story(harness)).toEqual(['rejected no such kind']);
    delete harness.source.filled;
    await configure(harness, 'new');
    expect((await story(harness)).slice(1)).toEqual(['accepted old', 'rejected review: no']);
  },
);

test('a former config with other watches is resumed, and each kind is listed once', async () => {
  await using harness = await withOtherWatch(async () => {});
  expect(await story(harness)).toEqual(['accepted old', 'rejected review: no']);
  expect(harness.source.watching).toHaveLength(2);
});

test.for([
  ['has an unknown key', '"unknown":1'],
  ['fails its tests', '"validationTests":{"t":{"assertions":[{"type":"contains","pattern":"absent"}]}}'],
])('the new config starts at once if the former one %s under this program', async ([, more]) => {
  const state = await afterRefusal();
  state.set(NAME, state.get(NAME)!.replace('"haproxyConfig":', `${more},"haproxyConfig":`));
  await using harness = await start(state, 'new');
  expect(await story(harness)).toEqual(['accepted new']);
});

test('a program with one more plugin resumes the former config, with the defaults of that plugin', async () => {
  const plugin = definePlugin({
    name: 'newer',
    apiVersion: 1,
    options: z.strictObject({}),
    config: { key: 'newer', schema: z.string().default('usual') },
    setup() {},
  });
  const state = await afterRefusal();
  for (let starts = 0; starts < 2; starts++) {
    await using harness = await start(state, 'new', { plugins: [{ plugin }] });
    expect(await story(harness)).toEqual(['accepted old', 'rejected review: no']);
    expect(harness.controller.status().config!.owned).toEqual({ newer: 'usual' });
  }
});
