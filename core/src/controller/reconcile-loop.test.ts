import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { MAIN_CONFIG, Refused, type Deployment } from '../contract/index.ts';
import { controllerHarness, ingress, rigSpec, type Harness } from '../../../test/core/controller-harness.ts';

function backendsOf({ rendered }: Deployment): readonly string[] {
  return Object.keys(rendered.plan.backends);
}

function configOf({ rendered }: Deployment): string {
  return new TextDecoder().decode(rendered.files.read(MAIN_CONFIG));
}

function deployed(harness: Harness): readonly (readonly string[])[] {
  return harness.fleet.deployments.map(backendsOf);
}

const failingTest = {
  validationTests: {
    speaks: { assertions: [{ type: 'contains', target: 'haproxy.cfg', pattern: 'no such words' }] },
  },
};

const refusing: Harness['judge'] = async (_candidate, findings) =>
  findings.add({ severity: 'error', message: 'no' });
const throwing: Harness['judge'] = async () => {
  throw new Error('the validator is broken');
};

describe('at start', () => {
  it('loads, fills the store, passes the gate and deploys what passed', async () => {
    await using harness = await controllerHarness(({ source }) => {
      source.objects['ingresses'] = [ingress('one')];
    });
    expect(harness.told).toEqual([
      'rendered load-gate',
      'judged load-gate passed',
      'accepted x',
      'applied a=reload',
    ]);
    expect(deployed(harness)).toEqual([['one']]);
    expect(harness.fleet.deployments[0]).toMatchObject({ validated: true });
    expect(harness.controller.status()).toMatchObject({ phase: 'serving' });
  });

  it('asks the source again after it gave a watch up', async () => {
    await using harness = await controllerHarness(({ source }) => {
      source.filled = () => Promise.reject(new Refused('the API server serves no ingresses'));
    });
    expect(harness.told).toEqual(['rejected the API server serves no ingresses']);
    harness.source.filled = () => Promise.resolve();
    harness.source.changed();
    await harness.clock.advance(1_000);
    await harness.settle();
    expect(harness.controller.status()).toMatchObject({ phase: 'serving' });
    expect(harness.controller.status().problem).toBeUndefined();
  });

  it.each([
    ['a template that does not compile', rigSpec('bad'), 'rejected bad template'],
    [
      'a test that fails',
      rigSpec('x', failingTest),
      expect.stringMatching(/validation test "speaks".*no such words/),
    ],
    ['an unknown key', rigSpec('x', { haproxyConfg: 1 }), expect.stringMatching(/^rejected .*haproxyConfg/)],
  ])('deploys nothing for %s, and tries again when the configuration changes', async (_what, spec, told) => {
    await using harness = await controllerHarness(({ source }) => {
      source.spec = spec;
    });
    expect(harness.told.at(-1)).toEqual(told);
    expect(harness.controller.status()).toMatchObject({ phase: 'waiting', problem: expect.any(Error) });
    const { length } = harness.told;
    await harness.clock.advance(600_000);
    expect(harness.told).toHaveLength(length);
    harness.source.spec = rigSpec('good');
    harness.source.changed();
    await harness.clock.advance(500);
    await harness.settle();
    expect(harness.told.slice(-2)).toEqual(['accepted good', 'applied a=reload']);
    expect(harness.controller.status().problem).toBeUndefined();
  });

  it('deploys nothing that a validator refuses, and tries again when an object changes', async () => {
    await using harness = await controllerHarness((harness) => {
      harness.judge = refusing;
    });
    expect(harness.told).toEqual(['rendered load-gate', 'judged load-gate refused', 'rejected judge: no']);
    harness.judge = undefined;
    harness.source.put('ingresses', ingress('one'));
    await harness.clock.advance(50);
    await harness.settle();
    expect(harness.told.slice(-2)).toEqual(['accepted x', 'applied a=reload']);
    expect(deployed(harness)).toEqual([['one']]);
  });

  it('tries again by itself when there was no verdict', async () => {
    await using harness = await controllerHarness((harness) => {
      harness.judge = throwing;
    });
    expect(harness.told).toEqual(['rendered load-gate']);
    harness.judge = undefined;
    await harness.clock.advance(1_000);
    await harness.settle();
    expect(harness.told.slice(-2)).toEqual(['accepted x', 'applied a=reload']);
  });

  it('names a required watch that is not served', async () => {
    await using harness = await controllerHarness(({ source }) => {
      source.objects['ingresses'] = 'not served';
    });
    expect(harness.told[0]).toMatch(/^rejected watchedResources.ingresses: .* is not served/);
  });

  it('tries a source again that breaks its promise or fails', async () => {
    await using harness = await controllerHarness(({ source }) => {
      source.load = async () => {
        throw new Error('disk on fire');
      };
    });
    expect(harness.told).toEqual(['rejected source: load failed: disk on fire']);
    delete harness.source.load;
    await harness.clock.advance(1_000);
    await harness.settle();
    expect(harness.told).toContain('accepted x');
  });
});

