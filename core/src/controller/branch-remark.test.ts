import { expect, it } from 'vitest';
import { controllerHarness, ingress } from '../../../test/core/controller-harness.ts';

const pod = (name: string, haproxyVersion: string) => ({ name, haproxyVersion, ops: [] });

it('a fleet of one branch needs no remark', async () => {
  await using harness = await controllerHarness(({ fleet }) => {
    fleet.pods = [pod('a', '3.4.7'), pod('b', '3.4.9')];
  });
  expect(harness.log.records.filter(({ message }) => message === 'a validator warns')).toEqual([]);
});

it('of several branches only one validators, which rides on every verdict and is logged once', async () => {
  await using harness = await controllerHarness(({ fleet }) => {
    fleet.pods = [pod('a', '3.2.1'), pod('b', '3.4.7')];
  });
  harness.source.put('ingresses', ingress('one'));
  await harness.settle();
  const warnings = harness.log.records.filter(({ message }) => message === 'a validator warns');
  expect(warnings.map(({ fields }) => fields)).toMatchObject([
    {
      finding:
        'fleet: the fleet runs HAProxy 3.2, but HAProxy 3.4 has checked the files: the HAProxy of each pod decides when it loads them',
    },
  ]);
  const { verdict } = await harness.controller.renderOnce(new AbortController().signal);
  expect(verdict).toMatchObject({ kind: 'passed', findings: [{ judge: 'fleet', severity: 'warning' }] });
});
