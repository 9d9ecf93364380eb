import { describe, expect, it } from 'vitest';
import { controllerHarness, ingress, rigSpec, type Harness } from '../../../test/core/controller-harness.ts';
import { IN_PLACE_OPS, type KubeObject, type RenderPlan } from '../contract/index.ts';
import { createController } from '../../../cli/src/exports/create-controller.ts';

const CHECK_MS = 1_000;

const template = `{% section "base" %}
defaults base
    mode http
{% endsection %}
{% profiles %}
{% backend {name: "app", from: "base", servers: resources.slices.get("ns", "app").spec.servers} %}
{% endbackend %}
{% for ingress in resources.ingresses.list() %}
{% backend {name: ingress.metadata.name, from: "base", objects: [ingress]} %}
{% endbackend %}
{% endfor %}
`;

function slice(host: number): KubeObject {
  const servers = [{ name: `s${host}`, address: `10.0.0.${host}`, port: 80 }];
  return { ...ingress('app', { servers }), apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice' };
}

/** The server of `app`, then the other backends. */
function summary({ backends: { app, ...others } }: RenderPlan): string {
  return [app!.servers[0]!.name, ...Object.keys(others)].join(' ');
}

const onPod = (harness: Harness): string => summary(harness.fleet.pods[0]!.baseline!);
const sent = (harness: Harness): string[] =>
  harness.fleet.deployments.map(({ rendered }) => summary(rendered.plan));

async function move(harness: Harness, host: number): Promise<void> {
  harness.source.put('slices', slice(host));
  await harness.settle();
}

/** A controller in validate-first mode, whose slow HAProxy checks a new Ingress. It refuses the one named `bad`. */
async function checking(name: string, first = slice(1)): Promise<Harness> {
  const harness = await controllerHarness(({ source, fleet }) => {
    source.spec = rigSpec(template);
    source.objects['slices'] = [first];
    fleet.pods = [{ name: 'a', haproxyVersion: '3.4.7', ops: [...IN_PLACE_OPS] }];
  }, createController);
  harness.judge = async ({ rendered }, findings, signal) => {
    await harness.clock.sleep(CHECK_MS, signal);
    if ('bad' in rendered.plan.backends) findings.add({ severity: 'error', message: 'bad' });
  };
  harness.term.current = { ...harness.term.current, epoch: 2 };
  harness.source.put('ingresses', ingress(name));
  await harness.clock.advance(100);
  return harness;
}

describe('endpoints, while a render waits for HAProxy,', () => {
  it('go out at once, alone, as runtime operations, and are not published', async () => {
    await using harness = await checking('new');
    for (const host of [2, 3, 2, 1]) {
      await move(harness, host);
      expect(onPod(harness)).toBe(`s${host}`);
      expect(harness.fleet.deployments.at(-1)).toMatchObject({
        validated: host === 1,
        plans: [{ mode: 'runtime' }],
      });
    }
    expect(harness.released).toHaveLength(1);
  });

  it.each([
    ['new', 's4 new'],
    ['bad', 's4'],
  ])('are not taken back by the older render of the Ingress %s', async (name, last) => {
    await using harness = await checking(name);
    for (const host of [2, 3, 4]) await move(harness, host);
    await harness.clock.advance(20 * CHECK_MS);
    expect(sent(harness)).toEqual(sent(harness).toSorted());
    expect(sent(harness).join()).not.toContain('bad');
    expect([onPod(harness), summary(harness.released.at(-1)!.plan)]).toEqual([last, last]);
    await move(harness, 5);
    expect(onPod(harness)).toMatch(/^s5/);
  });

  it('do not bring back a removed server when its successors need a reload', async () => {
    const rolled = (...hosts: number[]): KubeObject => {
      const keywords = ['agent-check', 'agent-port', '9'];
      const servers = hosts.map((host) => ({
        name: `s${host}`,
        address: `10.0.0.${host}`,
        port: 80,
        keywords,
      }));
      return { ...slice(1), spec: { servers } };
    };
    await using harness = await checking('new', rolled(1, 2));
    for (const hosts of [
      [1, 3],
      [3, 4],
    ]) {
      harness.source.put('slices', rolled(...hosts));
      await harness.settle();
      expect(harness.fleet.pods[0]!.baseline!.backends['app']!.servers.map(({ name }) => name)).toEqual([
        's1',
      ]);
    }
  });

  it.each(['external', 'custom'] as const)(
    'stay out if a validator of kind %s refuses them',
    async (kind) => {
      await using harness = await checking('new');
      harness[kind] = async ({ rendered }, findings) => {
        if (summary(rendered.plan).includes('s2')) findings.add({ severity: 'error', message: 'forbidden' });
      };
      await move(harness, 2);
      await harness.clock.advance(20 * CHECK_MS);
      expect(sent(harness).join()).not.toContain('s2');
    },
  );

  it('are not sent again after a pod rejected them', async () => {
    await using harness = await checking('new');
    harness.fleet.deploy = async (_deployment, outcomes) =>
      outcomes.add({ pod: 'a', result: 'rejected', stage: 'reload', reasons: [], durationMs: 1 });
    await move(harness, 2);
    delete harness.fleet.deploy;
    await harness.clock.advance(CHECK_MS / 2);
    expect(sent(harness)).toEqual(['s1', 's2', 's1']);
  });

  it('stay on the other pods when one pod has a full disk', async () => {
    await using harness = await checking('new');
    harness.fleet.pods.push({ ...harness.fleet.pods[0]!, name: 'full' });
    harness.fleet.deploy = async (deployment, outcomes) => {
      harness.fleet.take(deployment, outcomes, ['a']);
      if (deployment.plans.some(({ pod }) => pod === 'full'))
        outcomes.add({ pod: 'full', result: 'rejected', stage: 'stage', reasons: [], durationMs: 1 });
    };
    await move(harness, 2);
    await harness.clock.advance(CHECK_MS / 2);
    expect(onPod(harness)).toBe('s2');
  });

  it('stay when HAProxy refuses the deployed render below them', async () => {
    await using harness = await checking('new');
    await harness.clock.advance(20 * CHECK_MS);
    harness.source.put('ingresses', ingress('bad'));
    await harness.clock.advance(CHECK_MS / 2);
    harness.term.current = { ...harness.term.current, epoch: 3 };
    await move(harness, 2);
    expect(onPod(harness)).toBe('s2 bad new');
    await harness.clock.advance(0.7 * CHECK_MS);
    expect(onPod(harness)).toBe('s2 new');
  });

  it('are checked by HAProxy while a pod holds them', async () => {
    await using harness = await checking('new');
    const asked: string[] = [];
    harness.judge = async ({ rendered }, findings) => {
      asked.push(summary(rendered.plan));
      if ('new' in rendered.plan.backends) findings.unanswered('haproxy', 'hangs');
    };
    await move(harness, 2);
    await harness.clock.advance(CHECK_MS / 2);
    expect(asked.filter((plan) => plan === 's2')).toHaveLength(1);
    expect(harness.controller.status().gate?.pending).toEqual([]);
    expect([onPod(harness), harness.released.length]).toEqual(['s2', 1]);
  });

  it.each([1, 30])(
    'are taken back when HAProxy refuses them, and wait for a pass (%i changes)',
    async (count) => {
      await using harness = await checking('new');
      await harness.clock.advance(20 * CHECK_MS);
      const { judge } = harness;
      harness.judge = async (_candidate, findings, signal) => {
        await harness.clock.sleep(CHECK_MS, signal);
        findings.add({ severity: 'error', message: 'no' });
      };
      harness.term.current = { ...harness.term.current, epoch: 3 };
      harness.source.put('ingresses', ingress('other'));
      await harness.clock.advance(20 * CHECK_MS);
      expect(harness.controller.status().gate).toMatchObject({ state: 'latched' });
      const served: string[] = [];
      for (let step = 0; step < 30; step++) {
        if (step < count) await move(harness, 2 + step);
        await harness.clock.advance(CHECK_MS / 5);
        served.push(onPod(harness));
      }
      expect(served[0]).toBe('s2 new');
      expect(new Set(served.slice(10))).toEqual(new Set(['s1 new']));
      harness.judge = judge;
      await move(harness, 99);
      expect(onPod(harness)).toBe('s1 new');
      await harness.clock.advance(20 * CHECK_MS);
      expect(onPod(harness)).toBe('s99 new other');
    },
  );

  it('are not sent by a former leader', async () => {
    await using harness = await checking('new');
    harness.term.current = { ...harness.term.current, leader: false };
    await move(harness, 2);
    expect(sent(harness)).toEqual(['s1']);
  });
});
