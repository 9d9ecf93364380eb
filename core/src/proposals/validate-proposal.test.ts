import { describe, expect, it } from 'vitest';
import {
  Cancelled,
  Refused,
  Retry,
  type KubeObject,
  type ProposalAnswer,
  type RenderInput,
} from '../contract/index.ts';
import {
  controllerHarness,
  ingress,
  type ValidatorRun,
  type Harness,
} from '../../../test/core/controller-harness.ts';
import { Store } from '../store/index.ts';
import { Proposals } from './proposals.ts';

const { signal } = new AbortController();
const refusing: ValidatorRun = async (_candidate, findings) =>
  findings.add({ severity: 'error', message: 'no' });
const refusingBackend =
  (name: string): ValidatorRun =>
  async ({ rendered }, findings) => {
    if (name in rendered.plan.backends) findings.add({ severity: 'error', message: `no ${name}` });
  };

async function start(): Promise<Harness> {
  return await controllerHarness(({ source }) => {
    source.objects['ingresses'] = [ingress('one')];
  });
}

const propose = async (harness: Harness, object: KubeObject, watch = 'ingresses'): Promise<ProposalAnswer> =>
  await harness.controller.validateProposal({ watch, object }, signal);

const refusal = (answer: ProposalAnswer): string => (answer.allowed ? 'allowed' : answer.error.message);

describe('a proposal', () => {
  it('is judged by everybody, each time, and changes nothing', async () => {
    await using harness = await start();
    const asked: string[] = [];
    for (const kind of ['judge', 'external', 'custom'] as const)
      harness[kind] = async (candidate, _findings, _signal, { caller }) =>
        void asked.push(`${kind} ${caller} ${Object.keys(candidate.rendered.plan.backends).join()}`);
    const { length } = harness.fleet.deployments;
    for (let times = 0; times < 2; times++)
      expect(await propose(harness, ingress('two'))).toEqual({ allowed: true, findings: [] });
    const once = ['judge', 'external', 'custom'].map((kind) => `${kind} admission one,two`);
    expect(asked).toEqual([...once, ...once]);
    expect(harness.fleet.deployments).toHaveLength(length);
  });

  it('passes with the warnings of validators', async () => {
    await using harness = await start();
    harness.custom = async (_candidate, findings) => findings.add({ severity: 'warning', message: 'hm' });
    expect(await propose(harness, ingress('two'))).toMatchObject({
      allowed: true,
      findings: [{ message: 'hm' }],
    });
  });

  it('is denied with the words of the validator, or of the template', async () => {
    await using harness = await start();
    harness.judge = refusingBackend('two');
    expect(refusal(await propose(harness, ingress('two')))).toBe('judge: no two');
    expect(refusal(await propose(harness, ingress('three', { fail: true })))).toBe('three fails');
  });

  it('is denied without a verdict', async () => {
    await using harness = await start();
    harness.external = async () => {
      throw new Error('away');
    };
    const answer = await propose(harness, ingress('two'));
    expect(answer).toMatchObject({ allowed: false });
    expect(!answer.allowed && answer.error).toBeInstanceOf(Retry);
  });

  it('that could not be rendered for another reason than itself is not called refused', async () => {
    await using harness = await start();
    const answer = await propose(harness, ingress('three', { fail: true }));
    expect(!answer.allowed && answer.error).toBeInstanceOf(Refused);
    const fail = () => Promise.reject(new Retry('no validator'));
    const pipeline = { renderCandidate: fail, askHaproxy: fail, validate: fail };
    const input = {
      view: new Store({ ingresses: { indexBy: [], ignoreFields: [] } }).view(),
    } as unknown as RenderInput;
    const proposal = { watch: 'ingresses', object: ingress('two') };
    const away = new Proposals({ pipeline, served: () => input, clock: harness.clock });
    expect(await away.validate(proposal, signal)).toEqual({
      allowed: false,
      error: new Retry('no validator'),
    });
  });

  it('has no answer before a configuration serves, or when it is called off', async () => {
    await using harness = await controllerHarness((waiting) => {
      waiting.judge = refusing;
    });
    await expect(propose(harness, ingress('two'))).rejects.toThrow(Retry);
    await using serving = await start();
    await expect(
      serving.controller.validateProposal(
        { watch: 'ingresses', object: ingress('two') },
        AbortSignal.abort(),
      ),
    ).rejects.toThrow(Cancelled);
  });

  it('is judged on what is served: an object in quarantine denies others nothing', async () => {
    await using harness = await start();
    harness.judge = refusingBackend('bad');
    harness.source.put('ingresses', ingress('bad'));
    await harness.settle();
    expect(harness.controller.status().quarantine).toMatchObject([{ object: { name: 'bad' } }]);
    expect(refusal(await propose(harness, ingress('two')))).toBe('allowed');
    expect(refusal(await propose(harness, ingress('bad', { other: true })))).toBe('judge: no bad');
    harness.judge = undefined;
    expect(refusal(await propose(harness, ingress('bad', { mended: true })))).toBe('allowed');
  });
});

describe('where the live state is refused as well', () => {
  it('a proposal passes that changes nothing about it, and no other', async () => {
    await using harness = await start();
    harness.judge = refusing;
    expect(await propose(harness, ingress('one', { note: 'same output' }))).toMatchObject({
      allowed: true,
      findings: [{ message: 'no' }],
    });
    expect(refusal(await propose(harness, ingress('two')))).toBe('judge: no');
    expect(refusal(await propose(harness, ingress('one', { fail: true })))).toBe('one fails');
  });

  it('it must be refused, not without a verdict', async () => {
    await using harness = await start();
    let runs = 0;
    harness.judge = async (candidate, findings, ...rest) => {
      if (++runs === 1) await refusing(candidate, findings, ...rest);
      else throw new Error('away');
    };
    expect(refusal(await propose(harness, ingress('one', { note: 'same output' })))).toBe('judge: no');
    expect(runs).toBe(2);
  });
});

it('a deletion gets its warnings and is always allowed', async () => {
  await using harness = await start();
  harness.judge = refusing;
  const deletion = { watch: 'ingresses', delete: { namespace: 'ns', name: 'one' } };
  expect(await harness.controller.validateProposal(deletion, signal)).toMatchObject({
    allowed: true,
    findings: [{ message: 'no' }],
  });
});
