import { expect, test } from 'vitest';
import { gatewaySpec } from '../api/gateway.ts';
import { Conflicts } from './conflicts.ts';
import { resolveListener } from './listener.ts';

const object = { apiVersion: 'v1', kind: 'Gateway', metadata: { name: 'main' } };

/** @param objects The listeners of each object as `protocol port hostname`. Returns the reasons of all listeners. */
function reasons(objects: readonly (readonly string[])[]): string {
  const conflicts = new Conflicts();
  const all = objects.flatMap((texts) => {
    const listeners = texts
      .map((text) => text.split(' '))
      .map(([protocol, port, hostname]) => ({ name: 'a', protocol, port: Number(port), hostname }));
    const spec = gatewaySpec.parse({ gatewayClassName: 'a', listeners });
    return conflicts.add(
      spec.listeners.map((one) =>
        resolveListener(one, object, { object, spec }, { ask: () => undefined as never }),
      ),
    );
  });
  return all.map(({ refusal }) => refusal?.reason.replace('Conflict', '') ?? 'ok').join(' ');
}

test.each([
  [[['HTTP 80', 'HTTP 80 a.test', 'HTTP 81', 'UDP 80']], 'ok ok ok ok'],
  [[['HTTPS 443 a.test', 'TLS 443 b.test']], 'ok ok'],
  [[['HTTPS 443 a.test', 'TLS 443 a.test', 'TLS 443 b.test']], 'Hostname Hostname ok'],
  [[['HTTP 80', 'HTTP 80 a.test', 'TCP 80']], 'Protocol Protocol Protocol'],
  [[['HTTP 80'], ['HTTP 80', 'HTTP 80 a.test'], ['HTTP 80 a.test']], 'ok Hostname ok Hostname'],
  [[['HTTP 80'], ['TCP 80', 'HTTP 80 a.test']], 'ok Protocol ok'],
  [[['HTTP 80', 'HTTP 80'], ['TCP 80']], 'Hostname Hostname ok'],
  [[['SCTP 80'], ['HTTP 80']], 'UnsupportedProtocol ok'],
])('the listeners %j are %s', (objects, expected) => {
  expect(reasons(objects)).toBe(expected);
});
