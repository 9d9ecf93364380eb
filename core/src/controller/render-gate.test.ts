import { describe, expect, it } from 'vitest';
import {
  MAIN_CONFIG,
  OPERATION_NAMES,
  type Candidate,
  type KubeObject,
  type Pod,
  type Refusal,
} from '../contract/index.ts';
import {
  controllerHarness,
  ingress,
  type ValidatorRun,
  type Harness,
} from '../../../test/core/controller-harness.ts';

const runtimePod = (name: string): Pod => ({ name, ops: OPERATION_NAMES, haproxyVersion: '3.4.7' });
const backends = ({ rendered }: Pick<Candidate, 'rendered'>): string =>
  Object.keys(rendered.plan.backends).join();
const refusing: ValidatorRun = async (_candidate, findings) =>
  findings.add({ severity: 'error', message: 'no' });

/** Refuses every render with this backend. */
const refusingBackend =
  (name: string): ValidatorRun =>
  async ({ rendered }, findings) => {
    if (name in rendered.plan.backends) findings.add({ severity: 'error', message: `no ${name}` });
  };

/** A validator whose answers a test gives by hand. */
function slowValidator(): {
  readonly run: ValidatorRun;
  readonly asked: string[];
  answer(run?: ValidatorRun): Promise<void>;
} {
  const waiting: ((run: ValidatorRun | undefined) => Promise<void>)[] = [];
  const asked: string[] = [];
  return {
    asked,
    run: (candidate, findings, signal, context) => {
      asked.push(backends(candidate));
      return new Promise((resolve) => {
        signal.addEventListener('abort', () => resolve());
        waiting.push(async (run) => {
          await run?.(candidate, findings, signal, context);
          resolve();
        });
      });
    },
    async answer(run) {
      await waiting.shift()!(run);
    },
  };
}

async function start(pods = ['a']): Promise<Harness> {
  return await controllerHarness(({ fleet, source }) => {
    fleet.pods = pods.map(runtimePod);
    source.objects['ingresses'] = [ingress('one')];
  });
}

/** Puts an Ingress and lets the debounce pass. */
async function put(harness: Harness, name: string, spec: object = {}): Promise<void> {
  harness.source.put('ingresses', ingress(name, spec));
  await harness.settle();
  await harness.clock.advance(50);
  await harness.settle();
}

const planOf = (harness: Harness, index: number) => harness.fleet.deployments.at(index)!.rendered.plan;
const sent = (harness: Harness): string[] => harness.fleet.deployments.map(backends);

