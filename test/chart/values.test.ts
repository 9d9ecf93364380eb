import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { withNearestNames } from '../../tools/chart/nearest-names.ts';
import { chart, render } from './helm.ts';

interface Schema {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: unknown;
  readonly [keyword: string]: unknown;
}

const schema = JSON.parse(readFileSync(join(chart, 'values.schema.json'), 'utf8')) as Schema;
const defaults = parse(readFileSync(join(chart, 'values.yaml'), 'utf8')) as Record<string, unknown>;

test('the schema has the names of all values (npm run docs adds them)', () => {
  expect(schema).toEqual(withNearestNames(schema));
});

/** Paths of all values that have a schema of their own. */
function paths({ properties = {} }: Schema, place = ''): string[] {
  return Object.entries(properties).flatMap(([name, of]) => [
    `${place}${name}`,
    ...paths(of, `${place}${name}.`),
  ]);
}

/** Free texts and lists have no names below them. */
function given(values: object, { properties = {} }: Schema, place = ''): string[] {
  return Object.entries(values).flatMap(([name, value]) => {
    const known = properties[name]?.properties !== undefined && typeof value === 'object';
    return [
      `${place}${name}`,
      ...(known ? given(value as object, properties[name]!, `${place}${name}.`) : []),
    ];
  });
}

test('values.yaml shows every value', () => {
  const free = /^(?:global|config|certificates\.issuerRef|.*hostPorts|.*updateStrategy|.*resources)(?:\.|$)/;
  const shown = (all: readonly string[]): string[] => all.filter((path) => !free.test(path)).toSorted();
  expect(shown(given(defaults, schema))).toEqual(shown(paths(schema)));
});

test('`config` takes what the HAProxyTemplateConfig has', () => {
  const text = readFileSync(join(chart, 'crds/haproxytemplateconfigs.yaml'), 'utf8');
  const { spec } = parse(text).spec.versions[0].schema.openAPIV3Schema.properties;
  const made = ['libraryRefs', 'podSelector'];
  const known = Object.keys(spec.properties).filter((key) => !made.includes(key));
  expect(Object.keys(schema.properties!['config']!.properties!).toSorted()).toEqual(known.toSorted());
});

describe('a wrong value is refused with its place', () => {
  test.each([
    [{ controler: {} }, '', 'controller'],
    [{ controller: { replicaCount: 3 } }, '/controller', 'replicas'],
    [{ haproxy: { agent: { resource: {} } } }, '/haproxy/agent', 'resources'],
    [{ haproxy: { extraVolumeMounts: [] } }, '/haproxy', 'volumeMounts'],
    [{ service: { anotations: {} } }, '/service', 'annotations'],
    [{ config: { setings: {} } }, '/config', 'settings'],
    [{ controller: { plugins: [{ use: 'x', option: {} }] } }, '/controller/plugins/0', 'options'],
  ])('%j: and with the nearest name', async (values, place, name) => {
    await expect(render({ values })).rejects.toThrow(`at '${place}': missing property '${name}?'`);
  });

  test('without a similar name, with all names', async () => {
    await expect(render({ values: { certificates: { xyz: 1 } } })).rejects.toThrow(
      "at '/certificates': missing property 'one of issuerRef'",
    );
  });

  test.each([
    [{ controller: { replicas: '2' } }, "at '/controller/replicas': got string, want integer"],
    [{ service: { type: 'Loadbalancer' } }, /at '\/service\/type': value must be one of .*'LoadBalancer'/],
    [
      { haproxy: { kind: 'DaemonSet', autoscaling: { enabled: true } } },
      'haproxy.autoscaling.enabled: a DaemonSet has one pod on each node and cannot be scaled',
    ],
    [{ haproxyVersion: '3.1' }, /at '\/haproxyVersion': value must be one of '3.0', '3.2', '3.4'/],
  ])('%j', async (values, message) => {
    await expect(render({ values })).rejects.toThrow(message);
  });
});
