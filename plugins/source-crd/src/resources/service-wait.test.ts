import type { ObjectInterest } from '@haptic/core/contract';
import { Store } from '@haptic/core/store';
import { fakeClock, memoryLog } from '@haptic/core/testing';
import { expect, test } from 'vitest';
import { coreWatch } from '../../../../test/kube/source-crd/scripted-harness.ts';
import { routeInterests } from '../../../gateway/src/api/route-interests.ts';
import { ingressInterest } from '../../../ingress/src/ingress-class.ts';
import { Interests } from './interests.ts';
import type { Selection, Subscriber } from './shared-watch.ts';
import { Subscription } from './subscription.ts';

const { own: _, ...ofIngress } = ingressInterest(
  { controllerName: 'c', serveWithoutClasses: false },
  memoryLog(),
);
const kinds: Record<string, { interest: ObjectInterest; spec: (service: string) => object }> = {
  Ingress: {
    interest: ofIngress,
    spec: (name) => ({ rules: [{ http: { paths: [{ backend: { service: { name } } }] } }] }),
  },
  HTTPRoute: {
    interest: routeInterests[0]!,
    spec: (name) => ({ rules: [{ backendRefs: [{ name, port: 80 }] }] }),
  },
};

/** Runs steps such as `route a web`, and returns the stored routes after each: `a>web@STEP`. */
async function play(
  kind: string,
  steps: string,
  indexBy = ['metadata.namespace', 'metadata.labels.kubernetes\\.io/service-name'],
) {
  const { interest, spec } = kinds[kind]!;
  const watches = {
    routes: { ...coreWatch(interest.resources), apiVersions: [interest.apiVersion] },
    services: coreWatch('services'),
    endpointslices: { ...coreWatch('endpointslices'), indexBy },
  };
  const [sink, clock, interests] = [new Store(watches), fakeClock(), new Interests()];
  const feeds: Record<string, Subscriber> = {};
  interests.add(interest);
  const subscribe = ({ resource }: Selection, subscriber: Subscriber) => {
    feeds[resource.resource] = subscriber;
    subscriber.replace([]);
    return () => {};
  };
  const discovery = { find: ([apiVersion]: string[], resource: string) => ({ apiVersion, resource }) };
  const { signal } = new AbortController();
  const options = { watches, sink, clock, interests, discovery, signal };
  await new Subscription({ ...options, pool: { subscribe }, log: memoryLog() } as never).fill();
  const seen: string[] = [];
  const write = (resource: string, name: string, spec: object, labels = {}) => {
    const metadata = { namespace: 'n', name, labels: { ...labels, step: `${seen.length}` } };
    feeds[resource]!.apply({ upserts: [{ apiVersion: 'v1', kind, metadata, spec }], deletes: [] });
  };
  const actions: Record<string, (...words: string[]) => unknown> = {
    route: (name, service) => write(interest.resources, name, spec(service), { service }),
    service: (name, type) => write('services', name, { type }),
    slice: (name) => write('endpointslices', `${name}-1`, {}, { 'kubernetes.io/service-name': name }),
    delete: (name) => feeds[interest.resources]!.apply({ upserts: [], deletes: [{ namespace: 'n', name }] }),
    relist: () => feeds[interest.resources]!.replace([]),
    wait: (ms) => clock.advance(Number(ms)),
  };
  for (const [action, ...words] of steps.split(', ').map((step) => step.split(' '))) {
    await actions[action!]!(...words);
    const routes = sink.view().watch('routes').list();
    seen.push(
      routes.map(({ metadata: m }) => `${m.name}>${m.labels!['service']}@${m.labels!['step']}`).join('+') ||
        '-',
    );
  }
  return seen.join(' ');
}

for (const kind of Object.keys(kinds)) {
  test.each([
    ['does not wait after its Service', 'service x, slice x, route a x', '- - a>x@2'],
    ['waits for the slice', 'service x, route a x, slice x', '- - a>x@1'],
    ['waits for the Service', 'route a x, slice x, service x', '- - a>x@0'],
    ['needs no slice of an external name', 'route a x, service x ExternalName', '- a>x@0'],
    ['waits 250 ms from its first change', 'route a x, wait 249, route a y, wait 1', '- - - a>y@2'],
    ['waits only once for a Service', 'route a x, wait 250, route a x', '- a>x@0 a>x@2'],
    [
      'keeps its former Service meanwhile',
      'service x ExternalName, route a x, route a y, service y, slice y',
      '- a>x@1 a>x@1 a>x@1 a>y@2',
    ],
    ['is released by a later change', 'service y ExternalName, route a x, route b y', '- - a>x@1+b>y@2'],
    ['is not released by an earlier one', 'route a x, route b y, service x ExternalName', '- - a>x@0'],
    ['is released by a deletion', 'route a x, delete b', '- a>x@0'],
    ['does not return after its deletion', 'route a x, delete a, wait 250', '- - -'],
    ['does not return after a relist', 'route a x, relist, wait 250', '- - -'],
    ['waits anew when created again', 'route a x, wait 200, delete a, route a x, wait 249', '- - - - -'],
  ])(`an ${kind} %s`, async (_, steps, expected) => {
    expect(await play(kind, steps)).toBe(expected);
  });
}

test('nothing waits if slices have no index by Service', async () => {
  expect(await play('Ingress', 'route a x', [])).toBe('a>x@0');
});
