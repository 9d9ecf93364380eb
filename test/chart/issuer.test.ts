import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { render } from './helm.ts';

test.each([
  [{}, true],
  [{ kind: 'Issuer', group: 'cert-manager.io' }, true],
  [{ kind: 'ClusterIssuer' }, false],
  [{ kind: 'AWSPCAClusterIssuer', group: 'awspca.cert-manager.io' }, false],
  [{ kind: 'Issuer', group: 'example.com' }, false],
])('the issuer %j is used: %s', async (ref, isUsed) => {
  const objects = await render({ values: { certificates: { issuerRef: { name: 'internal', ...ref } } } });
  expect(objects.ofKind('Certificate')).toHaveLength(isUsed ? 2 : 0);
  const host = objects.ofKind('ConfigMap').find(({ data }) => 'haptic.config.yaml' in data)!;
  const { plugins } = parse(host.data['haptic.config.yaml']!) as { plugins: { use: string }[] };
  expect(plugins.find(({ use }) => use === '@haptic/certificates')).toMatchObject({
    options: isUsed ? { issuer: 'secrets' } : { issuer: 'self', onlyOwnAuthority: true },
  });
  const names = objects
    .ofKind('Role')
    .flatMap(({ rules = [] }) => rules.flatMap((rule) => rule.resourceNames));
  expect(names.includes('haptic-ca')).toBe(!isUsed);
});
