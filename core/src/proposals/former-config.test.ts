import { describe, expect, it } from 'vitest';
import { definePlugin, STATE_STORE, z, type StateStore } from '../contract/index.ts';
import { controllerRig, ingress, rigSpec, type Rig } from '../../../test/core/controller-rig.ts';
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

async function start(store: StateStore, template: string): Promise<Rig> {
  const plugin = definePlugin({
    name: 'store',
    apiVersion: 1,
    options: z.strictObject({}),
    setup: ({ provide }) => provide(STATE_STORE, store),
  });
  return await controllerRig(
    ({ source }) => {
      source.objects['ingresses'] = [ingress('one')];
      source.spec = rigSpec(template);
    },
    (options, engine) => composeController({ ...options, plugins: [...options.plugins, { plugin }] }, engine),
  );
}

async function answer(rig: Rig, name: string, spec: object = {}): Promise<string> {
  const proposal = { watch: 'ingresses', object: ingress(name, spec) };
  const answered = await rig.controller.judgeProposal(proposal, signal);
  return answered.allowed ? 'allowed' : answered.error.message;
}

describe('a controller that starts on a refused configuration', () => {
  it('validates changes with the configuration that was accepted before, and deploys nothing', async () => {
    const store = memoryStore();
    await (await start(store, 'x'))[Symbol.asyncDispose]();
    await using rig = await start(store, 'bad');
    expect(rig.controller.status()).toMatchObject({ phase: 'waiting', problem: { message: 'bad template' } });
    rig.judge = async ({ rendered }, findings) => {
      if ('three' in rendered.plan.backends) findings.add({ severity: 'error', message: 'no three' });
    };
    expect(await answer(rig, 'two')).toBe('allowed');
    expect(await answer(rig, 'three')).toBe('judge: no three');
    expect(await answer(rig, 'two', { fail: true })).toBe('two fails');
    expect(rig.fleet.deployments).toEqual([]);

    rig.source.spec = rigSpec('y');
    rig.source.changed();
    await rig.clock.advance(600);
    await rig.settle();
    expect(rig.controller.status()).toMatchObject({ phase: 'serving' });
    expect(rig.controller.served()?.config.haproxyConfig.template).toBe('y');
    expect(store.documents.get('config')).toContain('"template":"y"');
  });

  it.each([
    ['nothing was accepted before', undefined],
    ['the kept configuration is broken', '{"version":1'],
    ['a newer release wrote it', '{"version":2,"config":{}}'],
  ])('has no answer when %s', async (_, document) => {
    const store = memoryStore();
    if (document !== undefined) store.documents.set('config', document);
    await using rig = await start(store, 'bad');
    await expect(answer(rig, 'two')).rejects.toThrow('no configuration serves yet');
  });
});