describe('a profile that no backend has any more', () => {
  async function withoutBackends(judge: Harness['judge']): Promise<Deployment['rendered']['plan']> {
    await using harness = await controllerHarness(({ source }) => {
      source.objects['ingresses'] = [ingress('one')];
    });
    harness.judge = judge;
    const deletes = [{ namespace: 'ns', name: 'one' }];
    harness.source.watching.at(-1)!.sink.apply('ingresses', { upserts: [], deletes });
    await harness.settle();
    await harness.clock.advance(50);
    await harness.settle();
    const { plan } = harness.fleet.deployments.at(-1)!.rendered;
    expect(Object.keys(plan.backends)).toEqual([]);
    return plan;
  }

  it('stays in the file', async () => {
    expect(Object.keys((await withoutBackends(undefined)).profiles)).toHaveLength(1);
  });

  it('is not what a render is refused for', async () => {
    const refusingProfiles: Harness['judge'] = async ({ rendered }, findings) => {
      if (Object.keys(rendered.plan.profiles).length > 0) findings.add({ severity: 'error', message: 'no' });
    };
    expect(Object.keys((await withoutBackends(refusingProfiles)).profiles)).toEqual([]);
  });
});

describe('a change of objects', () => {
  it('is rendered, judged and deployed at once, and named in the log', async () => {
    await using harness = await controllerHarness();
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    expect(deployed(harness)).toEqual([[], ['one']]);
    expect(harness.fleet.deployments[1]!.plans[0]!.reasons).toContain('backend_added:one');
    const line = harness.log.records.find(({ message }) => message === 'reconciled');
    expect(line?.fields).toMatchObject({ changes: ['added ingresses ns/one'], verdict: 'pending' });
    expect(harness.told.slice(-3)).toEqual([
      'rendered reconcile',
      'applied a=reload',
      'judged reconcile passed',
    ]);
  });

  it('waits for others when one was just worked on', async () => {
    await using harness = await controllerHarness();
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    harness.source.put('ingresses', ingress('two'));
    await harness.settle();
    await harness.clock.advance(49);
    expect(harness.fleet.deployments).toHaveLength(2);
    harness.source.put('ingresses', ingress('three'));
    await harness.clock.advance(1);
    await harness.settle();
    expect(deployed(harness).slice(2)).toEqual([['one', 'three', 'two']]);
  });

  it('does not wait where its watch says so', async () => {
    await using harness = await controllerHarness();
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    harness.source.put('ingresses', ingress('two'));
    harness.source.put('slices', { ...ingress('slice'), kind: 'EndpointSlice' });
    await harness.settle();
    expect(deployed(harness)).toHaveLength(3);
  });

  it('that happens during a reconcile is seen by the next one', async () => {
    await using harness = await controllerHarness();
    const { promise, resolve } = Promise.withResolvers<void>();
    harness.custom = () => promise;
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    harness.source.put('ingresses', ingress('two'));
    await harness.clock.advance(200);
    expect(harness.fleet.deployments).toHaveLength(1);
    resolve();
    await harness.settle();
    expect(deployed(harness)).toEqual([[], ['one'], ['one', 'two']]);
  });

  it('is named again, and counted from when it was seen, where the first try came to nothing', async () => {
    await using harness = await controllerHarness();
    let tries = 0;
    harness.custom = async () => {
      if (++tries === 1) throw new Error('is away');
    };
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    harness.source.put('ingresses', ingress('two'));
    await harness.clock.advance(10_000);
    await harness.settle();
    const lines = harness.log.records.filter(({ message }) => message === 'reconciled');
    expect(lines.at(-1)?.fields['changes']).toEqual(['added ingresses ns/one', 'added ingresses ns/two']);
    expect(deployed(harness).at(-1)).toEqual(['one', 'two']);
  });

  it('says why a pod has to reload', async () => {
    await using harness = await controllerHarness();
    const line = harness.log.records.findLast(({ message }) => message === 'deployed a plan to a pod');
    expect(line?.fields).toMatchObject({ result: 'reload', reasons: ['baseline_unknown'] });
  });

  it('that moves only what goes with a deployment reaches whoever publishes it', async () => {
    await using harness = await controllerHarness();
    const before = harness.fleet.deployments[0]!.rendered.plan;
    harness.source.put('slices', { ...ingress('slice', { status: 'new' }), kind: 'EndpointSlice' });
    await harness.settle();
    expect(harness.told.slice(-2)).toEqual(['judged reconcile passed', 'applied a=noop']);
    const { id, releaseId } = harness.released.at(-1)!.plan;
    expect([id === before.id, releaseId === before.releaseId]).toEqual([true, false]);
  });

  it('that changes nothing for pods is judged all the same, and not deployed', async () => {
    await using harness = await controllerHarness();
    harness.source.put('slices', { ...ingress('slice'), kind: 'EndpointSlice' });
    await harness.settle();
    expect(harness.told.slice(-2)).toEqual(['rendered reconcile', 'judged reconcile passed']);
    expect(harness.fleet.deployments).toHaveLength(1);
  });
});

