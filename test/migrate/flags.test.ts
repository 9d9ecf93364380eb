import { expect, test } from 'vitest';
import { temporaryAuthority } from '../../lib/migrate/src/cases/certificates.ts';
import { verdictsOf } from '../../lib/migrate/src/report.ts';
import { render } from '../chart/helm.ts';
import { rsaPair } from '../routing/tls-secrets.ts';
import { configMap, kubeObject, secret, service } from '../support/objects.ts';
import { deployment, itemsOf, nginx, release, site, verdicts } from './installations.ts';
import { NGINX, plan } from './plan.ts';

const OWN = 'haproxy-haptic.org/';
const inEdge = { namespace: 'edge' };

test.each([
  [[], false],
  [['--enable-ssl-passthrough=false'], false],
  [['--enable-ssl-passthrough'], true],
])('with the flags %j, ssl-passthrough takes effect: %s', async (flags, isOn) => {
  const guarded = { 'ssl-passthrough': 'true', 'whitelist-source-range': '10.0.0.0/8' };
  const { report, objects } = await plan([
    deployment(flags),
    site('plain', nginx({ 'ssl-passthrough': 'true' })),
    site('guarded', nginx(guarded)),
  ]);
  expect(verdicts(report)).toEqual({ plain: 'equal', guarded: isOn ? 'blocked' : 'equal' });
  expect(objects[1]?.metadata.annotations?.[`${OWN}ssl-passthrough`]).toBe(isOn ? 'true' : undefined);
  // Without a Service, the old controller has no public address.
  expect(report.values).toHaveProperty('service.type', 'ClusterIP');
});

test.each(['ingress.kubernetes.io', 'edge.example.test'])(
  'only the annotations under the prefix %s are read',
  async (prefix) => {
    const { report, objects } = await plan([
      deployment([`--annotations-prefix=${prefix}`, '--configmap=edge/settings']),
      configMap('settings', { 'proxy-body-size': '0' }, inEdge),
      site('shop', {
        ...nginx(
          { 'whitelist-source-range': '10.0.0.0/8', 'configuration-snippet': 'deny 10.0.0.9;' },
          `${prefix}/`,
        ),
        ...nginx({ 'ssl-passthrough': 'true' }, `${prefix}/`),
        ...nginx({ satisfy: 'any', 'whitelist-source-range': '0.0.0.0/0' }),
      }),
    ]);
    const annotations = objects[0]!.metadata.annotations!;
    expect(verdicts(report)).toEqual({ shop: 'equal' });
    expect(annotations).toMatchObject({
      [`${OWN}allow-list`]: '10.0.0.0/8',
      [`${OWN}rules`]: 'respond 403 if source in 10.0.0.9',
      [`${OWN}max-body-size`]: '0',
    });
    expect(
      Object.keys(annotations).filter((name) => !name.startsWith(OWN) || /satisfy|passthrough/.test(name)),
    ).toEqual([]);
  },
);

test.each(['configmap', 'tcp-services-configmap'])(
  'a missing ConfigMap of --%s makes the report incomplete',
  async (flag) => {
    const { report } = await plan([deployment([`--${flag}=edge/absent`]), site('shop')]);
    expect(itemsOf(report)[`--${flag}`]?.kind).toBe('missing');
    expect(verdictsOf(report)).toContain('incomplete');
  },
);

test('--controller-config gives a Deployment its ConfigMap, and keeps its flags', async () => {
  const { report } = await plan(
    [
      deployment(['--configmap=edge/absent', '--default-ssl-certificate=certs/all']),
      configMap(
        'other',
        { 'annotations-risk-level': 'Medium', 'keep-alive': '5s', 'use-gzip': 'yes' },
        inEdge,
      ),
      site('shop'),
    ],
    { controllerConfig: 'edge/other' },
  );
  expect(verdictsOf(report)).not.toContain('incomplete');
  expect(report.values).toHaveProperty('config.settings.ssl.defaultCertificate', 'certs/all');
  expect(report.values).toHaveProperty(
    'config.settings.annotations.refused',
    expect.arrayContaining([`${NGINX}auth-url`]),
  );
});

