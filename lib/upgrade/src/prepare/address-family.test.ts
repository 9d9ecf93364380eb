import { expect, test } from 'vitest';
import type { Installation } from '../preflight/installation.ts';
import { checkAddressFamily } from './address-family.ts';

function listeningOn(host: string): Installation {
  const data = {
    'haptic.config.yaml': JSON.stringify({ plugins: [{ use: '@haptic/health', options: { host } }] }),
  };
  const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'host' }, data };
  return { configName: 'haptic', config: undefined, libraries: [], host: map };
}

test('a release that listens on IPv4 is refused in a cluster of IPv6', () => {
  expect(() => checkAddressFamily(listeningOn('0.0.0.0'), 'fd00::1')).toThrow('set ipv6=true');
});

test.each([
  ['::', 'fd00::1'],
  ['::', '10.96.0.1'],
  ['0.0.0.0', '10.96.0.1'],
  ['0.0.0.0', 'api.example.com'],
  ['0.0.0.0', undefined],
])('%s passes with an API server at %s', (host, address) => {
  expect(() => checkAddressFamily(listeningOn(host), address)).not.toThrow();
});
