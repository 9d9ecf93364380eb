import { join } from 'node:path';
import { expect, test } from 'vitest';
import { shippedCases } from '../../../lib/migrate/src/cases/case-table.ts';
import { temporaryAuthority } from '../../../lib/migrate/src/cases/certificates.ts';
import { objectsOf } from '../../../lib/migrate/src/cases/objects.ts';
import { Pods } from '../../../lib/migrate/src/cases/pods.ts';
import { toYaml } from '../../../lib/migrate/src/files.ts';
import { conformanceSuite } from '../../../tools/conformance/index.ts';
import { kubePrograms } from '../../../tools/kube/index.ts';
import { currentMinor, withOwnClusters } from '../../cluster/index.ts';
import { root } from '../../e2e/haptic-process.ts';
import { ingress, NGINX, plan } from '../../migrate/plan.ts';
import { Installation } from '../../support/installation.ts';

const nginx = (annotations: Record<string, string>): object =>
  Object.fromEntries(Object.entries(annotations).map(([name, value]) => [NGINX + name, value]));

/** What the case table lacks: more than the API's limits, and its rarer kinds and filters. */
const further = [
  ...Array.from({ length: 64 }, (_, index) =>
    ingress(`site-${index}`, nginx({ 'ssl-redirect': 'false', 'proxy-body-size': '0' }), { tls: true }),
  ),
  ingress(
    'paths',
    {},
    { host: '*.wide.test', tls: true, services: Array.from({ length: 20 }, (_, index) => `app-${index}`) },
  ),
  ingress(
    'called',
    nginx({
      'auth-url': 'http://auth.default.svc/check$request_uri',
      'mirror-target': 'http://app2.default.svc$request_uri',
      'proxy-next-upstream': 'error http_503',
      'backend-protocol': 'HTTPS',
      'proxy-ssl-secret': 'default/hosts',
      'proxy-ssl-verify': 'on',
      'proxy-ssl-name': 'pod.test',
    }),
  ),
  JSON.parse(
    JSON.stringify(ingress('through', nginx({ 'ssl-passthrough': 'true' }))).replace('/app', '/'),
  ) as object,
];

withOwnClusters((start) => {
  test('an API server accepts what "haptic migrate --to gateway" writes', async () => {
    const authority = await temporaryAuthority();
    using pods = new Pods(await authority.issue(['pod.test']));
    const given = [...(await objectsOf(await shippedCases(), pods, authority)), ...further];
    const { objects } = await plan(given, {
      to: 'gateway',
      from: 'ingress-nginx',
      gateway: { namespace: 'kube-system', name: 'main' },
    });
    expect(new Set(objects.map(({ kind }) => kind))).toEqual(
      new Set([
        'Gateway',
        'ListenerSet',
        'ReferenceGrant',
        'HTTPRoute',
        'TLSRoute',
        'HAProxyRoutePolicy',
        'BackendTLSPolicy',
        'ConfigMap',
      ]),
    );

    const { access } = await start({ controllers: false });
    const { kubectl } = await kubePrograms(currentMinor);
    const installation = await Installation.open(access, kubectl, '');
    const { definitions } = await conformanceSuite();
    const files = [
      'gateways',
      'listenersets',
      'referencegrants',
      'httproutes',
      'tlsroutes',
      'backendtlspolicies',
    ].map((name) => join(definitions, `gateway.networking.k8s.io_${name}.yaml`));
    await installation.kubectlRun([
      'create',
      '-f',
      [...files, join(root, 'chart/crds/haproxyroutepolicies.yaml')].join(),
    ]);
    await installation.kubectlRun(['wait', '--for=condition=Established', '--timeout=60s', 'crd', '--all']);
    const created = await installation.kubectlRun(
      ['create', '--validate=strict', '-f', '-'],
      toYaml(...objects),
    );
    expect(created.split('\n')).toHaveLength(objects.length);
  });
});
