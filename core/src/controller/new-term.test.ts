import { expect, it } from 'vitest';
import {
  CONTENT_SOURCE,
  definePlugin,
  MAIN_CONFIG,
  Retry,
  STATE_STORE,
  TEMPLATE_NAMES,
  z,
  type KubeObject,
  type Rendered,
  type StateStore,
} from '../contract/index.ts';
import { Revisions } from '../quarantine/identity.ts';
import { basisOf } from '../quarantine/reference.ts';
import {
  controllerHarness,
  ingress,
  rigSpec,
  type ValidatorRun,
  type Harness,
} from '../../../test/core/controller-harness.ts';
import { memoryContents, type MemoryContents } from '../../../test/core/memory-contents.ts';
import { memoryStateStore } from '../../../test/core/quarantine-harness.ts';
import { createController } from '../../../cli/src/exports/create-controller.ts';

const template = (name: string): string => `{% section "test" %}
# ${name}
# {{ (outside.read("a") ?? "none") | word }}
{% for i in resources.ingresses.list() %}
# {{ i.spec.text | word }}
{% endfor %}
{% endsection %}
{% profiles %}
`;

const saying = (name: string, text: string): KubeObject => ingress(name, { text });

/** The comments in it. */
function shown({ files }: Rendered): string {
  const text = new TextDecoder().decode(files.read(MAIN_CONFIG));
  return [...text.matchAll(/^# (\S+)$/gm)].map(([, word]) => word).join(' ');
}

/** What was sent out. */
function sent({ fleet }: Harness): readonly string[] {
  return fleet.deployments.map(({ rendered }) => shown(rendered));
}

/** A controller that does not lead; whoever does has come to hold the Ingress `bad` since it started. */
async function follower(): Promise<
  Harness & { readonly contents: MemoryContents; readonly store: StateStore }
> {
  const contents = memoryContents();
  const store = memoryStateStore();
  const plugin = definePlugin({
    name: 'surroundings',
    apiVersion: 1,
    options: z.strictObject({}),
    setup({ provide, use }) {
      provide(STATE_STORE, store);
      provide(CONTENT_SOURCE, contents);
      use(TEMPLATE_NAMES).global({
        name: 'outside',
        doc: '',
        members: [{ name: 'read', doc: '' }],
        build: (input) => ({ read: (key: string) => input.contents.read(key, {}) }),
      });
    },
  });
  const harness = await controllerHarness(
    ({ source, term }) => {
      source.spec = rigSpec(template('first'));
      source.objects['ingresses'] = [saying('bad', 'worse'), saying('good', 'fine')];
      term.current = { leader: false, epoch: 1, signal: new AbortController().signal };
    },
    (options) => createController({ ...options, plugins: [...options.plugins, { plugin }] }),
  );
  const { view, config, fleet } = harness.controller.status().input!;
  const entry = {
    watch: 'ingresses',
    object: { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', namespace: 'ns', name: 'bad' },
    revision: new Revisions().of(view.watch('ingresses').get('ns', 'bad')!),
    reason: 'the HAProxy of a pod refused it, which no validator does',
    instead: 'nothing',
    since: harness.clock.wall(),
    refusedAt: harness.clock.wall(),
    basis: basisOf(config, fleet),
    doubtful: false,
  };
  store.documents.set('quarantine', JSON.stringify({ version: 1, entries: [entry], offences: [] }));
  return Object.assign(harness, { contents, store });
}

function lead(harness: Harness): void {
  harness.term.current = { leader: true, epoch: 2, signal: new AbortController().signal };
}

/** A validator that answers this caller only when it is told to. */
function waiting(caller: string): { readonly judge: ValidatorRun; readonly answer: () => void } {
  const { promise, resolve } = Promise.withResolvers<void>();
  return {
    judge: async (_candidate, _findings, _signal, context) => {
      if (context.caller === caller) await promise;
    },
    answer: resolve,
  };
}

it('a term that begins while contents are judged sends out nothing that its predecessor held', async () => {
  await using harness = await follower();
  const { judge, answer } = waiting('promotion');
  harness.judge = judge;
  // Both are looked at in the same moment.
  harness.contents.bring('a', 'text');
  harness.source.put('ingresses', saying('good', 'better'));
  await harness.settle();
  lead(harness);
  answer();
  await harness.settle();
  expect(sent(harness)).toEqual(['first text better']);
});

it('nor does one that begins while a configuration is judged', async () => {
  await using harness = await follower();
  const { judge, answer } = waiting('load-gate');
  harness.judge = judge;
  harness.source.spec = rigSpec(template('second'));
  harness.source.changed();
  await harness.clock.advance(500);
  await harness.settle();
  lead(harness);
  answer();
  await harness.settle();
  expect(sent(harness)).toEqual(['second none fine']);
});

it.each([1, 4])('nor does one that begins while it is judged once more, repeat %i', async (repeats) => {
  await using harness = await follower();
  const judged: string[] = [];
  let waits = waiting('load-gate');
  harness.contents.bring('a', 'text-0');
  await harness.settle();
  harness.judge = async (candidate, findings, signal, context) => {
    if (context.caller === 'load-gate') judged.push(shown(candidate.rendered));
    await waits.judge(candidate, findings, signal, context);
  };
  harness.source.spec = rigSpec(template('second'));
  harness.source.changed();
  await harness.clock.advance(500);
  await harness.settle();
  for (let repeat = 1; repeat <= repeats; repeat++) {
    // What is accepted meanwhile is to be in it.
    harness.contents.bring('a', `text-${repeat}`);
    await harness.settle();
    const { answer } = waits;
    waits = waiting('load-gate');
    answer();
    await harness.settle();
  }
  lead(harness);
  waits.answer();
  await harness.settle();
  const text = `text-${repeats}`;
  expect(judged.slice(repeats)).toEqual([`second ${text} worse fine`, `second ${text} fine`]);
  expect(sent(harness)).toEqual([`second ${text} fine`]);
});

it('nor what it takes up while a configuration is judged, though nothing goes out before that has passed', async () => {
  await using harness = await follower();
  const { judge, answer } = waiting('load-gate');
  harness.judge = async (candidate, findings, signal, context) => {
    if (context.caller === 'reconcile') throw new Retry('no verdict now');
    await judge(candidate, findings, signal, context);
  };
  harness.source.spec = rigSpec(template('second'));
  harness.source.changed();
  await harness.clock.advance(500);
  await harness.settle();
  lead(harness);
  harness.source.put('ingresses', saying('good', 'better'));
  await harness.settle();
  await harness.clock.advance(50);
  await harness.settle();
  expect(sent(harness)).toEqual([]);
  expect(harness.controller.status().problem?.message).toContain('no verdict now');
  answer();
  await harness.settle();
  expect(sent(harness)).toEqual(['second none better']);
});

it('a store that never answers keeps no leader from its work', async () => {
  await using harness = await follower();
  const { promise } = Promise.withResolvers<undefined>();
  harness.store.read = () => promise;
  lead(harness);
  harness.source.put('ingresses', saying('good', 'better'));
  await harness.settle();
  await harness.clock.advance(50);
  await harness.settle();
  expect(sent(harness)).toEqual([]);
  await harness.clock.advance(5_000);
  await harness.settle();
  expect(sent(harness)).toEqual(['first none worse better']);
  expect(harness.log.records.map(({ message }) => message)).toContain(
    'cannot read the state of the previous leader',
  );
});