describe('while the gate is open', () => {
  it.each(['passed', 'refused'])(
    'the verdict "%s" counts however many plans followed during its check',
    async (kind) => {
      await using harness = await start();
      const judge = slowValidator();
      harness.judge = judge.run;
      for (let count = 0; count < 40; count++) await put(harness, `site-${count}`);
      await judge.answer(kind === 'refused' ? refusing : undefined);
      await harness.settle();
      if (kind === 'refused') expect(harness.controller.status().gate).toMatchObject({ reason: 'refused' });
      else expect(backends({ rendered: harness.released.at(-1)! })).toBe('one,site-0');
    },
  );

  it('later deployments name the plan that is being checked, and then its success', async () => {
    await using harness = await start();
    const judge = slowValidator();
    harness.judge = judge.run;
    for (const name of ['two', 'three']) await put(harness, name);
    const { id } = planOf(harness, 1);
    expect(harness.fleet.deployments.at(-1)!.checks).toEqual({ begun: id });
    await judge.answer();
    await put(harness, 'four');
    expect(harness.fleet.deployments.at(-1)!.checks).toMatchObject({ passed: id });
  });

  it('changes that arrive together on several connections are rendered together', async () => {
    await using harness = await start();
    for (const name of ['three', 'two']) setImmediate(() => harness.source.put('ingresses', ingress(name)));
    await harness.settle();
    expect(sent(harness)).toEqual(['one', 'one,three,two']);
  });

  it('a render goes out before HAProxy has judged it, and is released when it has', async () => {
    await using harness = await start();
    const judge = slowValidator();
    harness.judge = judge.run;
    await put(harness, 'two');
    expect(sent(harness)).toEqual(['one', 'one,two']);
    expect(harness.fleet.deployments.at(-1)).toMatchObject({ validated: false });
    expect(harness.controller.status()).toMatchObject({
      gate: { state: 'open', pending: [planOf(harness, -1).id] },
      plan: { id: planOf(harness, 0).id },
      dispatched: planOf(harness, -1).id,
    });
    expect(harness.released.map((rendered) => backends({ rendered }))).toEqual(['one']);
    expect(harness.told.at(-1)).toBe('applied a=runtime');
    await judge.answer();
    await harness.settle();
    expect(harness.told.at(-1)).toBe('judged reconcile passed');
    expect(harness.released.map((rendered) => backends({ rendered }))).toEqual(['one', 'one,two']);
    expect(harness.fleet.confirmations).toMatchObject([
      { validated: true, plans: [{ pod: 'a', mode: 'noop' }] },
    ]);
    expect(harness.controller.status()).toMatchObject({
      gate: { pending: [] },
      plan: { id: planOf(harness, -1).id },
    });
  });

  it('what passes late is told at once to pods that had it while another one came', async () => {
    await using harness = await start();
    const judge = slowValidator();
    harness.judge = judge.run;
    await put(harness, 'two');
    harness.fleet.pods = [...harness.fleet.pods, runtimePod('b')];
    harness.fleet.changed();
    await harness.settle();
    expect(harness.told.at(-1)).toBe('applied a=noop,b=reload');
    await judge.answer();
    await harness.settle();
    expect(harness.fleet.confirmations.at(-1)?.plans.map(({ pod }) => pod)).toContain('a');
  });

  it('everybody else judges first, and where one refuses HAProxy is asked at once', async () => {
    await using harness = await start();
    harness.external = refusing;
    const asked: string[] = [];
    harness.judge = async (candidate) => void asked.push(backends(candidate));
    await put(harness, 'two');
    expect(sent(harness)).toEqual(['one']);
    expect(asked[0]).toBe('one,two');
    expect(harness.controller.status().problem?.message).toBe('external: no');
  });

  it('the newest is judged first, and what it superseded only where a pod holds it', async () => {
    await using harness = await start(['a', 'b']);
    const judge = slowValidator();
    harness.judge = judge.run;
    const { promise: hung, resolve: unhang } = Promise.withResolvers<void>();
    using _hung = { [Symbol.dispose]: unhang };
    await put(harness, 'two');
    harness.fleet.deploy = async (deployment, outcomes) => {
      harness.fleet.take(deployment, outcomes, ['a']);
      await hung;
    };
    await put(harness, 'three');
    delete harness.fleet.deploy;
    await put(harness, 'four');
    await put(harness, 'five');
    expect(judge.asked).toEqual(['one,two']);
    await judge.answer();
    await harness.settle();
    await harness.clock.advance(5_000);
    await harness.settle();
    expect(judge.asked).toEqual(['one,two', 'five,four,one,three,two']);
    await judge.answer();
    await harness.clock.advance(40_000);
    await harness.settle();
    // Pod b still reports "two", which is judged; nobody holds "three" and "four".
    expect(judge.asked).toHaveLength(2);
    expect(harness.controller.status().gate).toMatchObject({ state: 'open' });
  });

  it('a superseded plan that a pod still reports is judged', async () => {
    await using harness = await start(['a', 'b']);
    const judge = slowValidator();
    harness.judge = judge.run;
    await put(harness, 'two');
    await put(harness, 'three');
    // Pod b does not answer any more; it holds what it reported last.
    harness.fleet.pods = harness.fleet.pods.map((pod) =>
      pod.name === 'b' ? { ...runtimePod('b'), applied: planOf(harness, -1).id } : pod,
    );
    harness.fleet.deploy = async (deployment, outcomes) => harness.fleet.take(deployment, outcomes, ['a']);
    await put(harness, 'four');
    await judge.answer();
    await harness.clock.advance(1_000);
    await judge.answer();
    await harness.clock.advance(3_000);
    expect(judge.asked).toEqual(['one,two', 'four,one,three,two', 'one,three,two']);
  });

  it('an identical render during the check is the same question', async () => {
    await using harness = await start();
    const judge = slowValidator();
    harness.judge = judge.run;
    await put(harness, 'two');
    harness.source.put('slices', { ...ingress('slice', { status: 'new' }), kind: 'EndpointSlice' });
    await harness.settle();
    await judge.answer();
    await harness.settle();
    expect(judge.asked).toEqual(['one,two']);
    expect(harness.released.at(-1)!.plan.statuses).toEqual([{ status: 'new' }]);
  });

  it('a content that HAProxy has judged is not asked about again, and others are', async () => {
    await using harness = await start();
    const judge = slowValidator();
    const others: string[] = [];
    harness.judge = judge.run;
    harness.external = async (candidate) => void others.push(backends(candidate));
    for (const spec of [{}, { a: 1 }, { a: 2 }]) {
      await put(harness, 'two', spec);
      if (judge.asked.length > others.length - 1) await judge.answer();
      await harness.settle();
    }
    expect(judge.asked).toEqual(['one,two']);
    expect(others).toEqual(['one,two', 'one,two', 'one,two']);
    expect(harness.told.filter((line) => line === 'judged reconcile passed')).toHaveLength(3);
  });

  it('its checks say that nobody waits for them; those of others do not', async () => {
    await using harness = await start();
    const asked: unknown[] = [];
    harness.judge = async (_candidate, _findings, _signal, { caller, background }) =>
      void asked.push([caller, background]);
    await put(harness, 'two');
    await harness.controller.renderOnce(new AbortController().signal);
    expect(asked).toEqual([
      ['reconcile', true],
      ['validate', undefined],
    ]);
  });
});

