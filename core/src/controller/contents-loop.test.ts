import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import {
  CONTENT_SOURCE,
  ContentMissing,
  definePlugin,
  MAIN_CONFIG,
  TEMPLATE_NAMES,
  type Candidate,
  type Rendered,
} from '../contract/index.ts';
import { controllerHarness, ingress, rigSpec, type Harness } from '../../../test/core/controller-harness.ts';
import { memoryContents, type MemoryContents } from '../../../test/core/memory-contents.ts';
import { createController } from '../../../cli/src/exports/create-controller.ts';

/** A contents plugin over memory; `outside.must` fails while there is nothing. */
function contentsPlugin(source: MemoryContents) {
  return definePlugin({
    name: 'contents',
    apiVersion: 1,
    options: z.strictObject({}),
    setup({ use, provide }) {
      provide(CONTENT_SOURCE, source);
      use(TEMPLATE_NAMES).global({
        name: 'outside',
        doc: '',
        members: [
          { name: 'read', doc: '' },
          { name: 'must', doc: '' },
        ],
        build: ({ contents }) => ({
          read: (key: string) => contents.read(key, {}),
          must(key: string) {
            const text = contents.read(key, {});
            if (text === undefined) throw new ContentMissing(`no content of ${key} yet`);
            return text;
          },
        }),
      });
    },
  });
}

const lines = (...expressions: readonly string[]): string =>
  `{% section "test" %}\n${expressions.map((text) => `# {{ ${text} | word }}\n`).join('')}{% endsection %}\n{% profiles %}\n`;

const A = '(outside.read("a") ?? "none")';
/** Reads a key for every Ingress. */
const perIngress =
  '{% section "test" %}\n{% for i in resources.ingresses.list() %}\n# {{ (outside.read(i.metadata.name) ?? "none") | word }}\n{% endfor %}\n{% endsection %}\n{% profiles %}\n';

function textOf(rendered: Rendered): string {
  return new TextDecoder().decode(rendered.files.read(MAIN_CONFIG));
}

