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
  controllerRig,
  ingress,
  rigSpec,
  type ValidatorRun,
  type Rig,
} from '../../../test/core/controller-rig.ts';
import { memoryContents } from '../../../test/core/memory-contents.ts';
import { memoryStateStore } from '../../../test/core/quarantine-rig.ts';
import { createController } from '../../../cli/src/exports/create-controller.ts';

const KEYS = 'abcdefgh'.split('');
const template = `{% section "test" %}
${KEYS.map((key) => `# {{ (outside.read("${key}") ?? "none") | word }}\n`).join('')}{% for i in resources.ingresses.list() %}
# ingress-{{ i.metadata.name | word }}
{% endfor %}
{% endsection %}
{% profiles %}
`;

const textOf = ({ files }: Rig['released'][number]): string =>
  new TextDecoder().decode(files.read(MAIN_CONFIG));

/** Whether an Ingress reaches the pods without any time passing: renders of the rig take none. */
async function goesOut(rig: Rig, name: string): Promise<boolean> {
  rig.source.put('ingresses', ingress(name));
  await rig.settle();
  // The debounce interval.
  await rig.clock.advance(50);
  await rig.settle();
  return rig.fleet.deployments.some(({ rendered }) => textOf(rendered).includes(`ingress-${name}`));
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
  const rig = await controllerRig(
    ({ source }) => void (source.spec = rigSpec(template)),
    (options) => createController({ ...options, plugins: [...options.plugins, { plugin }] }),
  );
  return Object.assign(rig, { contents });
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
    await using rig = await start();
    rig.judge = async ({ rendered }, findings, signal) => {
      await rig.clock.sleep(1_000, signal);
      if (textOf(rendered).includes('bad')) findings.add({ severity: 'error', message: 'bad' });
    };
    for (const key of KEYS) rig.contents.bring(key, key === 'h' ? 'bad' : `new-${key}`);
    await rig.clock.advance(1);
    expect(await goesOut(rig, 'one')).toBe(true);
    await rig.clock.advance(60_000);
    await rig.settle();
    expect(rig.contents.refused).toEqual(['h=bad']);
    expect(textOf(rig.fleet.deployments.at(-1)!.rendered)).toMatch(/# new-a\n[^]*# none\n# ingress-one\n/);
  });

  it.each(['external', 'custom'] as const)(
    'while a judge of kind %s hangs over the change before',
    async (kind) => {
      await using rig = await start();
      rig[kind] = hangingOnce();
      expect(await goesOut(rig, 'one')).toBe(false);
      expect(await goesOut(rig, 'two')).toBe(true);
    },
  );

  it('while HAProxy hangs over the change before', async () => {
    await using rig = await start();
    rig.judge = hangingOnce();
    expect(await goesOut(rig, 'one')).toBe(true);
    expect(await goesOut(rig, 'two')).toBe(true);
  });

  it('while the state store answers nothing', async () => {
    const store = memoryStateStore();
    await using rig = await start(store);
    const { promise: hung, resolve: answer } = Promise.withResolvers<undefined>();
    store.read = () => hung;
    store.write = () => hung;
    // Quarantined objects are kept in the store.
    rig.judge = async ({ rendered }, findings) => {
      if (textOf(rendered).includes('ingress-bad')) findings.add({ severity: 'error', message: 'bad' });
    };
    await goesOut(rig, 'bad');
    expect(await goesOut(rig, 'one')).toBe(true);
    answer(undefined);
  });
});
