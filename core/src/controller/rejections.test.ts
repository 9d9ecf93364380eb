import { describe, expect, it } from 'vitest';
import { Held, Retry, type ConfigVersion } from '../contract/index.ts';
import { controllerHarness, rigSpec, type Harness } from '../../../test/core/controller-harness.ts';

const QUIET = 600;

const version = (generation: number): ConfigVersion => ({
  namespace: 'ns',
  name: 'haptic',
  uid: 'u',
  generation,
});

/** What observers were told of the configuration: the generation, with the reason of a rejection. */
async function start(
  prepare: (harness: Harness) => void,
): Promise<{ readonly harness: Harness; readonly told: string[] }> {
  const told: string[] = [];
  const harness = await controllerHarness((made) => {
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
  return { harness, told };
}

describe('a configuration that is refused', () => {
  it.each<[string, (harness: Harness) => void, string]>([
    ['what does not merge', (harness) => (harness.source.spec = { unknown: 1 }), '1 ConfigInvalid'],
    ['templates that do not compile', (harness) => (harness.source.spec = rigSpec('bad')), '1 ConfigInvalid'],
    [
      'HAProxy',
      (harness) => {
        harness.judge = async (_candidate, findings) => findings.add({ severity: 'error', message: 'no' });
      },
      '1 HAProxyValidationFailed',
    ],
    [
      'another validator',
      (harness) => {
        harness.external = async (_candidate, findings) => findings.add({ severity: 'error', message: 'no' });
      },
      '1 LoadGateFailed',
    ],
    [
      'a missing library',
      (harness) => {
        harness.source.load = () =>
          Promise.reject(new Held('LibraryMissing', [{ where: '', message: 'gone' }]));
      },
      '1 LibraryMissing',
    ],
  ])('is so for a reason: %s', async (_what, prepare, expected) => {
    const { harness, told } = await start(prepare);
    await using _harness = harness;
    expect(told).toEqual([expected]);
  });
});

describe('the version of a configuration', () => {
  it('is told again when another one says the same', async () => {
    const { harness, told } = await start(() => {});
    await using _harness = harness;
    for (const generation of [1, 2]) {
      harness.source.version = version(generation);
      harness.source.changed();
      await harness.clock.advance(QUIET);
      await harness.settle();
    }
    expect(told).toEqual(['1 accepted', '2 accepted']);
  });

  it('is that of the mend, where what was wrong is taken back', async () => {
    const { harness, told } = await start(() => {});
    await using _harness = harness;
    for (const [generation, template] of [
      [2, 'bad'],
      [3, 'x'],
    ] as const) {
      harness.source.version = version(generation);
      harness.source.spec = rigSpec(template);
      harness.source.changed();
      await harness.clock.advance(QUIET);
      await harness.settle();
    }
    expect(told).toEqual(['1 accepted', '2 ConfigInvalid', '3 accepted']);
  });
});

describe('a configuration that cannot be loaded', () => {
  const UNLOADABLE = { unknown: 1 };

  async function pass(harness: Harness, ms: number): Promise<void> {
    await harness.settle();
    await harness.clock.advance(ms);
    await harness.settle();
  }

  async function change(harness: Harness, generation: number, spec: object): Promise<void> {
    harness.source.version = version(generation);
    harness.source.spec = spec;
    harness.source.changed();
    await pass(harness, QUIET);
  }

  it.each(['runs', 'awaits a retry'])('cancels the validation of its predecessor, which %s', async (how) => {
    const { harness, told } = await start(() => {});
    await using _harness = harness;
    const { promise, resolve: answer } = Promise.withResolvers<void>();
    harness.external = () => (how === 'runs' ? promise : Promise.reject(new Retry('no answer')));
    await change(harness, 2, rigSpec('second'));
    await change(harness, 3, UNLOADABLE);
    harness.external = undefined;
    answer();
    await pass(harness, 120_000);
    expect(told).toEqual(['1 accepted', '3 ConfigInvalid']);
    expect(harness.controller.status().config?.haproxyConfig.template).toBe('x');
    expect(harness.controller.status().problem?.message).toContain('unknown');
  });

  it('cancels the first validation, too, and the controller waits for a valid one', async () => {
    const { promise, resolve: answer } = Promise.withResolvers<void>();
    const { harness, told } = await start((made) => void (made.external = () => promise));
    await using _harness = harness;
    await change(harness, 2, UNLOADABLE);
    answer();
    await pass(harness, 120_000);
    expect(harness.fleet.deployments).toEqual([]);
    await change(harness, 3, rigSpec('x'));
    expect(told).toEqual(['2 ConfigInvalid', '3 accepted']);
    expect(harness.controller.status().problem).toBeUndefined();
  });

  it.each([
    ['before', 'passes'],
    ['before', 'is refused'],
    ['after', 'passes'],
    ['after', 'is refused'],
  ])('stays reported when a kind appears %s it, and the serving one %s with it', async (when, verdict) => {
    const { harness, told } = await start(() => {});
    await using _harness = harness;
    harness.external = async (_candidate, findings, _signal, { caller }) => {
      if (verdict === 'is refused' && caller === 'load-gate')
        findings.add({ severity: 'error', message: 'no' });
    };
    // The generation stays, as when only a library changes.
    if (when === 'after') await change(harness, 1, UNLOADABLE);
    harness.source.watching[0]!.sink.replace('gateways', []);
    if (when === 'before') await change(harness, 1, UNLOADABLE);
    await pass(harness, 10_000);
    const { config, problem } = harness.controller.status();
    expect('gateways' in config!.watchedResources).toBe(verdict === 'passes');
    expect(problem?.message).toContain('unknown');
    expect(told.at(-1)).toBe('1 ConfigInvalid');
    harness.external = undefined;
    await change(harness, 1, rigSpec('x'));
    expect(told.at(-1)).toBe('1 accepted');
    expect(harness.controller.status().problem).toBeUndefined();
  });
});
