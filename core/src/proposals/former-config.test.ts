import { describe, expect, it } from 'vitest';
import { definePlugin, STATE_STORE, z, type StateStore } from '../contract/index.ts';
import { controllerHarness, ingress, rigSpec, type Harness } from '../../../test/core/controller-harness.ts';
import { composeController } from '../../../cli/src/exports/create-controller.ts';

const { signal } = new AbortController();

/** A state store that outlives the controllers of a test. */
function memoryStore(): StateStore & { readonly documents: Map<string, string> } {
  const documents = new Map<string, string>();
  return {
    documents,
    read: async (name) => documents.get(name),
    write: async (name, document) => void documents.set(name, document),
  };
}

async function start(store: StateStore, template: string): Promise<Harness> {
  const plugin = definePlugin({
    name: 'store',
    apiVersion: 1,
    options: z.strictObject({}),
    setup: ({ provide }) => provide(STATE_STORE, store),
  });
  return await controllerHarness(
    ({ source }) => {
      source.objects['ingresses'] = [ingress('one')];
      source.spec = rigSpec(template);
    },
    (options, engine) => composeController({ ...options, plugins: [...options.plugins, { plugin }] }, engine),
  );
}

async function answer(harness: Harness, name: string, spec: object = {}): Promise<string> {
  const proposal = { watch: 'ingresses', object: ingress(name, spec) };
  const answered = await harness.controller.validateProposal(proposal, signal);
  return answered.allowed ? 'allowed' : answered.error.message;
}

describe('a controller that starts on a refused configuration', () => {
  it('validates changes with the configuration that was accepted before, and deploys nothing', async () => {
    const store = memoryStore();
    await (await start(store, 'x'))[Symbol.asyncDispose]();
    await using harness = await start(store, 'bad');
    expect(harness.controller.status()).toMatchObject({
      phase: 'waiting',
      problem: { message: 'bad template' },
    });
    harness.judge = async ({ rendered }, findings) => {
      if ('three' in rendered.plan.backends) findings.add({ severity: 'error', message: 'no three' });
    };
    expect(await answer(harness, 'two')).toBe('allowed');
    expect(await answer(harness, 'three')).toBe('judge: no three');
    expect(await answer(harness, 'two', { fail: true })).toBe('two fails');
    expect(harness.fleet.deployments).toEqual([]);

    harness.source.spec = rigSpec('y');
    harness.source.changed();
    await harness.clock.advance(600);
    await harness.settle();
    expect(harness.controller.status()).toMatchObject({ phase: 'serving' });
    expect(harness.controller.served()?.config.haproxyConfig.template).toBe('y');
    expect(store.documents.get('config')).toContain('"template":"y"');
  });

  it.each([
    ['nothing was accepted before', undefined],
    ['the kept configuration is broken', '{"version":1'],
    ['a newer release wrote it', '{"version":2,"config":{}}'],
  ])('has no answer when %s', async (_, document) => {
    const store = memoryStore();
    if (document !== undefined) store.documents.set('config', document);
    await using harness = await start(store, 'bad');
    await expect(answer(harness, 'two')).rejects.toThrow('no configuration serves yet');
  });
});
