import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packageVersion } from '../../tools/release/release.ts';
import { parse, stringify } from 'yaml';
import { tempDir } from '../haproxy/temp-dir.ts';
import { chart, helm, profile, render } from './helm.ts';
import { podSpec, Rendered, type Container, type PodSpec } from './manifests.ts';

const podsOf = ({ all, hooks }: Rendered): readonly PodSpec[] =>
  [...all, ...hooks].flatMap((object) => podSpec(object) ?? []);
const containersOf = (objects: Rendered): readonly Container[] =>
  podsOf(objects).flatMap(({ initContainers = [], containers }) => [...initContainers, ...containers]);
const pod = (objects: Rendered, component: string): PodSpec =>
  podSpec(
    [...objects.all, ...objects.hooks].find(
      (one) => podSpec(one) && one.metadata.name === `haptic-${component}`,
    )!,
  )!;
const version = await packageVersion();
const digest = (digit: number): string => `sha256:${String(digit).repeat(64)}`;

describe('the image', () => {
  const published = {
    repository: 'example.com/haptic',
    digests: { [`${version}-haproxy3.2`]: digest(2), [`${version}-haproxy3.4`]: digest(4) },
  };
  const own = 'ghcr.io/haproxy-haptic/haptic';

  test.each([
    [{}, new RegExp(`^${own}:[^@]*$`), 'Never'],
    [{ pullPolicy: 'Always', tag: 'latest' }, new RegExp(`^${own}:latest$`), 'Never'],
    [published, new RegExp(`^example.com/haptic:.*-haproxy3.4@${digest(4)}$`), 'IfNotPresent'],
    [
      { ...published, digests: { '0.0.1-haproxy3.4': digest(4) } },
      /^example.com\/haptic:[^@]*$/,
      'IfNotPresent',
    ],
    [{ ...published, tag: 'own', pullPolicy: 'Always' }, /^example.com\/haptic:own$/, 'Always'],
    [{ ...published, tag: 'own', digest: digest(1) }, new RegExp(`:own@${digest(1)}$`), 'IfNotPresent'],
  ])('%j', async (image, name, imagePullPolicy) => {
    const containers = containersOf(await render({ values: { image, service: { http3: true } } }));
    expect(containers).toHaveLength(7);
    for (const one of containers)
      expect(one).toMatchObject({ image: expect.stringMatching(name) as string, imagePullPolicy });
  });
});

describe('OpenShift', () => {
  const openShift = '--api-versions=security.openshift.io/v1';

  test.each([openShift, profile('openshift')])('chooses the user and the groups: %s', async (flag) => {
    const objects = await render({ args: [flag] });
    for (const { securityContext } of podsOf(objects))
      expect(Object.keys(securityContext)).toEqual(['fsGroupChangePolicy', 'runAsNonRoot', 'seccompProfile']);
  });

  test("takes a user of the operator's, and admits the endpoints of Gateways", async () => {
    const values = { image: { uid: 1_000_660_000 }, libraries: { gateway: true } };
    const objects = await render({ values, args: [openShift] });
    expect(pod(objects, 'haproxy').securityContext).toMatchObject({ runAsUser: 1_000_660_000 });
    expect(objects.one('ClusterRole').rules!.flatMap(({ resources }) => resources)).toContain(
      'endpointslices/restricted',
    );
    expect(objects.one('HAProxyTemplateConfig').spec.settings.gateway.services.lastPort).toBeLessThan(22_623);
  });
});

test('every volume that gets private keys is in memory', async () => {
  const objects = await render();
  const volumes = { controller: ['tls', 'tmp'], haproxy: ['files', 'tmp'], preflight: ['tmp'] };
  for (const [component, names] of Object.entries(volumes)) {
    const inMemory = names.map((name) => ({ name, emptyDir: { medium: 'Memory' } }));
    expect(pod(objects, component)).toHaveProperty('volumes', expect.arrayContaining(inMemory));
  }
});

test("common labels are on all objects and pods, in no selector, and never replace the chart's", async () => {
  const commonLabels = { team: '42', 'app.kubernetes.io/name': 'other', 'app.kubernetes.io/part-of': 'edge' };
  const objects = await render({
    args: [profile('everything')],
    values: { commonLabels, extraManifests: [] },
  });
  for (const { metadata, spec } of [...objects.all, ...objects.hooks]) {
    for (const { labels } of [metadata, spec?.template?.metadata ?? metadata])
      expect(labels).toMatchObject({ team: '42', 'app.kubernetes.io/name': 'haptic' });
    expect(JSON.stringify(spec?.selector ?? {})).not.toContain('team');
  }
  const { matchLabels } = objects.one('ServiceMonitor', 'haptic-haproxy').spec.selector;
  expect(objects.one('Service', 'haptic-haproxy-metrics').metadata.labels).toMatchObject(matchLabels);
});

test('init containers run first and sidecars stop last, also in the check of a release', async () => {
  const more = {
    initContainers: [{ name: 'fetch', image: 'fetch', securityContext: { readOnlyRootFilesystem: false } }],
    sidecars: [{ name: 'logs', image: 'logs' }],
  };
  const objects = await render({ values: { controller: more, haproxy: more } });
  const volumesOf = (component: string): string[] => pod(objects, component).volumes!.map(({ name }) => name);
  expect(volumesOf('preflight')).toEqual(expect.arrayContaining(volumesOf('controller')));
  for (const component of ['controller', 'haproxy', 'preflight']) {
    const [fetch, logs] = pod(objects, component).initContainers!;
    expect(fetch).not.toHaveProperty('restartPolicy');
    expect([fetch, logs]).toMatchObject([
      { name: 'fetch', securityContext: { readOnlyRootFilesystem: false, allowPrivilegeEscalation: false } },
      { name: 'logs', restartPolicy: 'Always', securityContext: { readOnlyRootFilesystem: true } },
    ]);
  }
});