describe('what is refused', () => {
  it('by a validator who answers first leaves what serves', async () => {
    await using harness = await controllerHarness();
    harness.custom = refusing;
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    expect(harness.told.slice(-2)).toEqual(['judged reconcile refused', 'refused validate']);
    expect(harness.fleet.deployments).toHaveLength(1);
    expect(harness.controller.status().problem?.message).toBe('custom: no');
    harness.custom = undefined;
    harness.source.put('ingresses', ingress('two'));
    await harness.clock.advance(50);
    await harness.settle();
    expect(deployed(harness).at(-1)).toEqual(['one', 'two']);
    expect(harness.controller.status().problem).toBeUndefined();
  });

  it('by a template over one object leaves that out, and serves the others', async () => {
    await using harness = await controllerHarness();
    harness.source.put('ingresses', ingress('bad', { fail: true }));
    await harness.settle();
    harness.source.put('ingresses', ingress('good'));
    await harness.clock.advance(50);
    await harness.settle();
    expect(deployed(harness)).toEqual([[], ['good']]);
    expect(harness.controller.status().quarantine).toMatchObject([
      { object: { name: 'bad' }, reason: 'bad fails', instead: 'unavailable' },
    ]);
    harness.source.put('ingresses', ingress('bad', { fail: false }));
    await harness.clock.advance(50);
    await harness.settle();
    expect(deployed(harness).at(-1)).toEqual(['bad', 'good']);
    expect(harness.controller.status().quarantine).toEqual([]);
  });

  it('is not what had no verdict: that is tried again', async () => {
    await using harness = await controllerHarness();
    harness.custom = throwing;
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    await harness.clock.advance(999);
    expect(harness.told.filter((line) => line.startsWith('refused'))).toEqual([]);
    expect(harness.fleet.deployments).toHaveLength(1);
    harness.custom = undefined;
    await harness.clock.advance(1);
    await harness.settle();
    expect(deployed(harness)).toEqual([[], ['one']]);
  });
});