describe('when HAProxy refuses what is out', () => {
  it('a pod that loads the plan after the refusal is not polled without a pause', async () => {
    await using harness = await start(['a']);
    const reloaded = Promise.withResolvers<void>();
    harness.fleet.deploy = async (deployment, outcomes) => {
      await reloaded.promise;
      const plans = deployment.plans.map((plan) => ({ ...plan, mode: 'reload' as const }));
      harness.fleet.take({ ...deployment, plans }, outcomes);
    };
    const judge = slowValidator();
    harness.judge = judge.run;
    await put(harness, 'bad');
    await judge.answer(refusing);
    await harness.settle();
    reloaded.resolve();
    await harness.settle();
    let { pods } = harness.fleet;
    let reads = 0;
    Object.defineProperty(harness.fleet, 'pods', {
      // A loop that spins would never return to the test. It ends when the pod is gone.
      get: () => (++reads > 1_000 ? [] : pods),
      set(next: Pod[]) {
        pods = next;
      },
    });
    await harness.clock.advance(40_000);
    expect(reads).toBeLessThan(100);
  });

  it('pods that did not load it go back, those whose own HAProxy did are left, and the next render waits', async () => {
    await using harness = await start(['a', 'b']);
    const accepted = harness.fleet.deployments[0]!.rendered.plan;
    harness.fleet.lastKnownGood = accepted;
    harness.fleet.deploy = async (deployment, outcomes) => {
      harness.fleet.take(deployment, outcomes);
      const { id } = deployment.rendered.plan;
      const isLoaded = ({ name, applied }: Pod): boolean => name === 'b' && applied === id;
      harness.fleet.pods = harness.fleet.pods.map((pod) => (isLoaded(pod) ? { ...pod, loaded: id } : pod));
    };
    const judge = slowValidator();
    harness.judge = judge.run;
    await put(harness, 'bad');
    const { id: bad } = planOf(harness, -1);
    await judge.answer(refusing);
    await harness.settle();
    expect(harness.fleet.reverts).toEqual([bad]);
    expect(harness.fleet.pods.map(({ applied }) => applied)).toEqual([accepted.id, bad]);
    expect(harness.controller.status()).toMatchObject({
      gate: { state: 'latched', reason: 'refused' },
      plan: { id: accepted.id },
      dispatched: accepted.id,
      problem: { message: 'judge: no' },
    });
    expect(harness.told.slice(-4)).toEqual([
      'judged reconcile refused',
      'refused validate',
      'applied a=noop',
      'rendered reconcile',
    ]);
    // The repeated render is without the culprit, and waits for its verdict.
    expect(judge.asked).toEqual(['bad,one', 'one']);
    await harness.clock.advance(1_000);
    expect(sent(harness)).toEqual(['one', 'bad,one', 'one']);
    expect(harness.released).toHaveLength(1);
    await judge.answer();
    await harness.settle();
    expect(harness.controller.status()).toMatchObject({
      gate: { state: 'open' },
      quarantine: [{ object: { name: 'bad' }, reason: 'no' }],
    });
    expect(harness.fleet.pods.map(({ applied }) => applied)).toEqual([accepted.id, accepted.id]);
  });

  it('pods get what was accepted last, whoever judges what comes next', async () => {
    await using harness = await start();
    harness.fleet.lastKnownGood = harness.fleet.deployments[0]!.rendered.plan;
    const judge = slowValidator();
    harness.judge = judge.run;
    await put(harness, 'bad');
    await judge.answer(refusing);
    await harness.settle();
    // HAProxy is being asked about the render without the culprit.
    expect(judge.asked).toEqual(['bad,one', 'one']);
    harness.fleet.pods = [...harness.fleet.pods, runtimePod('new')];
    harness.fleet.changed();
    await harness.settle();
    expect(harness.fleet.pods.map(({ applied }) => applied)).toEqual([
      planOf(harness, 0).id,
      planOf(harness, 0).id,
    ]);
    expect(judge.asked).toEqual(['bad,one', 'one']);
  });

  it('a pass opens it, and brings everybody what passed', async () => {
    await using harness = await start();
    harness.fleet.lastKnownGood = harness.fleet.deployments[0]!.rendered.plan;
    harness.judge = refusing;
    await put(harness, 'two');
    // Nobody is to blame: without the object it is refused as well.
    expect(harness.controller.status()).toMatchObject({ gate: { state: 'latched', reason: 'refused' } });
    await put(harness, 'three');
    expect(sent(harness)).not.toContain('one,three,two');
    harness.judge = undefined;
    await put(harness, 'four');
    expect(harness.fleet.deployments.at(-1)).toMatchObject({ validated: true });
    expect(sent(harness).at(-1)).toBe('four,one,three,two');
    expect(harness.fleet.pods).toMatchObject([{ applied: planOf(harness, -1).id }]);
    expect(harness.controller.status()).toMatchObject({ gate: { state: 'open' } });
    expect(harness.controller.status().problem).toBeUndefined();
    await put(harness, 'five');
    expect(harness.fleet.deployments.at(-1)).toMatchObject({ validated: false });
  });

  it('a render that is under way does not follow it unjudged', async () => {
    await using harness = await start();
    const judge = slowValidator();
    harness.judge = judge.run;
    await put(harness, 'bad');
    const { promise, resolve } = Promise.withResolvers<void>();
    harness.custom = () => promise;
    await put(harness, 'next');
    await judge.answer(refusing);
    resolve();
    await harness.settle();
    expect(sent(harness)).toEqual(['one', 'bad,one', 'one']);
    // Nobody says which of the two is to blame, so both are held.
    expect(judge.asked).toEqual(['bad,one', 'one']);
    await judge.answer();
    await harness.settle();
    expect(sent(harness).at(-1)).toBe('one');
    expect(harness.fleet.deployments.at(-1)).toMatchObject({ validated: true });
  });

  it('objects that are held in doubt are tried by themselves, and let in that are good', async () => {
    await using harness = await start();
    harness.judge = refusingBackend('bad');
    harness.source.watching.at(-1)!.sink.apply('ingresses', {
      upserts: [ingress('bad'), ingress('good')],
      deletes: [],
    });
    await harness.settle();
    await harness.clock.advance(50);
    await harness.settle();
    for (let second = 0; second < 10; second++) {
      await harness.clock.advance(1_000);
      await harness.settle();
    }
    expect(sent(harness).at(-1)).toBe('good,one');
    expect(harness.controller.status().quarantine).toMatchObject([{ object: { name: 'bad' } }]);
    expect(harness.controller.status().gate).toMatchObject({ state: 'open' });
  });

  it('retries of quarantined objects and checks of deployed plans take turns', async () => {
    await using harness = await start();
    let refusals = 0;
    harness.judge = async (candidate, findings, signal) => {
      await harness.clock.sleep(300, signal);
      if (!backends(candidate).includes('bad')) return;
      refusals++;
      findings.add({ severity: 'error', message: 'no' });
    };
    const upserts = ['a', 'b', 'c', 'd', 'e'].map((namespace) => ({
      ...ingress('bad'),
      metadata: { namespace, name: `bad-${namespace}` },
    }));
    harness.source.watching.at(-1)!.sink.apply('ingresses', { upserts, deletes: [] });
    await harness.clock.advance(1_000);
    expect(harness.controller.status().quarantine).toHaveLength(5);
    await put(harness, 'two');
    expect(harness.controller.status().gate?.pending).toHaveLength(1);
    await harness.clock.advance(5_000);
    expect(harness.controller.status().gate?.pending).toEqual([]);
    await harness.clock.advance(15_000);
    // The refused plan, and one retry of each object.
    expect(refusals).toBeGreaterThanOrEqual(6);
  });

  it('a plan that a pod did not load leads to whom it is about', async () => {
    await using harness = await start();
    harness.fleet.deploy = async (deployment, outcomes) => {
      if (!('bad' in deployment.rendered.plan.backends)) return harness.fleet.take(deployment, outcomes);
      for (const { pod } of deployment.plans)
        outcomes.add({ pod, result: 'rejected', stage: 'reload', reasons: [], message: 'no', durationMs: 1 });
    };
    await put(harness, 'bad');
    await put(harness, 'good');
    expect(harness.controller.status().quarantine).toMatchObject([{ object: { name: 'bad' }, reason: 'no' }]);
    expect(harness.fleet.pods).toMatchObject([{ applied: planOf(harness, -1).id }]);
    expect(sent(harness).at(-1)).toBe('good,one');
  });

  it.each(['a retry released the object', 'the object was deleted and created again'])(
    'a pod that refuses the same plan again gets the object quarantined again: %s',
    async (how) => {
      await using harness = await start();
      const refused: string[] = [];
      harness.fleet.deploy = async (deployment, outcomes) => {
        const { files, plan } = deployment.rendered;
        if (!('bad' in plan.backends)) return harness.fleet.take(deployment, outcomes);
        refused.push(plan.id);
        const lines = new TextDecoder().decode(files.read(MAIN_CONFIG)).split('\n');
        const message = `[${MAIN_CONFIG}:${lines.findIndex((line) => line.startsWith('backend bad')) + 1}] : no`;
        outcomes.add({ pod: 'a', result: 'rejected', stage: 'reload', reasons: [], message, durationMs: 1 });
      };
      // The rig's backends name objects of this namespace as their origin.
      const metadata = { namespace: 'default', name: 'bad' };
      const apply = async (upserts: KubeObject[], deletes: (typeof metadata)[] = []): Promise<void> => {
        harness.source.watching[0]!.sink.apply('ingresses', { upserts, deletes });
        await harness.settle();
        await harness.clock.advance(5_000);
        await harness.settle();
      };
      await apply([{ ...ingress('bad'), metadata }]);
      expect(harness.controller.status().quarantine).toMatchObject([{ object: metadata }]);
      if (how.startsWith('a retry')) await harness.clock.advance(11 * 60_000);
      else {
        await apply([], [metadata]);
        await apply([{ ...ingress('bad'), metadata }]);
      }
      await harness.settle();
      expect(harness.controller.status().quarantine).toMatchObject([{ object: metadata }]);
      expect(refused).toEqual([refused[0], refused[0]]);
      expect(sent(harness).at(-1)).toBe('one');
    },
  );

  it('whoever looks on is told that it is taken back, and what it was about', async () => {
    await using harness = await start();
    const refusals: Refusal[] = [];
    harness.controller.host.hooks.refused.tap('test', (refusal) => void refusals.push(refusal));
    harness.judge = refusingBackend('bad');
    await put(harness, 'bad');
    expect(refusals).toMatchObject([
      { stage: 'validate', takenBack: { changes: ['added ingresses ns/bad'] } },
    ]);
  });

  it('a content that it refused does not go out again', async () => {
    await using harness = await start();
    let unawaited = 0;
    harness.judge = async (candidate, findings, signal, context) => {
      if (context.background === true && backends(candidate) === 'bad,one') unawaited++;
      await refusingBackend('bad')(candidate, findings, signal, context);
    };
    await put(harness, 'bad');
    const sink = harness.source.watching.at(-1)!.sink;
    sink.apply('ingresses', { upserts: [], deletes: [{ namespace: 'ns', name: 'bad' }] });
    await harness.clock.advance(50);
    await harness.settle();
    expect(harness.controller.status()).toMatchObject({ gate: { state: 'open' } });
    const { length } = sent(harness);
    await put(harness, 'bad');
    expect(sent(harness)).toHaveLength(length);
    expect(unawaited).toBe(1);
    expect(harness.controller.status().quarantine).toMatchObject([{ object: { name: 'bad' } }]);
  });

  it('new pods get the last accepted plan', async () => {
    await using harness = await start();
    harness.judge = refusingBackend('bad');
    await put(harness, 'bad');
    harness.fleet.pods = [...harness.fleet.pods, runtimePod('new')];
    harness.fleet.changed();
    await harness.settle();
    expect(harness.fleet.deployments.at(-1)).toMatchObject({
      validated: true,
      plans: [
        { pod: 'a', mode: 'noop' },
        { pod: 'new', mode: 'reload' },
      ],
    });
    expect(sent(harness).at(-1)).toBe('one');
  });

  it('who is being taken back gets nothing else meanwhile', async () => {
    await using harness = await start();
    const judge = slowValidator();
    harness.judge = judge.run;
    const { promise, resolve } = Promise.withResolvers<readonly []>();
    harness.fleet.revert = () => promise;
    await put(harness, 'bad');
    await judge.answer(refusing);
    await harness.settle();
    await put(harness, 'good');
    await judge.answer();
    await harness.settle();
    await harness.clock.advance(200);
    await judge.answer();
    await harness.settle();
    expect(sent(harness)).toEqual(['one', 'bad,one']);
    resolve([]);
    await harness.settle();
    expect(sent(harness).at(-1)).toBe('good,one');
  });
});