test("in the network of the nodes, programs listen on the chosen ports and find the cluster's names", async () => {
  const objects = await render({ args: [profile('host-network')], values: { webhook: { port: 10_260 } } });
  for (const component of ['controller', 'haproxy'])
    expect(pod(objects, component)).toMatchObject({
      hostNetwork: true,
      dnsPolicy: 'ClusterFirstWithHostNet',
    });
  expect(objects.one('HAProxyTemplateConfig').spec.settings).toMatchObject({
    listeners: { i80: { bind: ':80' } },
    ssl: { listeners: { 'i80-tls': { bind: ':443' } } },
  });
  const { matchLabels } = objects.one('HAProxyTemplateConfig').spec.podSelector;
  expect(matchLabels, 'old pods keep their ports').toMatchObject({
    'haproxy-haptic.org/node-ports': '80-443',
  });
  expect(objects.one('Deployment', 'haptic-haproxy').spec.template.metadata.labels).toMatchObject(
    matchLabels,
  );
  const numbers = [18_080, 19_090, 10_260];
  expect(pod(objects, 'controller').containers).toMatchObject([
    { ports: numbers.map((containerPort) => ({ containerPort })) },
  ]);
  const { plugins } = parse(objects.one('ConfigMap').data['haptic.config.yaml']!) as {
    readonly plugins: readonly { readonly options: { readonly port?: number } }[];
  };
  expect(plugins.flatMap(({ options }) => options.port ?? [])).toEqual(numbers);
  expect(objects.one('NetworkPolicy', 'haptic-controller').spec.ingress).toMatchObject(
    numbers.map((port) => ({ ports: [{ port }] })),
  );
  expect(objects.one('NetworkPolicy', 'haptic-haproxy').spec.ingress[0]).toEqual({ ports: [{ port: 5555 }] });
});

describe('the pace of a rollout', () => {
  test.each([
    ['Deployment', {}, { maxUnavailable: 0, maxSurge: '25%' }],
    ['Deployment', { maxSurge: 3 }, { maxUnavailable: 0, maxSurge: 3 }],
    ['DaemonSet', {}, { maxUnavailable: 0, maxSurge: 1 }],
    ['DaemonSet', { maxUnavailable: '10%' }, { maxUnavailable: '10%', maxSurge: 0 }],
    ['DaemonSet', { maxSurge: 2 }, { maxUnavailable: 0, maxSurge: 2 }],
  ])('%s with %j', async (kind, rollingUpdate, expected) => {
    const haproxy = { kind, minReadySeconds: 700, updateStrategy: { rollingUpdate } };
    const { spec } = (await render({ values: { haproxy } })).one(kind, 'haptic-haproxy');
    expect(spec.strategy ?? spec.updateStrategy).toEqual({ type: 'RollingUpdate', rollingUpdate: expected });
    expect(spec.minReadySeconds).toBe(700);
    expect(spec.progressDeadlineSeconds ?? Infinity).toBeGreaterThan(700);
  });

  test('a strategy of the other kind is refused', async () => {
    const haproxy = { kind: 'DaemonSet', updateStrategy: { type: 'Recreate' } };
    await expect(render({ values: { haproxy } })).rejects.toThrow('expected RollingUpdate or OnDelete');
  });
});

test('the pods of a DaemonSet have no budget, which could not count them', async () => {
  const objects = await render({ values: { haproxy: { kind: 'DaemonSet' } } });
  expect(objects.one('PodDisruptionBudget').metadata.name).toBe('haptic-controller');
});

test.each(['eks', 'gke', 'aks'])(
  'on %s the internal Service is private, and leads to the same pods',
  async (name) => {
    const objects = await render({ args: [profile(name), '--set=internalService.type=LoadBalancer'] });
    const [outer, inner] = [objects.one('Service', 'haptic'), objects.one('Service', 'haptic-internal')];
    expect(inner.spec).toEqual(outer.spec);
    expect(JSON.stringify(inner.metadata.annotations)).toMatch(/internal/i);
    expect(JSON.stringify(outer.metadata.annotations ?? {})).not.toMatch(/internal/i);
  },
);

test('a parent chart switches this one on and off', async () => {
  const parent = await tempDir();
  await mkdir(join(parent, 'charts'));
  await cp(chart, join(parent, 'charts/haptic'), { recursive: true });
  const dependencies = [{ name: 'haptic', version: '*', alias: 'edge', condition: 'edge.enabled' }];
  await writeFile(
    join(parent, 'Chart.yaml'),
    stringify({ apiVersion: 'v2', name: 'all', version: '1.0.0', dependencies }),
  );
  const rendered = async (enabled: boolean): Promise<Rendered> =>
    new Rendered(
      await helm(['template', 'haptic', parent], { values: { global: { a: 1 }, edge: { enabled } } }),
    );
  expect((await rendered(false)).all).toEqual([]);
  const { all, hooks } = await rendered(true);
  // The check of the release renders the chart by itself, from these values.
  const values = JSON.parse(
    atob(hooks.find(({ kind }) => kind === 'Secret')!.data['values.json']!),
  ) as object;
  const names = (objects: Rendered['all']): string[] =>
    objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
  expect(names(all)).toEqual(names((await render({ values, namespace: 'default' })).all));
});
