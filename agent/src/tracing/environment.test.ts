import { expect, test } from 'vitest';
import { exportOptions } from './environment.ts';

const OTLP = 'OTEL_EXPORTER_OTLP_';
const named = (values: Record<string, string>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name.startsWith('OTEL_') ? name : OTLP + name, value]),
  );

test.each<[Record<string, string>, string | undefined]>([
  [{}, undefined],
  [{ ENDPOINT: '' }, undefined],
  [{ ENDPOINT: 'http://c.test:4318' }, 'http://c.test:4318/v1/traces'],
  [{ ENDPOINT: 'http://c.test/base/' }, 'http://c.test/base/v1/traces'],
  [{ ENDPOINT: 'http://c.test', TRACES_ENDPOINT: 'https://t.test' }, 'https://t.test/'],
  [{ TRACES_ENDPOINT: 'c.test:4317', PROTOCOL: 'grpc' }, 'https://c.test:4317/'],
  [{ TRACES_ENDPOINT: 'c.test:4317', PROTOCOL: 'grpc', INSECURE: 'TRUE' }, 'http://c.test:4317/'],
  [{ ENDPOINT: 'http://c.test', OTEL_SDK_DISABLED: 'true' }, undefined],
  [{ ENDPOINT: 'http://c.test', OTEL_TRACES_EXPORTER: 'none' }, undefined],
])('%j exports to %s', (values, url) => {
  expect(exportOptions(named(values))?.url.href).toBe(url);
});

test('headers and attributes are pairs with escapes, and the name of the service wins', () => {
  const values = {
    ENDPOINT: 'http://c.test',
    HEADERS: 'authorization=Basic%20YQ==, x-a = b',
    OTEL_RESOURCE_ATTRIBUTES: 'service.name=a,zone=b',
    OTEL_SERVICE_NAME: 'c',
  };
  expect(exportOptions(named(values))).toMatchObject({
    headers: { authorization: 'Basic YQ==', 'x-a': 'b' },
    resource: { 'service.name': 'c', zone: 'b' },
  });
});

test('all mistakes are named at once, without their values', () => {
  const wrong = named({
    ENDPOINT: 'c.test:4318',
    PROTOCOL: 'udp',
    HEADERS: 'secret',
    TIMEOUT: '1s',
    CERTIFICATE: '/no/such/file',
  });
  for (const name of Object.keys(wrong)) expect(() => exportOptions(wrong)).toThrow(name);
  expect(() => exportOptions(wrong)).not.toThrow('secret');
});
