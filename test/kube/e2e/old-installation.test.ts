import { expect, test } from 'vitest';
import { planMigration } from '../../../lib/migrate/src/migration.ts';
import { verdictsOf } from '../../../lib/migrate/src/report.ts';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { currentMinor, withOwnClusters } from '../../cluster/index.ts';
import { deployment, itemsOf, nginx, site, verdicts } from '../../migrate/installations.ts';
import { NGINX, options } from '../../migrate/plan.ts';
import { Installation } from '../../support/installation.ts';
import { configMap, kubeObject, service } from '../../support/objects.ts';

const [inEdge, inShop] = [{ namespace: 'edge' }, { namespace: 'shop' }];

withOwnClusters((start) => {
  test('an installation of ingress-nginx is read from an API server, also with few rights', async () => {
    const { kubectl } = await kubePrograms(currentMinor);
    const cluster = await Installation.open((await start({ controllers: false })).access, kubectl, 'default');
    const create = (...items: object[]) =>
      cluster.kubectlRun(
        ['create', '--namespace=', '-f', '-'],
        JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
      );
    const reportOf = async (kubeconfig = cluster.kubeconfig, more: object = {}) =>
      (await planMigration(options({ kubeconfig, ...more }))).report;
    const spec = {
      type: 'LoadBalancer',
      selector: { app: 'edge' },
      loadBalancerSourceRanges: ['10.0.0.0/8'],
      ports: [
        { name: 'https', port: 443, targetPort: 'https' },
        { name: 'ssh', port: 22 },
      ],
    };
    await create(
      ...['edge', 'shop', 'errors'].map((name) => kubeObject('v1', 'Namespace', name)),
      kubeObject('networking.k8s.io/v1', 'IngressClass', 'nginx', {
        spec: { controller: 'k8s.io/ingress-nginx' },
      }),
      deployment([
        '--configmap=$(POD_NAMESPACE)/settings',
        '--tcp-services-configmap=edge/ports',
        '--udp-services-configmap=edge/none',
        '--default-backend-service=errors/pages',
      ]),
      kubeObject('v1', 'Service', 'front', { spec }, inEdge),
      configMap(
        'settings',
        { 'whitelist-source-range': '10.1.0.0/16', 'add-headers': 'shop/headers' },
        inEdge,
      ),
      configMap('ports', { 22: 'shop/web:80' }, inEdge),
      configMap('headers', { 'X-Frame-Options': 'DENY' }, inShop),
      service('pages', { namespace: 'errors', spec: { ports: [{ port: 8080 }] } }),
      service('web', inShop),
      site('shop', nginx({ 'ssl-passthrough': 'true' })),
    );

    for (const more of [{}, { namespace: 'shop' }]) {
      const report = await reportOf(undefined, more);
      expect([new Set(verdictsOf(report)), report.notes]).toEqual([new Set(['equal']), []]);
      expect(report.values).toMatchObject({
        service: { spec: { loadBalancerSourceRanges: ['10.0.0.0/8'] }, ports: { 'tcp-22': { port: 22 } } },
        config: {
          settings: {
            defaultBackend: 'errors/pages:8080',
            annotations: { defaults: { [`${NGINX}allowlist-source-range`]: '10.1.0.0/16' } },
            features: { defaults: { rules: [{ action: { response: [{ name: 'X-Frame-Options' }] } }] } },
          },
        },
      });
    }

    const reading = (apiGroups: string[], resources: string[]) => ({
      apiGroups,
      resources,
      verbs: ['get', 'list'],
    });
    const withRights = async (...rules: ReturnType<typeof reading>[]) =>
      reportOf(
        await cluster.controllerKubeconfig({
          cluster: [reading(['networking.k8s.io'], ['*']), ...rules],
          namespace: [],
        }),
      );
    const blind = await withRights();
    expect([verdicts(blind), itemsOf(blind)['ConfigMap']?.verdict]).toEqual([
      { shop: 'equal' },
      'incomplete',
    ]);
    expect(itemsOf(await withRights(reading(['apps'], ['*'])))['--configmap']?.verdict).toBe('incomplete');
  });
});
