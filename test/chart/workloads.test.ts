import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { render, renderText } from './helm.ts';
import { podSpec, type Rendered, type PodSpec, type Rule } from './manifests.ts';

interface Plugin {
  readonly use: string;
  readonly options?: object;
}

function pluginsOf(objects: Rendered): readonly Plugin[] {
  const text = objects.one('ConfigMap').data['haptic.config.yaml']!;
  return (parse(text) as { readonly plugins: readonly Plugin[] }).plugins;
}

function podsOf(objects: Rendered, component: 'controller' | 'haproxy'): PodSpec {
  return podSpec(objects.one('Deployment', `haptic-${component}`))!;
}

test('all containers run the same image, as the same user, and pull it with the same secret', async () => {
  const values = {
    image: { repository: 'example.com/enterprise', tag: '1', uid: 1001 },
    imagePullSecrets: [{ name: 'registry' }],
  };
  const { all, hooks } = await render({ values });
  const pods = [...all, ...hooks].flatMap((object) => podSpec(object) ?? []);
  expect(pods, 'controller, HAProxy, `helm test` and two Jobs').toHaveLength(5);
  for (const spec of pods) {
    expect(spec.securityContext).toMatchObject({ runAsUser: 1001, runAsGroup: 1001 });
    expect(spec.imagePullSecrets).toEqual([{ name: 'registry' }]);
    expect(new Set([...(spec.initContainers ?? []), ...spec.containers].map(({ image }) => image))).toEqual(
      new Set(['example.com/enterprise:1']),
    );
  }
});

test('names of digits stay text, and large user numbers whole', async () => {
  const values = { image: { uid: 1_000_660_000 }, watchNamespaces: ['42'], ingressClass: { name: '7' } };
  const { all } = await render({ release: '1234', namespace: '567', values });
  const metadata = all.flatMap((object) => [object.metadata, object.spec?.template?.metadata ?? {}]);
  const names = metadata.flatMap(({ name = '', namespace = '', labels = {} }) => [
    name,
    namespace,
    ...Object.values(labels),
  ]);
  expect(names.filter((name) => typeof name !== 'string')).toEqual([]);
  const subjects = all.flatMap((object) => object.subjects ?? []);
  expect(new Set(subjects.map(({ namespace }) => namespace))).toEqual(new Set(['567']));
  const text = await renderText({ values });
  expect(text.match(/(?:runAsUser|runAsGroup|fsGroup): .*/g)).toEqual(
    expect.arrayContaining(['runAsUser: 1000660000', 'runAsGroup: 1000660000', 'fsGroup: 1000660000']),
  );
  expect(text).not.toMatch(/: \d\.\d+e\+/);
});

test('a Deployment that uses ports of the nodes stops a pod before it starts the next', async () => {
  const values = { haproxy: { hostPorts: { http: 80 } } };
  const { strategy } = (await render({ values })).one('Deployment', 'haptic-haproxy').spec;
  expect(strategy.rollingUpdate).toEqual({ maxUnavailable: 1, maxSurge: 0 });
});

test('the number of pods is left to autoscalers', async () => {
  for (const haproxy of [{ autoscaling: { enabled: true } }, { replicas: null }]) {
    const { spec } = (await render({ values: { haproxy } })).one('Deployment', 'haptic-haproxy');
    expect(spec).not.toHaveProperty('replicas');
  }
});

test('a namespace that is named twice is refused', async () => {
  await expect(render({ values: { watchNamespaces: ['shop', 'shop'] } })).rejects.toThrow('watchNamespaces');
});

test('objects of the longest release have valid names', async () => {
  const values = { monitoring: { monitor: 'ServiceMonitor', alerts: true, dashboard: true } };
  for (const release of ['r'.repeat(53), `haptic-${'r'.repeat(46)}`]) {
    const services = (await render({ release, values })).ofKind('Service');
    expect(services.map(({ metadata }) => metadata.name).filter((name) => name.length > 63)).toEqual([]);
  }
});

test('the image has the version of the chart and the chosen branch of HAProxy', async () => {
  const objects = await render({ values: { haproxyVersion: '3.2' } });
  const [container] = podsOf(objects, 'haproxy').containers;
  expect(container!.image).toBe('ghcr.io/haproxy-haptic/haptic:0.7.0-haproxy3.2');
});

test('a pod of HAProxy has time for the pause, its connections and the agent', async () => {
  const objects = await render({ values: { haproxy: { shutdownDelaySeconds: 40, drainSeconds: 60 } } });
  const spec = podsOf(objects, 'haproxy');
  const haproxy = spec.containers[0]!;
  expect(haproxy.args).toContain('--drain=60s');
  expect(spec.terminationGracePeriodSeconds).toBeGreaterThan(40 + 60);
  expect(haproxy.lifecycle!.preStop.sleep.seconds).toBe(40);
});

test('with `ipv6` everything listens on both families', async () => {
  const objects = await render({ values: { ipv6: true } });
  expect(objects.one('HAProxyTemplateConfig').spec.settings).toMatchObject({
    listeners: { i80: { bind: ':8080' }, 'i80-ipv6': { bind: ':::8080' } },
    ssl: { listeners: { 'i80-tls': { bind: ':8443' }, 'i80-tls-ipv6': { bind: ':::8443' } } },
  });
  // The texts of the libraries name networks.
  const others = objects.all.filter(({ kind }) => kind !== 'HAProxyTemplateLibrary');
  expect(JSON.stringify(others)).not.toContain('0.0.0.0');
});

