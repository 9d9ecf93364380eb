import { expect, test } from 'vitest';
import { httpsChanges } from '../../plugins/certificates/src/https-secret.ts';
import { authorityInterests } from '../../plugins/gateway/src/policies/authority-interests.ts';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { core, gateway, object } from '../support/gateway-objects.ts';
import { gatewayHarness } from './harness.ts';

const validation = (name: string, more = {}) => ({
  caCertificateRefs: [{ group: '', kind: 'ConfigMap', name, ...more }],
});

test('Gateways and BackendTLSPolicies name the ConfigMaps of their authorities', () => {
  const perPort = [{ port: 443, tls: { validation: validation('port', { namespace: 'other' }) } }];
  const objects = {
    gateways: gateway('main', [{}], {
      tls: { frontend: { default: { validation: validation('all') }, perPort } },
    }),
    backendtlspolicies: object('BackendTLSPolicy', 'shop/pod', {
      targetRefs: [{ name: 'pod' }],
      validation: { hostname: 'pod.test', ...validation('pods') },
    }),
  };
  const named = Object.entries(objects).flatMap(([resources, one]) =>
    authorityInterests.find((kind) => kind.resources === resources && kind.apiVersion === one.apiVersion)!
      .configMaps!(one),
  );
  expect(named.map(({ namespace, name }) => `${namespace}/${name}`)).toEqual([
    'default/all',
    'other/port',
    'shop/pods',
  ]);
});

test('a port that checks clients has no session tickets, and the others keep theirs', async () => {
  const authority = await CertificateAuthority.create('authority');
  const pair = await authority.issue({ commonName: 'a', names: ['a.test'] });
  const texts = Object.entries(await httpsChanges({}, Date.now()));
  const shared = {
    ...tlsSecret('default', 'https', pair),
    data: Object.fromEntries(texts.map(([key, text]) => [key, btoa(text)])),
  };
  const listeners = [7443, 9443].map((port) => ({
    port,
    protocol: 'HTTPS',
    tls: { certificateRefs: [{ name: 'a' }] },
  }));
  const frontend = { perPort: [{ port: 9443, tls: { validation: validation('ca') } }] };
  const ssl = { sharedSecret: 'default/https', listeners: { 'i80-tls': { bind: ':443' } } };
  const rendered = await (
    await gatewayHarness({ settings: { ssl } })
  )([
    gateway('main', listeners, { tls: { frontend } }),
    core('ConfigMap', 'ca', { 'ca.crt': authority.pair.cert }),
    tlsSecret('default', 'a', pair),
    shared,
  ]).render();
  const tickets = (port: number) =>
    new RegExp(`bind \\S*:${port} .*?(no-tls-tickets|tls-ticket-keys)`).exec(
      Buffer.from(rendered.files.read('haproxy.cfg')).toString(),
    )?.[1];
  expect([443, 7443, 9443].map(tickets)).toEqual(['tls-ticket-keys', 'tls-ticket-keys', 'no-tls-tickets']);
});
