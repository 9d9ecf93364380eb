import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { mergeJson, type JsonObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { reportText } from '../../cli/src/reports/migration.ts';
import { toYaml } from '../../lib/migrate/src/files.ts';
import { NGINX_KEYS } from '../../lib/migrate/src/installation/nginx/keys.ts';
import { render } from '../chart/helm.ts';
import { listening } from '../features/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { origin, seenBy } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { until } from '../haproxy/until.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { asYaml, configMap, ingressClass, kubeObject, service, slice } from '../support/objects.ts';
import { startSite } from '../support/proxy.ts';
import { folder, itemsOf, release, site, verdicts } from './installations.ts';
import { NGINX, plan } from './plan.ts';

const VALUES = {
  tcp: { 22: 'shop/git:80' },
  udp: { 53: 'shop/dns:53' },
  controller: {
    replicaCount: 3,
    extraArgs: { 'default-ssl-certificate': 'certs/wildcard' },
    addHeaders: { 'X-Frame-Options': 'DENY' },
    proxySetHeaders: { 'X-Edge': '$host' },
    metrics: { serviceMonitor: { enabled: true, additionalLabels: { release: 'prometheus' } } },
    service: {
      externalTrafficPolicy: 'Local',
      loadBalancerIP: '192.0.2.10',
      loadBalancerSourceRanges: ['10.0.0.0/8'],
      enableHttp: false,
      annotations: {
        'example.test/scheme': 'internal',
        'external-dns.alpha.kubernetes.io/hostname': 'edge.test',
      },
    },
    config: {
      'use-forwarded-headers': true,
      'proxy-real-ip-cidr': '127.0.0.0/8',
      'forwarded-for-header': 'CF-Connecting-IP',
      'block-cidrs': '203.0.113.0/24',
      'block-user-agents': '~*bad\\sbot,Exact/1.0',
      'hide-headers': 'X-Powered-By',
      'enable-underscores-in-headers': true,
      'ssl-protocols': 'TLSv1.3',
      'keep-alive': 120,
      'limit-req-status-code': 429,
      'server-snippet': 'add_header X-Global yes; location /metrics { deny all; }',
      'enable-cors': true,
    },
  },
};

forEachVersion((haproxy) => {
  test('the values render with Helm, and their configuration does what the old installation did', async () => {
    const sites = [
      site('shop', { [`${NGINX}proxy-buffer-size`]: '64k' }),
      site('framed', {
        [`${NGINX}configuration-snippet`]: 'more_set_headers "X-Frame-Options: SAMEORIGIN";',
      }),
      site('limited', { [`${NGINX}limit-rpm`]: '1', [`${NGINX}limit-burst-multiplier`]: '1' }),
    ];
    const { report } = await plan([release(VALUES), ...sites]);
    // A Gateway for UDP would not have the source ranges.
    expect(
      Object.values(itemsOf(report)).filter(
        ({ verdict }) => verdict === 'incomplete' || verdict === 'blocked',
      ),
    ).toMatchObject([{ name: '53' }]);

    const out = await folder({
      'values.yaml': toYaml(report.values),
      'takeover.yaml': toYaml(report.takeover),
    });
    const flags = ['values', 'takeover'].map((name) => `--values=${join(out, name)}.yaml`);
    const beside = await render({ args: flags.slice(0, 1) });
    const { metadata, spec } = beside.one('Service', 'haptic');
    expect(metadata.annotations).toEqual({ 'example.test/scheme': 'internal' });
    expect(spec).toMatchObject({
      externalTrafficPolicy: 'Local',
      loadBalancerSourceRanges: ['10.0.0.0/8'],
      ports: [{ port: 443 }, { port: 22, targetPort: 20_022 }],
    });
    expect(spec).not.toHaveProperty('loadBalancerIP');
    expect(beside.ofKind('ServiceMonitor')[0]?.metadata.labels).toHaveProperty('release', 'prometheus');
    const alone = await render({ args: flags });
    expect(alone.one('Service', 'haptic').spec).toHaveProperty('loadBalancerIP', '192.0.2.10');

    const { settings } = beside.one('HAProxyTemplateConfig').spec as { settings: JsonObject };
    expect(settings).toMatchObject({
      ssl: { defaultCertificate: 'certs/wildcard', minVersion: 'TLSv1.3' },
      limits: { headerBytes: '64k' },
      timeouts: { httpKeepAlive: '120s', httpRequest: '60s' },
    });
    const [web, git, tcp] = [
      await origin('web', { headers: { 'x-powered-by': 'PHP' } }),
      await listening(createServer((socket) => socket.end('SSH'))),
      await freePort(),
    ];
    const inShop = { namespace: 'shop' };
    const proxy = await startSite(haproxy, {
      moreLibraries: ['annotations', 'annotations-ingress-nginx'],
      objects: {
        ingressclasses: [ingressClass],
        ingresses: [
          ...sites.map((one) => mergeJson(one as JsonObject, { spec: { ingressClassName: 'haptic' } })),
          ...beside.ofKind('Ingress'),
        ] as never,
        services: [service('web', inShop), service('git', inShop)],
        endpointslices: [
          slice('web', ['127.0.0.1'], web.port, inShop),
          slice('git', ['127.0.0.1'], git, inShop),
        ],
      },
      // With one thread, HAProxy drops no line of the log.
      config: {
        templateSnippets: { 'global-threads': { template: 'nbthread 1\n' } },
        settings: mergeJson(
          { ...settings, ssl: {}, metrics: {} },
          { annotations: { tcpPorts: { 22: { bind: `127.0.0.1:${tcp}` } } } },
        ),
      },
    });
    const ask = (headers: Record<string, string> = {}, path = '/', host = 'shop.test') =>
      request(proxy.port, { host, path, headers });
    const plain = await ask({ a_b: '1', origin: 'https://other.test', 'cf-connecting-ip': '198.51.100.1' });
    expect(Object.fromEntries(seenBy(plain).headers)).toMatchObject({
      a_b: '1',
      'x-edge': 'shop.test',
      'x-real-ip': '198.51.100.1',
    });
    expect(['x-frame-options', 'x-powered-by', 'access-control-allow-origin'].map(plain.header)).toEqual([
      'DENY',
      undefined,
      undefined,
    ]);
    expect((await ask({}, '/', 'framed.test')).header('x-frame-options')).toBe('SAMEORIGIN');
    const statuses = [
      await ask({ 'cf-connecting-ip': '203.0.113.9' }),
      await ask({ 'user-agent': 'a BAD bot' }, '/', 'framed.test'),
      await ask({ 'user-agent': 'exact/1.0' }),
      await ask({}, '/metrics', 'framed.test'),
      await ask({ 'user-agent': 'Exact/1x0' }),
      ...[
        await ask({}, '/', 'limited.test'),
        await ask({}, '/', 'limited.test'),
        await ask({}, '/', 'limited.test'),
      ].slice(2),
    ];
    expect(statuses.map(({ status }) => status)).toEqual([403, 403, 403, 403, 200, 429]);
    expect(await text(connect(tcp, '127.0.0.1'))).toBe('SSH');
    await until(() => proxy.haproxy.output().includes(' 429 '));
    expect(proxy.haproxy.output()).toMatch(
      /^198\.51\.100\.1 - - \[.*\] "GET \/ HTTP\/1\.1" 200 .* \[shop-web-80\]/m,
    );
  });
}, versionsOfOwnLogic);

test.each(['true', '0', 'a b"; $x', '10.0.0.0/8'])(
  'every key with the value %j gives a report',
  async (value) => {
    const data = Object.fromEntries(NGINX_KEYS.keys().map((key) => [key, value]));
    const { report } = await plan([configMap('any-name', data), site('shop')]);
    expect(report.configMaps[0]?.items).toHaveLength(NGINX_KEYS.size);
  },
);

test('source ranges are blocked for a Gateway, whose Service lacks them', async () => {
  const { report } = await plan(
    [release({ controller: { service: VALUES.controller.service } }), site('shop')],
    { to: 'gateway' },
  );
  expect(itemsOf(report)['loadBalancerSourceRanges']?.verdict).toBe('blocked');
  expect(report.values).toHaveProperty('config.settings.gateway.services.annotations', {
    'example.test/scheme': 'internal',
  });
});

test('an internal installation is never merged with the public one', async () => {
  const named = (name: string, config: object) =>
    release(
      { controller: { ingressClassResource: { name, controllerValue: `k8s.io/${name}` }, config } },
      name,
    );
  const objects = [
    named('public', {}),
    named('private', { 'whitelist-source-range': '10.0.0.0/8' }),
    site('a', {}, 'public'),
    site('b', {}, 'public'),
    site('c', {}, 'private'),
  ];
  const { report } = await plan(objects);
  expect(report).toMatchObject({
    skipped: [{ name: 'c' }],
    values: { ingressClass: { shadow: ['public'] } },
  });
  expect(JSON.stringify(report.values)).not.toContain('10.0.0.0/8');
  expect(JSON.stringify((await plan(objects, { class: 'private' })).report.values)).toContain('10.0.0.0/8');
});

test.each([
  ['v1.11.5', [], { externalNames: true, annotations: { crossNamespace: true } }],
  ['v1.12.0', ['--disable-svc-external-name'], { externalNames: false }],
])('the values permit what %s with the flags %j permits, if it is in use', async (tag, flags, settings) => {
  const containers = [
    {
      image: `registry.test/ingress-nginx/controller:${tag}`,
      args: ['--default-backend-service', '$(POD_NAMESPACE)/errors', ...flags],
    },
  ];
  const { report } = await plan([
    kubeObject(
      'apps/v1',
      'DaemonSet',
      'edge',
      { spec: { template: { spec: { containers } } } },
      { namespace: 'edge' },
    ),
    site('outside', { [`${NGINX}auth-url`]: 'https://sso.test/check' }),
    site('foreign', { [`${NGINX}auth-tls-secret`]: 'certs/ca' }),
  ]);
  expect(report.values).toMatchObject({
    haproxy: { kind: 'DaemonSet' },
    config: { settings: { defaultBackend: 'edge/errors:80', ...settings } },
  });
  const verdict = flags.length === 0 ? 'differs' : 'blocked';
  expect(verdicts(report)).toEqual({ outside: verdict, foreign: verdict });
});

test('a value that cannot differ, and a name that the original ignores, are equal', async () => {
  const rows: readonly (readonly [Record<string, string>, string])[] = [
    [{ 'proxy-body-size': '0' }, 'equal'],
    [{ 'proxy-body-size': '8m' }, 'differs'],
    [{ 'enable-cors': 'false', 'cors-allow-origin': '*' }, 'equal'],
    [{ 'proxy-buffer-size': '128k' }, 'equal'],
    [{ 'proxy-buffer-size': '1m' }, 'differs'],
    [{ 'proxy-request-buffering': 'off' }, 'equal'],
    [{ 'proxy-send-timeout': '300', 'proxy-read-timeout': '300' }, 'equal'],
    [{ 'proxy-send-timeout': '300' }, 'differs'],
    [{ 'proxy-read-timeout': '300s' }, 'differs'],
    [{ 'set-real-ip-from': '10.0.0.0/8' }, 'equal'],
    [{ 'auth-url': 'http://web.shop.svc.cluster.local/check' }, 'equal'],
    [{ 'custom-http-errors': '404' }, 'differs'],
    [{ 'configuration-snippet': 'access_by_lua_block { ngx.exit(403) }' }, 'blocked'],
  ];
  const { report, objects } = await plan(
    [
      ...rows.map(([own], index) =>
        site(
          `n${index}`,
          Object.fromEntries(Object.entries(own).map(([name, value]) => [NGINX + name, value])),
        ),
      ),
      site('old-prefix', { 'ingress.kubernetes.io/whitelist-source-range': '192.0.2.0/24' }),
      site('no-secret', {}, 'nginx', { tls: [{ hosts: ['no-secret.test'] }] }),
    ],
    { from: 'ingress-nginx' },
  );
  expect(verdicts(report)).toEqual({
    ...Object.fromEntries(rows.map(([, verdict], index) => [`n${index}`, verdict])),
    'old-prefix': 'equal',
    'no-secret': 'differs',
  });
  expect(JSON.stringify(objects)).not.toContain('192.0.2.0');
});

test('a GitOps folder gives a report, and what cannot be read costs only itself', async () => {
  const application = {
    spec: {
      destination: { namespace: 'edge' },
      source: {
        chart: 'ingress-nginx',
        helm: {
          values:
            'controller:\n  config:\n    use-proxy-protocol: true\n    proxy-real-ip-cidr: ${BALANCERS}\n',
        },
      },
    },
  };
  const hook = `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: hook
  annotations:
    ${NGINX}whitelist-source-range: \${LAN},10.0.0.0/8
    ${NGINX}upstream-vhost: \${host}
spec:
  ingressClassName: nginx
  rules: [{ host: "hook.\${DOMAIN}", http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }] } }]
`;
  const dir = await folder({
    'apps/kustomization.yaml': 'kind: Kustomization\nnamespace: apps\n',
    'apps/hook.yaml': hook,
    'apps/shops.yaml': asYaml(['a', 'b'].map((name) => site(name, { [`${NGINX}proxy-body-size`]: '8m' }))),
    'broken.yaml': 'kind: Ingress\nmetadata: [\n',
    'chart/templates/ingress.yaml': '{{- if .Values.on }}\nkind: Ingress\n{{- end }}\n',
    'chart/values.yaml': 'on: true\nservice: { kind: Service }\n',
    'edge.yaml': asYaml([kubeObject('argoproj.io/v1alpha1', 'Application', 'edge', application)]),
  });
  const { report, objects } = await plan(dir, { variable: { BALANCERS: '10.1.0.0/16' } });
  expect(verdicts(report)).toEqual({ a: 'differs', b: 'differs', hook: 'equal' });
  expect(report.unread.map(({ file, matters }) => [/broken|templates/.exec(file)?.[0], matters])).toEqual([
    ['broken', true],
    ['templates', true],
  ]);
  expect(report.values).toHaveProperty('service.proxyProtocol', ['10.1.0.0/16']);
  expect(objects[0]).toMatchObject({
    metadata: {
      namespace: 'apps',
      annotations: { 'haproxy-haptic.org/allow-list': expect.stringContaining('${LAN}') as string },
    },
    spec: { rules: [{ host: 'hook.${DOMAIN}' }] },
  });
  expect(reportText(report, (_, line) => line).match(/.*proxy-body-size.*/g)).toEqual([
    `  differs     2 × ${NGINX}proxy-body-size`,
  ]);
});