describe('without a verdict on what is out', () => {
  it('pods keep it, everything else waits, and HAProxy is asked again', async () => {
    await using harness = await start();
    let answers = false;
    harness.judge = async (_candidate, findings) => {
      if (!answers) findings.unanswered('haproxy', 'still running after 8000 ms');
    };
    await put(harness, 'two');
    expect(harness.fleet.reverts).toEqual([]);
    expect(harness.fleet.pods).toMatchObject([{ applied: planOf(harness, -1).id }]);
    expect(harness.controller.status()).toMatchObject({
      gate: { state: 'latched', reason: 'no-verdict', pending: [planOf(harness, -1).id] },
      problem: { message: expect.stringContaining('still running') },
    });
    await put(harness, 'three');
    expect(sent(harness)).toEqual(['one', 'one,two']);
    answers = true;
    await harness.clock.advance(1_000);
    await harness.settle();
    expect(harness.controller.status()).toMatchObject({ gate: { state: 'open', pending: [] } });
    expect(sent(harness).at(-1)).toBe('one,three,two');
    expect(harness.controller.status().problem).toBeUndefined();
  });

  it('the waits grow', async () => {
    await using harness = await start();
    let asked = 0;
    harness.judge = async (_candidate, findings) => {
      asked++;
      findings.unanswered('haproxy', 'hangs');
    };
    await put(harness, 'two');
    for (const [wait, times] of [
      [900, 1],
      [100, 2],
      [1_900, 2],
      [100, 3],
      [3_900, 3],
      [100, 4],
    ] as const) {
      await harness.clock.advance(wait);
      await harness.settle();
      expect(asked).toBe(times);
    }
  });
});