test('an Ingress that the old controller ignores gets no address', async () => {
  const elsewhere = { ...site('elsewhere'), metadata: { name: 'elsewhere', namespace: 'other' } };
  const objects = [
    deployment(['--watch-namespace=shop']),
    site('shop'),
    site('internal', {}, 'nginx-internal'),
    site('classless', nginx({ 'ssl-redirect': 'false' }), 'nginx', { ingressClassName: undefined }),
    elsewhere,
  ];
  const { report } = await plan(objects);
  expect(report.skipped.map(({ name }) => name).toSorted()).toEqual(['classless', 'elsewhere', 'internal']);
  expect(report.values).toHaveProperty('ingressClass.shadow', ['nginx']);
  expect(itemsOf((await plan(objects, { from: 'ingress-nginx' })).report)['classes']?.verdict).toBe(
    'blocked',
  );
});

test('an Ingress without a class brings the default class, and TCP ports get no defaults of the dialect', async () => {
  const controller = {
    ingressClassResource: { default: true },
    config: { 'global-auth-url': 'http://web.shop.svc/' },
  };
  const { report } = await plan([
    release({ controller }),
    site('shop', {}, 'nginx', { ingressClassName: undefined }),
  ]);
  expect(report.values).toMatchObject({
    ingressClass: { shadow: ['', 'nginx'] },
    config: {
      settings: { annotations: { assume: '', dialects: { 'ingress-nginx': { classes: ['', 'nginx'] } } } },
    },
  });
});

test('TCP and UDP services get the ports that the old Service has, and no others', async () => {
  const ports = [
    { name: 'https', port: 443 },
    { name: 'ssh', port: 22, targetPort: 2222 },
    { name: 'dns', port: 53, targetPort: '5353-udp', protocol: 'UDP' },
  ];
  const { report } = await plan([
    deployment(['--tcp-services-configmap=edge/tcp', '--udp-services-configmap=edge/udp']),
    kubeObject('v1', 'Service', 'edge', { spec: { type: 'LoadBalancer', ports } }, inEdge),
    configMap('tcp', { 2222: 'shop/git:22', 5432: 'shop/db:5432' }, inEdge),
    configMap('udp', { 5353: 'shop/dns:dns', 514: 'shop/log:514' }, inEdge),
    service('dns', { namespace: 'shop', spec: { ports: [{ name: 'dns', port: 1053, protocol: 'UDP' }] } }),
    site('shop'),
  ]);
  const items = itemsOf(report);
  expect(['2222', '5432', '5353', '514'].map((port) => items[port]?.verdict)).toEqual([
    'equal',
    'incomplete',
    'differs',
    'incomplete',
  ]);
  const chart = await render({ values: report.values });
  expect(chart.one('Service', 'haptic').spec).toMatchObject({
    ports: [{ port: 443 }, { port: 22, targetPort: 2222 }],
  });
  expect(chart.one('Gateway').spec).toMatchObject({
    gatewayClassName: chart.one('GatewayClass').metadata.name,
    listeners: [{ protocol: 'UDP', port: 53 }],
  });
  expect(chart.one('UDPRoute').spec).toMatchObject({
    rules: [{ backendRefs: [{ name: 'dns', port: 1053 }] }],
  });
});

test('a depth of chains is blocked, unless the CA states that limit or nginx checks no chain', async () => {
  const [limited, unlimited] = [await temporaryAuthority(), await rsaPair('ca', ['ca.test'])];
  const clients = (ca: string, more = {}) =>
    nginx({ 'auth-tls-secret': `shop/${ca}`, 'auth-tls-verify-depth': '1', ...more });
  const { report } = await plan([
    secret('limited', { 'ca.crt': limited.cert }, { namespace: 'shop' }),
    secret('mixed', { 'ca.crt': limited.cert + unlimited.cert }, { namespace: 'shop' }),
    site('limited', clients('limited')),
    site('mixed', clients('mixed')),
    site('unchecked', clients('mixed', { 'auth-tls-verify-client': 'optional_no_ca' })),
    site(
      'pods',
      nginx({ 'proxy-ssl-secret': 'shop/mixed', 'proxy-ssl-verify': 'on', 'proxy-ssl-verify-depth': '2' }),
    ),
  ]);
  const depths = report.ingresses.map(({ name, items }) => [
    name,
    items.find((one) => one.name.endsWith('depth'))?.verdict,
  ]);
  expect(Object.fromEntries(depths)).toEqual({
    limited: 'equal',
    mixed: 'blocked',
    unchecked: 'equal',
    pods: 'blocked',
  });
});