describe('a change of the configuration', () => {
  const change = async (harness: Harness, spec: unknown): Promise<void> => {
    harness.source.spec = spec;
    harness.source.changed();
    await harness.clock.advance(500);
    await harness.settle();
  };

  it('goes through the gate and then serves, with the store that is there', async () => {
    await using harness = await controllerHarness();
    await change(harness, rigSpec('second'));
    expect(harness.told.slice(-2)).toEqual(['accepted second', 'applied a=reload']);
    expect(configOf(harness.fleet.deployments.at(-1)!)).toContain('# second 3.4.7 ingresses,slices');
    expect(harness.source.watching).toHaveLength(1);
  });

  it('waits until no more comes, and not for ever', async () => {
    await using harness = await controllerHarness();
    harness.source.spec = rigSpec('second');
    for (let times = 0; times < 12; times++) {
      harness.source.changed();
      await harness.clock.advance(400);
    }
    expect(harness.told).not.toContain('accepted second');
    harness.source.changed();
    await harness.clock.advance(200);
    await harness.settle();
    expect(harness.told).toContain('accepted second');
  });

  it('with other watches fills another store first, and stops the old one then', async () => {
    await using harness = await controllerHarness();
    const { promise, resolve } = Promise.withResolvers<void>();
    harness.source.filled = () => promise;
    const watchedResources = { ingresses: { apiVersion: 'networking.k8s.io/v1', resources: 'ingresses' } };
    await change(harness, rigSpec('second', { watchedResources }));
    expect(harness.told).not.toContain('accepted second');
    harness.source.watching[0]!.sink.apply('ingresses', { upserts: [ingress('meanwhile')], deletes: [] });
    await harness.settle();
    expect(deployed(harness).at(-1)).toEqual(['meanwhile']);
    resolve();
    await harness.settle();
    expect(harness.told).toContain('accepted second');
    expect(harness.source.watching.map(({ signal }) => signal.aborted)).toEqual([true, false]);
  });

  it('that is refused keeps the last good one at work', async () => {
    await using harness = await controllerHarness();
    await change(harness, rigSpec('bad'));
    expect(harness.told.at(-1)).toBe('rejected bad template');
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    expect(deployed(harness).at(-1)).toEqual(['one']);
    expect(harness.controller.status()).toMatchObject({
      phase: 'serving',
      problem: { message: 'bad template' },
    });
    await change(harness, rigSpec());
    expect(harness.told.at(-1)).toBe('accepted x');
    expect(harness.controller.status().problem).toBeUndefined();
  });

  it('that is refused over an object is tried again when objects change', async () => {
    await using harness = await controllerHarness();
    harness.judge = async ({ rendered }, findings) => {
      const config = new TextDecoder().decode(rendered.files.read(MAIN_CONFIG));
      if (config.includes('second') && !config.includes('backend one'))
        findings.add({ severity: 'error', message: 'no' });
    };
    await change(harness, rigSpec('second'));
    expect(harness.told.at(-1)).toBe('rejected judge: no');
    harness.source.put('ingresses', ingress('one'));
    await harness.clock.advance(5_000);
    await harness.settle();
    expect(harness.told).toContain('accepted second');
  });

  it('overtakes one that is still being judged', async () => {
    await using harness = await controllerHarness();
    harness.judge = refusing;
    await change(harness, rigSpec('second'));
    // Objects change, and so does the configuration: both are looked at in the same moment.
    harness.source.put('gateways', ingress('gateway'));
    await harness.clock.advance(4_500);
    harness.source.spec = rigSpec('third');
    harness.source.changed();
    const { promise, resolve } = Promise.withResolvers<void>();
    harness.judge = () => promise;
    await harness.clock.advance(500);
    await harness.settle();
    resolve();
    await harness.settle();
    expect(harness.told.filter((line) => line.startsWith('accepted'))).toEqual([
      'accepted x',
      'accepted third',
    ]);
  });

  it('overtakes one that is still being loaded', async () => {
    await using harness = await controllerHarness();
    const aborted: boolean[] = [];
    harness.source.load = async (signal) => {
      delete harness.source.load;
      await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
      aborted.push(signal.aborted);
    };
    await change(harness, rigSpec('second'));
    await change(harness, rigSpec('third'));
    expect(aborted).toEqual([true]);
    expect(harness.told).toContain('accepted third');
    expect(harness.told).not.toContain('accepted second');
  });

  it('is also a kind that comes to be served', async () => {
    await using harness = await controllerHarness();
    expect(configOf(harness.fleet.deployments[0]!)).toContain('# x 3.4.7 ingresses,slices\n');
    harness.source.watching[0]!.sink.replace('gateways', []);
    await harness.clock.advance(5_000);
    await harness.settle();
    expect(configOf(harness.fleet.deployments.at(-1)!)).toContain('# x 3.4.7 gateways,ingresses,slices\n');
  });
});

