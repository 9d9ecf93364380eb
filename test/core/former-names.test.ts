import * as contract from '@haptic/core/contract';
import { composeController } from '@haptic/core/controller';
import { askJudge, askValidator } from '@haptic/core/testing';
import { expect, test } from 'vitest';
import { controllerHarness, ingress } from './controller-harness.ts';

const { signal } = new AbortController();

test('former exports are the present ones', () => {
  expect(contract.JUDGE_BINARY).toBe(contract.VALIDATOR_BINARY);
  expect(contract.VALIDATOR_BINARY.name).toBe('judge-binary');
  expect(askJudge).toBe(askValidator);
});

test.each([
  ['judge', 'judged', 'judgeProposal'],
  ['validator', 'validated', 'validateProposal'],
] as const)('a plugin that uses %s, %s and %s refuses, observes and asks', async (kind, hook, method) => {
  const seen: string[] = [];
  let access: contract.ControllerAccess | undefined;
  const plugin = contract.definePlugin({
    name: 'mine',
    apiVersion: 1,
    options: contract.z.strictObject({}),
    [kind]: 'custom',
    setup({ name, hooks, use }) {
      access = use(contract.CONTROLLER);
      hooks[hook].tap(name, (_plan, verdict, { caller }) => void seen.push(`${caller} ${verdict.kind}`));
      hooks.validate.tap(name, ({ view }, findings) => {
        if (view.watch('ingresses').get('ns', 'bad')) findings.add({ severity: 'error', message: 'no' });
      });
    },
  });
  await using harness = await controllerHarness(undefined, (options, engine) =>
    composeController({ ...options, plugins: [...options.plugins, { plugin }] }, engine),
  );
  const proposal = { watch: 'ingresses', object: ingress('bad') };
  expect(await access![method](proposal, signal)).toMatchObject({
    allowed: false,
    error: { message: 'mine: no' },
  });
  expect(await harness.controller[method](proposal, signal)).toMatchObject({
    allowed: false,
    error: { message: 'mine: no' },
  });
  expect(seen).toEqual(expect.arrayContaining(['load-gate passed', 'admission refused']));
});

test.each(['judge', 'validate'])('renderOnce asks no validator with %s: false', async (option) => {
  await using harness = await controllerHarness();
  expect((await harness.controller.renderOnce(signal, { [option]: false })).verdict).toBeUndefined();
  expect((await harness.controller.renderOnce(signal, { [option]: true })).verdict).toBeDefined();
});
