import { join } from 'node:path';
import { expect, test } from 'vitest';
import { asYaml, configMap, kubeObject } from '../support/objects.ts';
import { deployment, folder, release, site } from './installations.ts';
import { NGINX, plan } from './plan.ts';

const VALUES = 'controller:\n  config:\n    whitelist-source-range: 10.0.0.0/8\n';
const DEFAULTS = 'config.settings.annotations.defaults';
const LIST = { [`${NGINX}allowlist-source-range`]: '10.0.0.0/8' };
const shop = asYaml([site('shop', { [`${NGINX}proxy-read-timeout`]: 120 })]);

const flux = kubeObject('helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'edge', {
  spec: { chart: { spec: { chart: 'ingress-nginx' } }, valuesFrom: [{ kind: 'ConfigMap', name: 'given' }] },
});
const argo = (file: string) => ({
  spec: { sources: [{ chart: 'ingress-nginx', helm: { valueFiles: [file] } }] },
});

test.each<[string, Record<string, string>]>([
  [
    'configMapGenerator of Flux',
    {
      'nginx/a.yaml': asYaml([flux]),
      'nginx/kustomization.yaml':
        'kind: Kustomization\nnamespace: edge\nconfigMapGenerator: [{ name: given, files: [values.yaml=own.yaml] }]',
    },
  ],
  [
    'valueFiles of Argo CD',
    {
      'a.yaml': asYaml([
        kubeObject('argoproj.io/v1alpha1', 'Application', 'edge', argo('$values/nginx/own.yaml')),
      ]),
    },
  ],
  [
    'an ApplicationSet',
    {
      'a.yaml': asYaml([
        kubeObject('argoproj.io/v1alpha1', 'ApplicationSet', 'all', {
          spec: { template: argo('$v/nginx/own.yaml') },
        }),
      ]),
    },
  ],
  [
    'helmCharts of Kustomize',
    {
      'kustomization.yaml':
        'helmCharts: [{ name: ingress-nginx, releaseName: edge, valuesFile: nginx/own.yaml }]',
    },
  ],
  [
    'a generator that merges keys',
    {
      'nginx/own.yaml': asYaml([
        deployment(['--configmap=edge/ingress']),
        configMap('ingress', {}, { namespace: 'edge' }),
      ]),
      'kustomization.yaml':
        'kind: Kustomization\nconfigMapGenerator: [{ name: ingress, namespace: edge, behavior: merge, literals: [whitelist-source-range=10.0.0.0/8] }]',
    },
  ],
])('the settings are found through %s', async (_, files) => {
  const { report } = await plan(await folder({ 'shop.yaml': shop, 'nginx/own.yaml': VALUES, ...files }));
  expect(report.values).toHaveProperty(DEFAULTS, LIST);
  expect(report.unread).toEqual([]);
});

test('--controller-values wins over the installation that is found, and a later file over an earlier one', async () => {
  const repository = kubeObject('source.toolkit.fluxcd.io/v1', 'HelmRepository', 'ingress-nginx');
  const config = { 'whitelist-source-range': '0.0.0.0/0', 'proxy-body-size': '9m', 'keep-alive': 9 };
  const given = await folder({
    'release.yaml': asYaml([
      repository,
      release({ defaultBackend: { enabled: true }, controller: { config } }, 'front'),
    ]),
    'later.yaml': `${VALUES}    proxy-body-size: null\n`,
    'other.yaml': asYaml([repository]),
  });
  const objects = [deployment([], 'a-first'), site('shop')];
  const withFiles = (...names: string[]) =>
    plan(objects, { controllerValues: names.map((name) => join(given, name)) });
  const { report } = await withFiles('release.yaml', 'later.yaml');
  expect(report.values).toHaveProperty(DEFAULTS, LIST);
  expect(report.values).toMatchObject({
    config: {
      settings: {
        defaultBackend: 'edge/front-ingress-nginx-defaultbackend:80',
        timeouts: { httpKeepAlive: '9s' },
      },
    },
  });
  await expect(withFiles('other.yaml')).rejects.toThrow('expected the values of ingress-nginx');
  await expect(withFiles('absent.yaml')).rejects.toThrow('--controller-values');
});

test("RKE2's chart has ports of the nodes and no Service", async () => {
  const spec = { valuesContent: VALUES };
  const { report } = await plan([
    kubeObject('helm.cattle.io/v1', 'HelmChartConfig', 'rke2-ingress-nginx', { spec }),
    site('shop'),
  ]);
  expect(report).toMatchObject({
    values: { service: { type: 'ClusterIP' }, haproxy: { kind: 'DaemonSet' } },
    takeover: { haproxy: { hostPorts: { http: 80, https: 443 } } },
  });
});
