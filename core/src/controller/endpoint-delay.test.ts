import { describe, expect, it } from 'vitest';
import {
  CONTENT_SOURCE,
  definePlugin,
  MAIN_CONFIG,
  STATE_STORE,
  TEMPLATE_NAMES,
  z,
  type StateStore,
} from '../contract/index.ts';
import {
  controllerHarness,
  ingress,
  rigSpec,
  type ValidatorRun,
  type Harness,
} from '../../../test/core/controller-harness.ts';
import { memoryContents } from '../../../test/core/memory-contents.ts';
import { memoryStateStore } from '../../../test/core/quarantine-harness.ts';
import { createController } from '../../../cli/src/exports/create-controller.ts';

const KEYS = 'abcdefgh'.split('');
const template = `{% section "test" %}
${KEYS.map((key) => `# {{ (outside.read("${key}") ?? "none") | word }}\n`).join('')}{% for i in resources.ingresses.list() %}
# ingress-{{ i.metadata.name | word }}
{% endfor %}
{% endsection %}
{% profiles %}
`;

const textOf = ({ files }: Harness['released'][number]): string =>
  new TextDecoder().decode(files.read(MAIN_CONFIG));

/** Whether an Ingress reaches the pods without any time passing: renders of the rig take none. */
async function goesOut(harness: Harness, name: string): Promise<boolean> {
  harness.source.put('ingresses', ingress(name));
  await harness.settle();
  // The debounce interval.
  await harness.clock.advance(50);
  await harness.settle();
  return harness.fleet.deployments.some(({ rendered }) => textOf(rendered).includes(`ingress-${name}`));
}

async function start(store: StateStore = memoryStateStore()) {
  const contents = memoryContents();
  const plugin = definePlugin({
    name: 'contents',
    apiVersion: 1,
    options: z.strictObject({}),
    setup({ provide, use }) {
      provide(CONTENT_SOURCE, contents);
      provide(STATE_STORE, store);
      use(TEMPLATE_NAMES).global({
        name: 'outside',
        doc: '',
        members: [{ name: 'read', doc: '' }],
        build: (input) => ({ read: (key: string) => input.contents.read(key, {}) }),
      });
    },
  });
  const harness = await controllerHarness(
    ({ source }) => void (source.spec = rigSpec(template)),
    (options) => createController({ ...options, plugins: [...options.plugins, { plugin }] }),
  );
  return Object.assign(harness, { contents });
}

/** Hangs in its first run until it is called off, and answers in all others. */
function hangingOnce(): ValidatorRun {
  let runs = 0;
  return async (_candidate, _findings, signal) => {
    if (runs++ > 0) return;
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
  };
}

describe('a change of objects goes out within one render', () => {
  it('while changed contents are judged', async () => {
    await using harness = await start();
    harness.judge = async ({ rendered }, findings, signal) => {
      await harness.clock.sleep(1_000, signal);
      if (textOf(rendered).includes('bad')) findings.add({ severity: 'error', message: 'bad' });
    };
    for (const key of KEYS) harness.contents.bring(key, key === 'h' ? 'bad' : `new-${key}`);
    await harness.clock.advance(1);
    expect(await goesOut(harness, 'one')).toBe(true);
    await harness.clock.advance(60_000);
    await harness.settle();
    expect(harness.contents.refused).toEqual(['h=bad']);
    expect(textOf(harness.fleet.deployments.at(-1)!.rendered)).toMatch(
      /# new-a\n[^]*# none\n# ingress-one\n/,
    );
  });

  it.each(['external', 'custom'] as const)(
    'while a validator of kind %s hangs over the change before',
    async (kind) => {
      await using harness = await start();
      harness[kind] = hangingOnce();
      expect(await goesOut(harness, 'one')).toBe(false);
      expect(await goesOut(harness, 'two')).toBe(true);
    },
  );

  it('while HAProxy hangs over the change before', async () => {
    await using harness = await start();
    harness.judge = hangingOnce();
    expect(await goesOut(harness, 'one')).toBe(true);
    expect(await goesOut(harness, 'two')).toBe(true);
  });

  it('while the state store answers nothing', async () => {
    const store = memoryStateStore();
    await using harness = await start(store);
    const { promise: hung, resolve: answer } = Promise.withResolvers<undefined>();
    store.read = () => hung;
    store.write = () => hung;
    // Quarantined objects are kept in the store.
    harness.judge = async ({ rendered }, findings) => {
      if (textOf(rendered).includes('ingress-bad')) findings.add({ severity: 'error', message: 'bad' });
    };
    await goesOut(harness, 'bad');
    expect(await goesOut(harness, 'one')).toBe(true);
    answer(undefined);
  });
});