describe('pods', () => {
  it('that come are brought to what serves without another render', async () => {
    await using harness = await controllerHarness();
    const rendered = harness.told.filter((line) => line.startsWith('rendered')).length;
    harness.fleet.pods = [...harness.fleet.pods, { name: 'b', ops: [] }];
    harness.fleet.changed();
    await harness.settle();
    expect(harness.told.at(-1)).toBe('applied a=noop,b=reload');
    expect(harness.told.filter((line) => line.startsWith('rendered'))).toHaveLength(rendered);
  });

  it('of another version are another view', async () => {
    await using harness = await controllerHarness();
    harness.fleet.pods = harness.fleet.pods.map((pod) => ({ ...pod, haproxyVersion: '3.2.1' }));
    harness.fleet.changed();
    await harness.settle();
    expect(configOf(harness.fleet.deployments.at(-1)!)).toContain('# x 3.2.1');
  });

  it('with other paths are another view, and get no plan with the old ones', async () => {
    await using harness = await controllerHarness(({ fleet }) => {
      fleet.pods = [];
    });
    harness.fleet.paths = { base: '/srv', workerSocket: '/srv/worker.sock' };
    harness.fleet.pods = [{ name: 'a', ops: [] }];
    harness.fleet.changed();
    await harness.settle();
    expect(harness.fleet.deployments.map(configOf)).toEqual([expect.stringContaining('/srv/worker.sock')]);
  });

  it.each(['the first configuration', 'a render'])(
    'with other paths that answer while %s is judged get no plan with the old ones',
    async (judged) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      await using harness = await controllerHarness((starting) => {
        starting.fleet.pods = [];
        if (judged === 'the first configuration') starting.judge = () => promise;
      });
      if (judged === 'a render') harness.custom = () => promise;
      harness.source.put('ingresses', ingress('one'));
      await harness.settle();
      harness.fleet.paths = { base: '/srv', workerSocket: '/srv/worker.sock' };
      harness.fleet.pods = [{ name: 'a', ops: [] }];
      harness.fleet.changed();
      await harness.settle();
      resolve();
      await harness.clock.advance(1_000);
      await harness.settle();
      expect(new Set(harness.fleet.deployments.map(configOf))).toEqual(
        new Set([expect.stringContaining('/srv/worker.sock')]),
      );
      expect(deployed(harness).at(-1)).toEqual(['one']);
      expect(harness.released.at(-1)!.plan.id).toBe(harness.controller.status().plan!.id);
    },
  );

  it('of other and yet other paths that answer while renders are judged get none with the old ones', async () => {
    await using harness = await controllerHarness(({ fleet }) => {
      fleet.pods = [];
    });
    const gates = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    let judged = 0;
    harness.custom = async () => gates[judged++]?.promise;
    for (const [index, base] of ['/one', '/two', '/three'].entries()) {
      harness.fleet.paths = { base, workerSocket: `${base}/worker.sock` };
      harness.fleet.pods = [{ name: 'a', ops: [] }];
      harness.fleet.changed();
      await harness.settle();
      gates[index - 1]?.resolve();
      await harness.settle();
    }
    await harness.clock.advance(1_000);
    await harness.settle();
    expect(harness.fleet.deployments.map(configOf)).toEqual([expect.stringContaining('/three/worker.sock')]);
  });

  it('that could not be reached are tried again, later each time', async () => {
    await using harness = await controllerHarness(({ fleet }) => {
      fleet.deploy = async ({ plans }, outcomes) => {
        await turn();
        for (const { pod } of plans) outcomes.add({ pod, result: 'unreachable', reasons: [], durationMs: 1 });
      };
    });
    const attempts = (): number => harness.fleet.deployments.length;
    expect(attempts()).toBe(1);
    await harness.clock.advance(999);
    expect(attempts()).toBe(1);
    await harness.clock.advance(1);
    await harness.settle();
    expect(attempts()).toBe(2);
    await harness.clock.advance(1_999);
    expect(attempts()).toBe(2);
    delete harness.fleet.deploy;
    await harness.clock.advance(1);
    await harness.settle();
    expect(harness.told.at(-1)).toBe('applied a=reload');
    await harness.clock.advance(600_000);
    expect(attempts()).toBe(3);
  });

  it('that rejected a plan are given another one without waiting', async () => {
    await using harness = await controllerHarness(({ fleet }) => {
      fleet.deploy = async ({ plans }, outcomes) => {
        for (const { pod } of plans)
          outcomes.add({ pod, result: 'rejected', stage: 'reload', reasons: [], durationMs: 1 });
      };
    });
    delete harness.fleet.deploy;
    harness.source.put('ingresses', ingress('one'));
    await harness.clock.advance(50);
    await harness.settle();
    expect(harness.told).toContain('applied a=reload');
  });

  it('that hang keep no other from what is new', async () => {
    const hung = Promise.withResolvers<void>();
    await using harness = await controllerHarness(({ fleet }) => {
      fleet.pods = ['a', 'b'].map((name) => ({ name, ops: [] }));
      fleet.deploy = async (deployment, outcomes) => {
        fleet.take(deployment, outcomes, ['a']);
        await hung.promise;
        fleet.take(deployment, outcomes, ['b']);
      };
    });
    delete harness.fleet.deploy;
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    const plans = harness.fleet.deployments.map(({ plans }) => plans.map(({ pod }) => pod));
    expect(plans).toEqual([['a', 'b'], ['a']]);
    hung.resolve();
    await harness.settle();
    expect(harness.fleet.deployments.at(-1)!.plans).toMatchObject([{ pod: 'b', mode: 'reload' }]);
  });

  it('without an outcome count as not reached', async () => {
    await using harness = await controllerHarness(({ fleet }) => {
      fleet.deploy = async () => {};
    });
    expect(harness.told.at(-1)).toBe('applied a=unreachable');
  });

  it('of a deployment that throws count as not reached, unless they answered', async () => {
    await using harness = await controllerHarness(({ fleet }) => {
      fleet.pods = ['a', 'b'].map((name) => ({ name, ops: [] }));
      fleet.deploy = async (deployment, outcomes) => {
        fleet.take(deployment, outcomes, ['a']);
        throw new Error('lost');
      };
    });
    expect(harness.told.at(-1)).toBe('applied a=reload,b=unreachable');
  });

  it('that say they took a plan and do not report it are asked again after a while', async () => {
    await using harness = await controllerHarness(({ fleet }) => {
      fleet.deploy = async ({ plans }, outcomes) => {
        for (const { pod } of plans) outcomes.add({ pod, result: 'scheduled', reasons: [], durationMs: 1 });
        fleet.changed();
      };
    });
    await harness.clock.advance(29_999);
    expect(harness.fleet.deployments).toHaveLength(1);
    await harness.clock.advance(1);
    await harness.settle();
    expect(harness.fleet.deployments).toHaveLength(2);
  });
});