test('`service.proxyProtocol` becomes a setting of HAProxy', async () => {
  const objects = await render({ values: { service: { proxyProtocol: ['192.0.2.0/24'] } } });
  expect(objects.one('HAProxyTemplateConfig').spec.settings).toMatchObject({
    proxyProtocol: ['192.0.2.0/24'],
  });
});

describe('the controller is restarted', () => {
  const pods = async (values: object): Promise<object> =>
    (await render({ values })).one('Deployment', 'haptic-controller');

  test('not for the configuration, which it follows', async () => {
    expect(await pods({ config: { settings: { accessLog: true } } })).toEqual(await pods({}));
  });

  test('for a changed plugin', async () => {
    const [before, after] = await Promise.all(
      ['1', '2'].map((text) => pods({ controller: { pluginFiles: { 'a.mjs': text } } })),
    );
    expect(before).not.toEqual(after);
  });
});

describe('plugins', () => {
  test("own ones follow, and options of shipped ones are merged with the chart's", async () => {
    const plugins = [
      { use: './no-wildcard-hosts.mjs', options: { allow: [] } },
      { use: '@haptic/deploy-agent', options: { waves: { size: 2 } } },
      { use: '@haptic/validator-haproxy', options: { concurrency: 2 } },
    ];
    const objects = await render({ values: { controller: { plugins } } });
    const listed = pluginsOf(objects);
    expect(listed.slice(-2)).toEqual([plugins[0], plugins[2]]);
    expect(listed.filter(({ use }) => use === '@haptic/deploy-agent')).toEqual([
      {
        use: '@haptic/deploy-agent',
        options: { mode: 'discover', tls: expect.any(Object) as object, waves: { size: 2 } },
      },
    ]);
  });

  test('their files lie beside the host configuration', async () => {
    const text = 'export default 1; // {{ not for Helm }}\n';
    const objects = await render({ values: { controller: { pluginFiles: { 'own.mjs': text } } } });
    expect(objects.one('ConfigMap').data['own.mjs']).toBe(text);
  });
});

test('a validator is a sidecar with a socket that the configuration names', async () => {
  const container = { image: 'example.com/policy:1', args: ['/var/run/haptic-validators/policy.sock'] };
  const validators = [{ name: 'policy', files: ['haproxy.cfg'], timeoutMs: 500, container }];
  const objects = await render({ values: { controller: { validators } } });
  const socketPath = '/var/run/haptic-validators/policy.sock';
  expect(objects.one('HAProxyTemplateConfig').spec.validators).toEqual([
    { name: 'policy', files: ['haproxy.cfg'], timeoutMs: 500, socketPath },
  ]);
  const spec = podsOf(objects, 'controller');
  const sidecar = spec.initContainers![0]!;
  expect(sidecar).toMatchObject({ name: 'policy', restartPolicy: 'Always', ...container });
  const mount = { name: 'validators', mountPath: '/var/run/haptic-validators' };
  expect(sidecar.volumeMounts).toEqual([mount]);
  expect(spec.containers[0]!.volumeMounts).toContainEqual(mount);
});

describe('rights', () => {
  function resources(objects: Rendered, kind: 'Role' | 'ClusterRole', namespace?: string): readonly string[] {
    const roles = objects.ofKind(kind).filter(({ metadata }) => metadata.namespace === namespace);
    return roles.flatMap(({ rules = [] }) => rules.flatMap((rule: Rule) => rule.resources));
  }

  test.each([{}, { certificates: { issuerRef: { name: 'internal' } } }])(
    'name objects of the installation: %j',
    async (values) => {
      const objects = await render({ values });
      const rules = ['Role', 'ClusterRole']
        .flatMap((kind) => objects.ofKind(kind))
        .flatMap(({ rules = [] }) => rules);
      const names = new Set(rules.flatMap(({ resourceNames = [] }) => resourceNames));
      expect([...names].filter((name) => !name.startsWith('haptic'))).toEqual([]);
    },
  );

  test('of a disabled library or plugin are not granted', async () => {
    const objects = await render({
      values: {
        libraries: { ingress: false, ssl: false },
        service: { type: 'None' },
        webhook: { enabled: false },
        impact: { enabled: false },
        controller: { plugins: [{ use: '@haptic/leader', enabled: false }] },
      },
    });
    expect(resources(objects, 'ClusterRole').toSorted((a, b) => a.localeCompare(b))).toEqual([
      'endpointslices',
      'events',
      'services',
    ]);
    expect(resources(objects, 'Role', 'ingress')).not.toContain('leases');
  });

  test('are those of the chosen namespaces', async () => {
    const objects = await render({ values: { watchNamespaces: ['shop', 'blog'] } });
    const { watchedResources } = objects.one('HAProxyTemplateConfig').spec;
    expect(watchedResources).toHaveProperty('ingresses.namespaces', ['shop', 'blog']);
    expect(watchedResources).not.toHaveProperty('ingressclasses');
    for (const namespace of ['shop', 'blog']) {
      expect(resources(objects, 'Role', namespace)).toContain('ingresses');
    }
    const everywhere = resources(objects, 'ClusterRole');
    expect(everywhere).toContain('ingressclasses');
    expect(everywhere).not.toContain('ingresses');
  });
});
