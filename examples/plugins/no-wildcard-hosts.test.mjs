import assert from 'node:assert/strict';
import { test } from 'node:test';
import { askValidator, candidateOf, pluginContract } from 'haptic/testing';
import plugin from './no-wildcard-hosts.mjs';

for (const { name, run } of pluginContract(plugin, { options: {} })) test(name, run);

const ingress = (host) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { namespace: 'shop', name: 'web' },
  spec: { rules: [{ host }] },
});

test('refuses a wildcard host', async () => {
  const candidate = candidateOf({ objects: { ingresses: [ingress('*.example')] } });
  const { kind, findings } = await askValidator(plugin, candidate);
  assert.equal(kind, 'refused');
  assert.equal(findings[0].message, 'Ingress shop/web: the host *.example is not allowed');
});

test('passes a wildcard host that is allowed', async () => {
  const candidate = candidateOf({ objects: { ingresses: [ingress('*.example')] } });
  const { kind } = await askValidator(plugin, candidate, { options: { allow: ['*.example'] } });
  assert.equal(kind, 'passed');
});
