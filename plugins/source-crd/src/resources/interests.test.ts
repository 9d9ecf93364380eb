import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { coreWatch, object, scriptedHarness } from '../../../../test/kube/source-crd/scripted-harness.ts';
import { Interests } from './interests.ts';

const resource = { group: '', version: 'v1', resource: 'secrets' };
const secret = (name: string, type = 'Opaque'): KubeObject => object(name, { type });

test('Secrets are needed by type or by reference, for all watches', async () => {
  const here = await scriptedHarness({ maps: coreWatch('configmaps'), secrets: coreWatch('secrets') });
  here.collections['/api/v1/configmaps'] = [object('a', { data: { secret: 'named' } })];
  await here.subscription.fill();
  const wanted = (one: KubeObject): boolean => here.interests.isWanted(resource, one);
  expect(['named', 'cert', 'other'].map((name) => wanted(secret(name)))).toEqual([true, false, false]);
  expect(wanted(secret('other', 'kubernetes.io/tls'))).toBe(true);
  const stop = here.interests.followNames({
    keepsSecret: ({ metadata }) => metadata.name === 'other',
    namesChanged: () => undefined,
    readNamed: () => Promise.resolve(),
  });
  expect(wanted(secret('other'))).toBe(true);
  stop();
  expect(wanted(secret('other'))).toBe(false);
});

test('without a watch of Secrets or a rule everything is kept', () => {
  const interests = new Interests();
  expect(interests.isWanted(resource, secret('other'))).toBe(true);
  expect(interests.isWanted({ ...resource, resource: 'configmaps' }, secret('other'))).toBe(true);
});
