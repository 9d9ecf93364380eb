import {
  Refused,
  type JsonObject,
  type KubeObject,
  type StoreView,
  type WatchView,
} from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { BackendResolver } from './backends.ts';
import type { UsedBackend } from './used-backend.ts';

function service(name: string, ports: JsonObject[] = [{ name: 'http', port: 80 }]): KubeObject {
  return { apiVersion: 'v1', kind: 'Service', metadata: { namespace: 'shop', name }, spec: { ports } };
}

function slice(service: string, name: string, address: string): KubeObject {
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { namespace: 'shop', name, labels: { 'kubernetes.io/service-name': service } },
    addressType: 'IPv4',
    ports: [{ name: 'http', port: 8080 }],
    endpoints: [{ addresses: [address], targetRef: { kind: 'Pod', name: `pod-${name}` } }],
  };
}

function watch(objects: readonly KubeObject[]): WatchView {
  return {
    served: true,
    list: () => objects,
    get: (_namespace, name) => objects.find(({ metadata }) => metadata.name === name),
    by: () => {
      throw new Refused('no index');
    },
    unavailable: () => [],
  };
}

function view(services: readonly KubeObject[], slices: readonly KubeObject[]): StoreView {
  const watches: Record<string, WatchView> = { services: watch(services), endpointslices: watch(slices) };
  return { revision: 1, watches: Object.keys(watches), watch: (name) => watches[name]! };
}

function used(service: string, port = 80): UsedBackend {
  const object = { apiVersion: 'v1', kind: 'Ingress', namespace: 'shop', name: 'app' };
  return { name: `shop_${service}_${port}`, ref: { namespace: 'shop', service, port }, objects: [object] };
}

test('a backend has the servers of all slices of its Service, and knows the objects behind it', () => {
  const slices = [
    slice('web', 'a', '10.0.0.1'),
    slice('api', 'b', '10.0.0.2'),
    slice('web', 'c', '10.0.0.3'),
  ];
  const { backends, warnings } = new BackendResolver().resolve([used('web')], view([service('web')], slices));
  const [web] = backends;
  expect(warnings).toEqual([]);
  expect(web?.servers.map(({ name, guid }) => `${name} ${guid}`)).toEqual([
    'pod-a srv:shop_web_80:pod-a',
    'pod-c srv:shop_web_80:pod-c',
  ]);
  expect(web?.objects.map(({ kind, name }) => `${kind} ${name}`)).toEqual(['Service web', 'Ingress app']);
});

test('a backend without Service or port is left out, a backend without endpoints is not', () => {
  const backends = [used('gone'), used('web', 81), used('web')];
  const resolved = new BackendResolver().resolve(backends, view([service('web')], []));
  expect(resolved.backends.map(({ name, servers }) => `${name} ${servers.length}`)).toEqual([
    'shop_web_80 0',
  ]);
});

test('invalid objects are ignored', () => {
  const broken = { ...slice('web', 'a', '10.0.0.1'), endpoints: 'none' };
  const bad = service('bad', 'none' as unknown as JsonObject[]);
  const resolved = new BackendResolver().resolve(
    [used('web'), used('bad')],
    view([service('web'), bad], [broken]),
  );
  expect(resolved.backends.map(({ name, servers }) => `${name} ${servers.length}`)).toEqual([
    'shop_web_80 0',
  ]);
});

test('unchanged backends are the same objects in the next render', () => {
  const resolver = new BackendResolver();
  const services = [service('web'), service('api')];
  const [web, api] = [slice('web', 'a', '10.0.0.1'), slice('api', 'b', '10.0.0.2')];
  const backends = [used('web'), used('api')];
  const { backends: before } = resolver.resolve(backends, view(services, [web, api]));
  const changed = view(services, [web, slice('api', 'b', '10.0.0.9')]);
  const { backends: after } = resolver.resolve(backends, changed);
  expect(after[0]).toBe(before[0]);
  expect(after[1]).not.toBe(before[1]);
  expect(after[1]?.servers[0]?.address).toBe('10.0.0.9');
});

test('server lines begin with the common keywords, and change with them', () => {
  const resolver = new BackendResolver();
  const objects = view([service('web')], [slice('web', 'a', '10.0.0.1')]);
  const keyed = { ...used('web'), ref: { ...used('web').ref, serverKeywords: ['proto', 'h2'] } };
  const keywordsWith = (common: readonly string[]): unknown =>
    resolver.resolve([keyed], objects, common).backends[0]?.servers[0]?.keywords;
  expect(keywordsWith(['check'])).toEqual(['check', 'proto', 'h2']);
  expect(keywordsWith([])).toEqual(['proto', 'h2']);
});

test.each<[string, readonly KubeObject[], string]>([
  [
    'no EndpointSlice',
    [],
    'no EndpointSlice (label kubernetes.io/service-name: web); Endpoints objects are not read',
  ],
  ['no ready endpoint', [{ ...slice('web', 'a', '10.0.0.1'), endpoints: [] }], 'no endpoint is ready'],
  [
    'another port',
    [{ ...slice('web', 'a', '10.0.0.1'), ports: [{ name: 'x', port: 1 }] }],
    'a port named "http"',
  ],
])('a Service with %s is reported', (_what, slices, message) => {
  const { warnings } = new BackendResolver().resolve([used('web')], view([service('web')], slices));
  expect(warnings).toMatchObject([
    {
      object: { kind: 'Service', name: 'web' },
      reason: 'NoEndpoints',
      message: expect.stringContaining(message),
    },
  ]);
});