describe('a term', () => {
  it('of somebody else renders, and neither judges nor deploys', async () => {
    await using harness = await controllerHarness(({ term }) => {
      term.current = { ...term.current, leader: false };
    });
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    expect(harness.told).toEqual([
      'rendered load-gate',
      'judged load-gate passed',
      'accepted x',
      'rendered reconcile',
    ]);
    expect(harness.fleet.deployments).toEqual([]);
    harness.term.current = { ...harness.term.current, leader: true, epoch: 2 };
    harness.controller.host.hooks.leadership.call({ leader: true, epoch: 2 });
    await harness.settle();
    expect(deployed(harness)).toEqual([['one']]);
  });

  it('that ends publishes nothing of what it had begun', async () => {
    await using harness = await controllerHarness();
    const term = new AbortController();
    harness.term.current = { leader: true, epoch: 2, signal: term.signal };
    const { promise, resolve } = Promise.withResolvers<void>();
    harness.judge = () => promise;
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    const { length } = harness.told;
    harness.term.current = { leader: false, epoch: 2, signal: term.signal };
    term.abort();
    resolve();
    await harness.settle();
    await harness.clock.advance(2_000);
    expect(harness.told.slice(length)).toEqual([]);
    expect(harness.fleet.deployments).toHaveLength(1);
  });

  it('that ends during a deployment tells nobody of its outcomes', async () => {
    await using harness = await controllerHarness();
    const term = new AbortController();
    harness.term.current = { leader: true, epoch: 2, signal: term.signal };
    harness.fleet.deploy = (_deployment, _outcomes, signal) =>
      new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('gone'))));
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    const { length } = harness.told;
    term.abort();
    await harness.settle();
    expect(harness.told.slice(length)).toEqual([]);
  });
});

describe('a stop', () => {
  it('in the middle of a judgement publishes nothing and ends the watches', async () => {
    await using harness = await controllerHarness();
    harness.judge = (_candidate, _findings, signal) =>
      new Promise((resolve) => signal.addEventListener('abort', () => resolve()));
    harness.source.put('ingresses', ingress('one'));
    await harness.settle();
    const { length } = harness.told;
    await harness.stop();
    expect(harness.told.slice(length)).toEqual([]);
    expect(harness.source.watching.every(({ signal }) => signal.aborted)).toBe(true);
    expect(harness.controller.status().phase).toBe('stopped');
  });

  it('waits for a deployment that still runs', async () => {
    let ended = false;
    await using harness = await controllerHarness(({ fleet }) => {
      fleet.deploy = (_deployment, _outcomes, signal) =>
        new Promise((resolve) =>
          signal.addEventListener('abort', () => {
            ended = true;
            resolve();
          }),
        );
    });
    await harness.stop();
    expect(ended).toBe(true);
  });

  it('before anything was loaded is a clean one', async () => {
    await using harness = await controllerHarness(({ source }) => {
      source.load = (signal) => new Promise((resolve) => signal.addEventListener('abort', () => resolve()));
    });
    await harness.stop();
    expect(harness.told).toEqual([]);
  });
});
