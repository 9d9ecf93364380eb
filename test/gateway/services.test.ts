import { OPERATION_NAMES, type KubeObject } from '@haptic/core/contract';
import { diff } from '@haptic/renderer/plan';
import { expect, test } from 'vitest';
import { sliceObject } from '../routing/rules.ts';
import { gateway, route, to } from '../support/gateway-objects.ts';
import { gatewayHarness } from './harness.ts';

const load = await gatewayHarness({
  settings: { gateway: { services: { enabled: true, httpPorts: 4, lastPort: 20_005 } } },
  watchedResources: {
    gatewayPods: {
      apiVersion: 'discovery.k8s.io/v1',
      resources: 'endpointslices',
      labelSelector: 'kubernetes.io/service-name=pods',
    },
  },
});

/** The port of the pods by the name of each Gateway. */
function portsIn(resources: readonly KubeObject[]): Record<string, number> {
  const slices = resources.filter(({ kind }) => kind === 'EndpointSlice');
  return Object.fromEntries(
    slices.map(({ metadata, ports }) => [
      metadata.name.split('-')[1],
      (ports as { port: number }[])[0]!.port,
    ]),
  );
}

test('a Gateway keeps its port while older ones appear, until all ports are taken', async () => {
  const gateways: KubeObject[] = [];
  let resources: readonly KubeObject[] = [];
  for (let index = 0; index < 7; index += 1) {
    const before = portsIn(resources);
    gateways.push(gateway(`g${index}`, [{}], {}, 10 - index));
    resources = load([...gateways, ...resources]).resources();
    expect(portsIn(resources)).toMatchObject(before);
  }
  expect(new Set(Object.values(portsIn(resources))).size).toBe(6);
  const { plan } = await load([...gateways, ...resources]).render();
  expect(plan.events).toMatchObject([{ object: { name: 'g6' }, reason: 'PortUnavailable' }]);
});

test.each([true, false])(
  'an older Gateway does not get a port by recording it; the owner is known: %s',
  (isKnown) => {
    const gateways = [gateway('one/old', [{}]), gateway('two/young', [{}], {}, 1)];
    load([]);
    const resources = load(gateways).resources();
    const { young } = portsIn(isKnown ? load([...gateways, ...resources]).resources() : resources);
    const edited = resources.with(1, { ...resources[1]!, ports: resources[3]!['ports'] });
    const ports = portsIn(load([...gateways, ...edited]).resources());
    expect([ports['old'] === young, ports['young'] === young]).toEqual([false, isKnown]);
  },
);

test('a new Gateway or listener for HTTP needs no reload', async () => {
  const { plan: baseline } = await load([]).render();
  const { plan: next } = await load([
    gateway('a', [{}, { port: 81, hostname: 'a.test' }]),
    gateway('b', [{}]),
  ]).render();
  expect(
    diff({ next, pod: { name: 'pod', haproxyVersion: '3.4.7', ops: OPERATION_NAMES, baseline } }),
  ).toMatchObject({ mode: 'runtime' });
});

test('a refused Gateway keeps its Service, which leads nowhere', () => {
  const pods = sliceObject({ namespace: 'haptic', name: 'pods' }, 8080);
  const resources = load([pods, gateway('a', [{}])]).resources();
  expect(resources[1]).toMatchObject({ endpoints: [{ addresses: ['127.0.0.1'] }] });
  const refused = gateway('a', [{}], { addresses: [{ type: 'Hostname', value: 'a.test' }] });
  expect(load([pods, refused, ...resources]).resources()).toEqual([
    resources[0],
    { ...resources[1], ports: [] },
  ]);
});

test('a cluster without the kinds gets nothing of the library, and one with some of them is served', async () => {
  const filesWithout = async (unserved: RegExp): Promise<string> => {
    const { files } = await (
      await gatewayHarness({}, { unserved })
    )([gateway('a', [{ port: 8000 }])]).render();
    return [...files.entries.map(({ path }) => path), Buffer.from(files.read('maps/hosts.map'))].join();
  };
  expect(await filesWithout(/^gateway(s|classes)$|(routes|sets|grants|policies)$/)).not.toMatch(
    /gateway|udp|g8000/,
  );
  expect(await filesWithout(/^(tls|tcp|udp|grpc)routes$|(sets|grants|policies)$/)).toContain('g8000');
});

test.each(['HTTP', 'TCP', 'UDP'])(
  'a %sRoute cannot lead back to the Service of a Gateway',
  async (protocol) => {
    const objects = [
      sliceObject({ namespace: 'haptic', name: 'pods' }, 8080),
      gateway('main', [{ protocol }]),
    ];
    const resources = load(objects).resources();
    const loop = route('loop', [to(resources[0]!.metadata.name)], {}, `${protocol}Route`);
    const { plan, files } = await load([...objects, ...resources, loop]).render();
    expect(Object.keys(plan.backends).join()).not.toContain('haptic-main');
    expect(Buffer.from(files.read('files/udp.json')).toString()).not.toContain('127.0.0.1');
    expect(plan.events).toMatchObject([{ object: { name: 'loop' }, reason: 'InvalidKind' }]);
  },
);