describe('a term', () => {
  const term = (harness: Harness, epoch: number): AbortController => {
    const ending = new AbortController();
    harness.term.current = { leader: true, epoch, signal: ending.signal };
    harness.controller.host.hooks.leadership.call({ leader: true, epoch });
    return ending;
  };

  it('has its first render judged before it goes out', async () => {
    await using harness = await start();
    const judge = slowValidator();
    harness.judge = judge.run;
    harness.source.put('ingresses', ingress('two'));
    term(harness, 2);
    await harness.settle();
    expect(judge.asked).toEqual(['one,two']);
    expect(sent(harness)).toEqual(['one']);
    expect(harness.controller.status().gate).toMatchObject({ state: 'latched', reason: 'first-render' });
    await judge.answer();
    await harness.settle();
    expect(sent(harness).at(-1)).toBe('one,two');
    expect(harness.fleet.deployments.at(-1)).toMatchObject({ validated: true });
  });

  it.each(['pass', 'refuse'] as const)('that ended tells nobody of a verdict, be it to %s', async (what) => {
    await using harness = await start();
    const ending = term(harness, 2);
    await harness.settle();
    const judge = slowValidator();
    harness.judge = judge.run;
    await put(harness, 'two');
    const [told, released] = [harness.told.length, harness.released.length];
    harness.term.current = { leader: false, epoch: 2, signal: ending.signal };
    ending.abort();
    await judge.answer(what === 'refuse' ? refusing : undefined);
    await harness.clock.advance(5_000);
    await harness.settle();
    expect(harness.told.slice(told)).toEqual([]);
    expect(harness.released).toHaveLength(released);
    expect(harness.fleet.reverts).toEqual([]);
    expect(harness.fleet.confirmations).toEqual([]);
  });

  it('of somebody else asks HAProxy nothing', async () => {
    await using harness = await start();
    const judge = slowValidator();
    harness.judge = judge.run;
    harness.term.current = { ...harness.term.current, leader: false };
    await put(harness, 'two');
    expect(judge.asked).toEqual([]);
  });
});
