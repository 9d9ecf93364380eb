import { describe, expect, it } from 'vitest';
import { Held, Retry, type ConfigVersion } from '../contract/index.ts';
import { controllerRig, rigSpec, type Rig } from '../../../test/core/controller-rig.ts';

const QUIET = 600;

const version = (generation: number): ConfigVersion => ({
  namespace: 'ns',
  name: 'haptic',
  uid: 'u',
  generation,
});

/** What observers were told of the configuration: the generation, with the reason of a rejection. */
async function start(prepare: (rig: Rig) => void): Promise<{ readonly rig: Rig; readonly told: string[] }> {
  const told: string[] = [];
  const rig = await controllerRig((made) => {
    made.source.version = version(1);
    made.source.spec = rigSpec('x');
    const { configAccepted, configRejected } = made.controller.host.hooks;
    configAccepted.tap('test', (_config, about) => void told.push(`${about?.generation} accepted`));
    configRejected.tap(
      'test',
      (_error, { reason, version: about }) => void told.push(`${about?.generation} ${reason}`),
    );
    prepare(made);
  });
  return { rig, told };
}

describe('a configuration that is refused', () => {
  it.each<[string, (rig: Rig) => void, string]>([
    ['what does not merge', (rig) => (rig.source.spec = { unknown: 1 }), '1 ConfigInvalid'],
    ['templates that do not compile', (rig) => (rig.source.spec = rigSpec('bad')), '1 ConfigInvalid'],
    [
      'HAProxy',
      (rig) => {
        rig.judge = async (_candidate, findings) => findings.add({ severity: 'error', message: 'no' });
      },
      '1 HAProxyValidationFailed',
    ],
    [
      'another judge',
      (rig) => {
        rig.external = async (_candidate, findings) => findings.add({ severity: 'error', message: 'no' });
      },
      '1 LoadGateFailed',
    ],
    [
      'a missing library',
      (rig) => {
        rig.source.load = () => Promise.reject(new Held('LibraryMissing', [{ where: '', message: 'gone' }]));
      },
      '1 LibraryMissing',
    ],
  ])('is so for a reason: %s', async (_what, prepare, expected) => {
    const { rig, told } = await start(prepare);
    await using _rig = rig;
    expect(told).toEqual([expected]);
  });
});

describe('the version of a configuration', () => {
  it('is told again when another one says the same', async () => {
    const { rig, told } = await start(() => {});
    await using _rig = rig;
    for (const generation of [1, 2]) {
      rig.source.version = version(generation);
      rig.source.changed();
      await rig.clock.advance(QUIET);
      await rig.settle();
    }
    expect(told).toEqual(['1 accepted', '2 accepted']);
  });

  it('is that of the mend, where what was wrong is taken back', async () => {
    const { rig, told } = await start(() => {});
    await using _rig = rig;
    for (const [generation, template] of [
      [2, 'bad'],
      [3, 'x'],
    ] as const) {
      rig.source.version = version(generation);
      rig.source.spec = rigSpec(template);
      rig.source.changed();
      await rig.clock.advance(QUIET);
      await rig.settle();
    }
    expect(told).toEqual(['1 accepted', '2 ConfigInvalid', '3 accepted']);
  });
});

describe('a configuration that cannot be loaded', () => {
  const UNLOADABLE = { unknown: 1 };

  async function pass(rig: Rig, ms: number): Promise<void> {
    await rig.settle();
    await rig.clock.advance(ms);
    await rig.settle();
  }

  async function change(rig: Rig, generation: number, spec: object): Promise<void> {
    rig.source.version = version(generation);
    rig.source.spec = spec;
    rig.source.changed();
    await pass(rig, QUIET);
  }

  it.each(['runs', 'awaits a retry'])('cancels the validation of its predecessor, which %s', async (how) => {
    const { rig, told } = await start(() => {});
    await using _rig = rig;
    const { promise, resolve: answer } = Promise.withResolvers<void>();
    rig.external = () => (how === 'runs' ? promise : Promise.reject(new Retry('no answer')));
    await change(rig, 2, rigSpec('second'));
    await change(rig, 3, UNLOADABLE);
    rig.external = undefined;
    answer();
    await pass(rig, 120_000);
    expect(told).toEqual(['1 accepted', '3 ConfigInvalid']);
    expect(rig.controller.status().config?.haproxyConfig.template).toBe('x');
    expect(rig.controller.status().problem?.message).toContain('unknown');
  });

  it('cancels the first validation, too, and the controller waits for a valid one', async () => {
    const { promise, resolve: answer } = Promise.withResolvers<void>();
    const { rig, told } = await start((made) => void (made.external = () => promise));
    await using _rig = rig;
    await change(rig, 2, UNLOADABLE);
    answer();
    await pass(rig, 120_000);
    expect(rig.fleet.deployments).toEqual([]);
    await change(rig, 3, rigSpec('x'));
    expect(told).toEqual(['2 ConfigInvalid', '3 accepted']);
    expect(rig.controller.status().problem).toBeUndefined();
  });

  it.each([
    ['before', 'passes'],
    ['before', 'is refused'],
    ['after', 'passes'],
    ['after', 'is refused'],
  ])('stays reported when a kind appears %s it, and the serving one %s with it', async (when, verdict) => {
    const { rig, told } = await start(() => {});
    await using _rig = rig;
    rig.external = async (_candidate, findings, _signal, { caller }) => {
      if (verdict === 'is refused' && caller === 'load-gate')
        findings.add({ severity: 'error', message: 'no' });
    };
    // The generation stays, as when only a library changes.
    if (when === 'after') await change(rig, 1, UNLOADABLE);
    rig.source.watching[0]!.sink.replace('gateways', []);
    if (when === 'before') await change(rig, 1, UNLOADABLE);
    await pass(rig, 10_000);
    const { config, problem } = rig.controller.status();
    expect('gateways' in config!.watchedResources).toBe(verdict === 'passes');
    expect(problem?.message).toContain('unknown');
    expect(told.at(-1)).toBe('1 ConfigInvalid');
    rig.external = undefined;
    await change(rig, 1, rigSpec('x'));
    expect(told.at(-1)).toBe('1 accepted');
    expect(rig.controller.status().problem).toBeUndefined();
  });
});