/** The comments of the newest deployment. */
function deployed({ fleet }: Harness): string | undefined {
  const rendered = fleet.deployments.at(-1)?.rendered;
  return rendered === undefined
    ? undefined
    : textOf(rendered)
        .match(/(?<=^# )\S+$/gm)
        ?.join();
}

/** Refuses what holds "bad". */
async function judge(
  { rendered }: Candidate,
  findings: Parameters<NonNullable<Harness['judge']>>[1],
): Promise<void> {
  await Promise.resolve();
  if (/bad/.test(textOf(rendered))) findings.add({ severity: 'error', message: 'it is bad' });
}

async function start(
  template: string,
  prepare: (harness: Omit<Harness, 'controller'>, source: MemoryContents) => void = () => {},
): Promise<Harness & { readonly contents: MemoryContents }> {
  const contents = memoryContents();
  const harness = await controllerHarness(
    (parts) => {
      parts.source.spec = rigSpec(template);
      parts.judge = judge;
      prepare(parts, contents);
    },
    (options) =>
      createController({ ...options, plugins: [...options.plugins, { plugin: contentsPlugin(contents) }] }),
  );
  return Object.assign(harness, { contents });
}

describe('contents', () => {
  it('are wanted by what serves, and sent out only after a synchronous pass', async () => {
    await using harness = await start(lines(A));
    expect(deployed(harness)).toBe('none');
    expect(harness.contents.wanted).toEqual(['a']);
    harness.contents.bring('a', 'one');
    await harness.settle();
    expect(deployed(harness)).toBe('one');
    expect(harness.told).toContain('judged promotion passed');
  });

  it('stay as they were when the next ones are refused, until these change', async () => {
    await using harness = await start(lines(A));
    harness.contents.bring('a', 'one');
    await harness.settle();
    harness.contents.bring('a', 'bad');
    await harness.settle();
    expect(deployed(harness)).toBe('one');
    expect(harness.contents.refused).toEqual(['a=bad']);
    const { length } = harness.told;
    harness.source.put('ingresses', ingress('other'));
    await harness.settle();
    expect(harness.told.slice(length).filter((line) => line.includes('promotion'))).toEqual([]);
    harness.contents.bring('a', 'two');
    await harness.settle();
    expect(deployed(harness)).toBe('two');
  });

  it('are not wanted for a configuration that was taken back while it was judged', async () => {
    await using harness = await start(lines(A));
    const { promise, resolve: answer } = Promise.withResolvers<void>();
    harness.judge = async (_candidate, _findings, _signal, { caller }) => {
      if (caller === 'load-gate') await promise;
    };
    for (const template of [lines(A, '(outside.read("b") ?? "none")'), lines(A)]) {
      harness.source.spec = rigSpec(template);
      harness.source.changed();
      await harness.clock.advance(500);
      await harness.settle();
    }
    answer();
    await harness.settle();
    expect(harness.contents.wanted).toEqual(['a']);
  });

  it('that were refused have another chance under another configuration', async () => {
    await using harness = await start(lines(A));
    harness.contents.bring('a', 'bad');
    await harness.settle();
    expect(deployed(harness)).toBe('none');
    harness.source.spec = rigSpec(lines(`${A}.replace("bad", "good")`));
    harness.source.changed();
    await harness.clock.advance(500);
    await harness.settle();
    expect(deployed(harness)).toBe('good');
  });

  it('wait where a validator gives no verdict, and are tried again', async () => {
    await using harness = await start(lines(A));
    harness.judge = async () => {
      throw new Error('the validator is ill');
    };
    harness.contents.bring('a', 'one');
    await harness.settle();
    expect(harness.contents.refused).toEqual([]);
    expect(harness.contents.accepted().size).toBe(0);
    harness.judge = judge;
    await harness.clock.advance(60_000);
    await harness.settle();
    expect(deployed(harness)).toBe('one');
  });

  it('are not blamed for a bad object that came at the same time', async () => {
    await using harness = await start(
      `{% for i in resources.ingresses.list() %}{% if i.metadata.name === "broken" %}{% do fail("broken") %}{% endif %}{% endfor %}\n${lines(A)}`,
    );
    harness.source.put('ingresses', ingress('broken'));
    harness.contents.bring('a', 'one');
    await harness.settle();
    expect(deployed(harness)).toBe('none');
    expect(harness.contents.refused).toEqual([]);
    harness.source.watching
      .at(-1)!
      .sink.apply('ingresses', { upserts: [], deletes: [{ namespace: 'ns', name: 'broken' }] });
    await harness.clock.advance(60_000);
    await harness.settle();
    expect(deployed(harness)).toBe('one');
  });

  it('are wanted for objects while these are there', async () => {
    await using harness = await start(perIngress);
    harness.source.put('ingresses', ingress('x'));
    await harness.clock.advance(100);
    await harness.settle();
    expect(harness.contents.wanted).toEqual(['x']);
    harness.contents.bring('x', 'one');
    await harness.settle();
    expect(deployed(harness)).toBe('one');
    harness.source.watching
      .at(-1)!
      .sink.apply('ingresses', { upserts: [], deletes: [{ namespace: 'ns', name: 'x' }] });
    await harness.clock.advance(100);
    await harness.settle();
    expect(harness.contents.wanted).toEqual([]);
  });

  it('are not wanted for what an admission asks about', async () => {
    await using harness = await start(perIngress);
    const input = harness.controller.status().input!;
    const watch = input.view.watch('ingresses');
    const proposal = { list: () => [ingress('evil')] };
    const view = {
      ...input.view,
      watches: input.view.watches,
      watch: () => Object.assign(Object.create(watch) as typeof watch, proposal),
    };
    const context = { signal: new AbortController().signal, caller: 'admission' } as const;
    const { rendered } = await harness.controller.pipeline.evaluate({ ...input, view }, context);
    await harness.settle();
    expect(rendered.requests?.map(({ key }) => key)).toEqual(['evil']);
    expect(harness.contents.wanted).toEqual([]);
  });

  it('are there for the first deployment when they can be had', async () => {
    await using harness = await start(lines(A), (_harness, source) => {
      source.attempt = async (keys) => keys.forEach((key) => source.bring(key, 'early'));
    });
    expect(harness.fleet.deployments.map(({ rendered }) => textOf(rendered).includes('# none'))).toEqual([
      false,
    ]);
    expect(deployed(harness)).toBe('early');
    expect(harness.contents.accepted().get('a')).toBe('early');
  });

  it('hold a configuration that can not do without them, and let it go when they come', async () => {
    await using harness = await start(lines('outside.must("a")'));
    expect(harness.controller.status().phase).toBe('waiting');
    expect(harness.controller.status().problem?.message).toContain('no content of a yet');
    expect(harness.contents.wanted).toEqual(['a']);
    harness.contents.bring('a', 'one');
    await harness.settle();
    expect(harness.controller.status().phase).toBe('serving');
    expect(deployed(harness)).toBe('one');
  });

  it('that an object can not do without hold all changes until they come, and it is not blamed', async () => {
    const perObject =
      '{% for i in resources.ingresses.list() %}{% section i.metadata.name, i %}\n# {{ outside.must(i.metadata.name) | word }}\n{% endsection %}{% endfor %}\n{% profiles %}\n';
    await using harness = await start(perObject.replaceAll('%}{%', '%}\n{%'));
    harness.source.put('ingresses', ingress('x'));
    await harness.clock.advance(100);
    await harness.settle();
    expect(harness.contents.wanted).toEqual(['x']);
    expect(harness.controller.status().problem?.message).toContain('no content of x yet');
    harness.contents.bring('x', 'one');
    await harness.settle();
    expect(deployed(harness)).toBe('one');
    expect(harness.controller.status().problem).toBeUndefined();
  });

  it('of a configuration that waits are judged by that one, while the other goes on', async () => {
    await using harness = await start(lines(A));
    harness.source.spec = rigSpec(lines(A, 'outside.must("b")'));
    harness.source.changed();
    await harness.clock.advance(500);
    await harness.settle();
    expect(harness.contents.wanted.toSorted()).toEqual(['a', 'b']);
    harness.contents.bring('b', 'bad');
    await harness.settle();
    expect(deployed(harness)).toBe('none');
    expect(harness.contents.accepted().size).toBe(0);
    harness.contents.bring('b', 'two');
    await harness.settle();
    expect(deployed(harness)).toBe('none,two');
  });

  it('that no pass has used go to no pod before they are judged', async () => {
    await using harness = await start(perIngress);
    // As one that is kept from the last run.
    harness.contents.accept(new Map([['x', 'bad']]));
    harness.source.put('ingresses', ingress('x'));
    await harness.clock.advance(100);
    await harness.settle();
    expect(harness.fleet.deployments.some(({ rendered }) => textOf(rendered).includes('bad'))).toBe(false);
    expect(harness.told).toContain('judged reconcile refused');
  });

  it('are kept up to date by those who do not lead, who send nothing', async () => {
    await using harness = await start(lines(A), (parts) => {
      parts.term.current = { leader: false, epoch: 1, signal: new AbortController().signal };
    });
    harness.contents.bring('a', 'one');
    await harness.settle();
    expect(harness.contents.accepted().get('a')).toBe('one');
    expect(harness.fleet.deployments).toEqual([]);
  });
});
