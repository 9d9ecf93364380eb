import type { KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { backend, gateway, object, route, to } from '../support/gateway-objects.ts';
import { gatewayHarness } from './harness.ts';

const authority = await CertificateAuthority.create('authority');
const certificate = async () =>
  tlsSecret('default', 'tls', await authority.issue({ commonName: 'a', names: ['*.test'] }));

const secure = (hostname: string) => ({
  port: 8443,
  protocol: 'HTTPS',
  hostname,
  tls: { certificateRefs: [{ name: 'tls' }] },
});
const main = (...more: readonly object[]) =>
  gateway('main', [secure('*.test'), { port: 9000, protocol: 'TCP' }, ...more], {
    allowedListeners: { namespaces: { from: 'All' } },
  });
const set = (name: string, host = name, second = 0) =>
  object(
    'ListenerSet',
    name,
    { parentRef: { name: 'main' }, listeners: [{ name, ...secure(`${host}.test`) }] },
    second,
  );
const onSet = (name: string) => route(name, [to('web')], { parentRefs: [{ kind: 'ListenerSet', name }] });

const start: Readonly<Record<string, KubeObject | undefined>> = {
  main: main(),
  secret: await certificate(),
  a: set('a'),
  b: set('b'),
  ...Object.fromEntries(
    [
      ...['a', 'b', 'c'].map(onSet),
      route('named', [to('web')], { hostnames: ['named.test'] }),
      route('tcp', [to('web')], {}, 'TCPRoute'),
      ...backend('web', 1),
    ].map((one, index) => [index, one]),
  ),
};

const load = await gatewayHarness();
const cold = await gatewayHarness();
const objectsOf = (state: typeof start) => Object.values(state).filter((one) => one !== undefined);

async function outcome(loaded: ReturnType<typeof load>) {
  const { files } = await loaded.render();
  const text = (path: string) => Buffer.from(files.read(path)).toString();
  return {
    maps: ['hosts', 'paths', 'gateway-streams'].map((name) => text(`maps/${name}.map`).split('\n').sort()),
    statuses: loaded.statuses().map(({ object: { metadata }, content }) => [metadata.name, content]),
  };
}

test.each<[string, typeof start, readonly string[]]>([
  ['a new ListenerSet', { c: set('c') }, ['c']],
  ['a deleted ListenerSet', { b: undefined }, ['b']],
  ['a new listener', { main: main(secure('new.test')) }, []],
  ['a renewed certificate', { secret: await certificate() }, []],
  ['a listener that takes the host of a route', { d: set('d', 'named') }, ['named']],
  ['an older ListenerSet with the same host', { d: set('d', 'a', -1) }, ['a']],
  ['a deleted certificate', { secret: undefined }, ['a', 'b', 'named']],
])('%s translates only its own routes, with the result of a first render', async (_, change, expected) => {
  const first = load(objectsOf(start));
  await first.render();
  // The status of a route is a new object exactly when the route was translated.
  const before = new Set(first.statuses());
  const objects = objectsOf({ ...start, ...change });
  const second = load(objects);
  const result = await outcome(second);
  const translated = second
    .statuses()
    .filter((status) => status.object.kind.endsWith('Route') && !before.has(status));
  expect(translated.map((status) => status.object.metadata.name)).toEqual(expected);
  await cold([]).render();
  expect(result).toEqual(await outcome(cold(structuredClone(objects))));
});
