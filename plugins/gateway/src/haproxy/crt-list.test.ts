import { hostKey, parseHost } from '@haptic/routing';
import { expect, test } from 'vitest';
import type { Port } from '../gateways/gateway.ts';
import { overlapping } from '../gateways/hosts.ts';
import type { GatewayListener } from '../gateways/listener.ts';
import { crtList } from './crt-list.ts';

/** @param hosts For the hostname of each listener, its certificates as `key type, names…`. */
function portWith(hosts: Readonly<Record<string, readonly string[]>>): Port {
  const listeners = Object.entries(hosts).map(([host, texts]) => {
    const certificates = texts.map((text) => {
      const [keyType, ...names] = text.split(' ');
      return { keyType, names, secret: { apiVersion: 'v1', kind: 'Secret', metadata: { name: text } } };
    });
    const hostname = parseHost(host, 'suffix')!;
    return [
      hostKey(hostname),
      { protocol: 'HTTPS', hostname, certificates } as unknown as GatewayListener,
    ] as const;
  });
  return { name: 'tls-443', number: 443, transport: 'tls', listeners: new Map(listeners) };
}

test.each([
  [{ '*.t': ['ec a.t', 'rsa b.t'] }, ['ec *.t a.t !b.t', 'rsa *.t b.t']],
  [{ '*.t': ['rsa b.t', 'ec a.t'] }, ['rsa *.t b.t', 'ec *.t a.t !b.t']],
  [{ '*.t': ['ec a.t', 'rsa *.t'] }, ['ec a.t', 'rsa *.t']],
  [{ '*.t': ['ec *.t', 'rsa *.t'] }, ['ec *.t', 'rsa *.t']],
  [{ '*.t': ['ec *.t a.t'], 'a.t': ['rsa a.t'] }, ['ec *.t !a.t', 'rsa a.t']],
  [{ '*.t': ['ec *.t'], 'a.t': ['rsa a.t', 'ec a.t'] }, ['ec *.t', 'rsa a.t', 'ec a.t']],
  [{ 'a.t': ['ec other.t', 'rsa a.t'] }, ['rsa a.t']],
  [{ 'a.t': ['ec a.t'], '': ['ec *.t', 'rsa b.t'] }, ['ec * *.t !b.t', 'rsa * b.t', 'ec a.t']],
  [{ '*.t': ['ec *.t x.y.t z.u'] }, ['ec *.t x.y.t']],
])('the listeners %j get the lines %j', (hosts, lines) => {
  expect(
    crtList(portWith(hosts), 'HTTPS').map(({ keyType, filters }) => [keyType, ...filters].join(' ')),
  ).toEqual(lines);
});

test.each([
  [['a.t', 'b.t'], []],
  [
    ['a.t', '*.t', 'a.u'],
    ['*.t', 'a.t'],
  ],
  [
    ['*.a.t', '*.t', 't'],
    ['*.a.t', '*.t'],
  ],
  [
    ['', 'a.t'],
    ['*', 'a.t'],
  ],
])('of the listeners %j, these overlap: %j', (hosts, expected) => {
  const found = overlapping(portWith(Object.fromEntries(hosts.map((host) => [host, []]))));
  expect(Array.from(found, ({ hostname }) => hostKey(hostname)).sort()).toEqual(expected);
});
