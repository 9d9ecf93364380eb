import { expect, test } from 'vitest';
import { supportedVersion } from './supported-version.ts';

test.each([
  ['v1.0.0', 'True'],
  ['v1.7.1', 'True'],
  ['v1.7.0-rc.1', 'True'],
  ['v1.8.0', 'False'],
  ['v1.10.0', 'False'],
  ['v0.8.1', 'False'],
  [undefined, 'False'],
])('definitions of the version %s are supported: %s', (version, status) => {
  const annotations = version ? { 'gateway.networking.k8s.io/bundle-version': version } : {};
  const definition = {
    apiVersion: '',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'a', annotations },
  };
  expect(supportedVersion([definition])).toMatchObject([{ type: 'SupportedVersion', status }]);
});
