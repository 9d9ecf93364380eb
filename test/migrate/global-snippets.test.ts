import { mergeJson, type JsonObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { reportText } from '../../cli/src/reports/migration.ts';
import { valuesYaml } from '../../lib/migrate/src/files.ts';
import { render } from '../chart/helm.ts';
import { freePort } from '../haproxy/free-port.ts';
import { origin, seenBy } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { startNginx } from '../requests/nginx.ts';
import { ingressClass, service, slice } from '../support/objects.ts';
import { startSite } from '../support/proxy.ts';
import { itemsOf, nginx, release, site, verdicts } from './installations.ts';
import { plan } from './plan.ts';

const MAPS = String.raw`
map $uri $hidden { default 0; ~^/wp-admin/open 0; ~^/wp- 1; ~*\.BAK$ 1; /wp-fine 0; /Secret 1; }
map $http_x_tier $tier { "" none; ~^gold-(\d+)$ g$1; ~.* other; silver s; }
map $http_x_empty $is_set { default no; ~.* yes; }
geo $outside { default 1; 127.0.0.0/8 0; }
geo $near { 127.0.0.1 1; 127.0.0.0/8 0; }
map "$outside$near:$request_method" $is_banned { 01:GET 1; ~:DELETE$ 1; }
`;
const SERVER =
  'if ($hidden) { return 404; } location /status { stub_status; auth_basic staff; auth_basic_user_file /dev/null; }';
const LOCATION = `proxy_set_header l5d-dst-override $service_name.$namespace.svc.cluster.local:$service_port;
proxy_set_header x-seen "$tier $is_set \${ingress_name}x";
if ($ingress_name = locked) { return 403; }`;
const OWN = 'if ($is_banned) { return 403; }';

forEachVersion((haproxy) => {
  test('global snippets, with maps and the names of rules, refuse and forward as in nginx', async () => {
    const [web, redirecting] = [await origin('web'), await freePort()];
    const sites = [site('shop'), site('locked'), site('own', nginx({ 'configuration-snippet': OWN }))];
    const config = {
      'http-snippet': `${MAPS} server { listen ${redirecting}; return 308 https://$host$request_uri; }`,
      'server-snippet': SERVER,
      'location-snippet': LOCATION,
    };
    const targetPorts = { http: 'tohttps', https: 'http' };
    const { report } = await plan([
      release({ controller: { allowSnippetAnnotations: true, config, service: { targetPorts } } }),
      ...sites,
    ]);
    expect([report.closed, verdicts(report)]).toEqual([
      undefined,
      { shop: 'equal', locked: 'equal', own: 'equal' },
    ]);
    const chart = await render({ values: report.values });
    expect(chart.one('Service', 'haptic').spec).toMatchObject({
      ports: [
        { port: 80, targetPort: redirecting },
        { port: 443, targetPort: 'http' },
      ],
    });
    const { settings, templateSnippets } = chart.one('HAProxyTemplateConfig').spec as Record<
      string,
      JsonObject
    >;
    const inShop = { namespace: 'shop' };
    const proxy = await startSite(haproxy, {
      moreLibraries: ['annotations', 'annotations-ingress-nginx'],
      objects: {
        ingressclasses: [{ ...ingressClass, metadata: { name: 'nginx' } }],
        ingresses: sites,
        services: [service('web', inShop)],
        endpointslices: [slice('web', ['127.0.0.1'], web.port, inShop)],
      },
      config: {
        templateSnippets: JSON.parse(
          JSON.stringify(templateSnippets).replace('bind :', 'bind 127.0.0.1:'),
        ) as JsonObject,
        settings: mergeJson({ ...settings, ssl: {}, metrics: {} }, { accessLog: false }),
      },
    });
    const server = (name: string, own = ''): [string, string] => [
      `${name}.test`,
      `location / {
        set $namespace shop; set $ingress_name ${name}; set $service_name web; set $service_port 80;
        ${own} ${LOCATION} proxy_pass http://127.0.0.1:${web.port};
      } ${SERVER}`,
    ];
    const original = await startNginx(
      Object.fromEntries([server('shop'), server('locked'), server('own', OWN)]),
      MAPS,
    );

    const questions = [
      ...'/ /wp-login /wp-admin/open /wp-fine /WP-FINE /secret /a.bak /%77p-login /status'
        .split(' ')
        .map((path) => ({ path })),
      ...['gold-7', 'SILVER', 'tin'].map((tier) => ({ headers: { 'x-tier': tier, 'x-empty': '1' } })),
      { headers: { 'l5d-dst-override': 'forged' } },
      { host: 'locked.test' },
      ...['GET', 'PUT', 'DELETE'].map((method) => ({ host: 'own.test', method })),
    ];
    const answersOf = async (port: number) => {
      const answers = [];
      for (const question of questions) {
        const answer = await request(port, { host: 'shop.test', ...question });
        const seen = answer.status === 200 ? Object.fromEntries(seenBy(answer).headers) : undefined;
        answers.push([question, seen ? [seen['l5d-dst-override'], seen['x-seen']] : 'refused']);
      }
      return answers;
    };
    const ours = await answersOf(proxy.port);
    expect(ours).toEqual(await answersOf(original));
    expect(ours[0]![1]).toEqual(['web.shop.svc.cluster.local:80', 'none no shopx']);
    expect(ours.filter(([, answer]) => answer === 'refused')).toHaveLength(8);
    const moved = await request(redirecting, { host: 'shop.test:80', path: '/a?b' });
    expect([moved.status, moved.header('location')]).toEqual([308, 'https://shop.test/a?b']);
  });
}, versionsOfOwnLogic);

test('what guards nothing, or only a part, leaves the routes open', async () => {
  const headers = {
    addHeaders: { 'X-Ingress': '$ingress_name' },
    proxySetHeaders: { 'X-Country': '$geoip2_country_code' },
  };
  const rows: readonly (readonly [object, Record<string, string>])[] = [
    [
      {
        ...headers,
        config: {
          'server-snippet': 'header_filter_by_lua_block { x() }',
        },
      },
      { 'add-headers': 'equal', 'proxy-set-headers': 'incomplete', 'server-snippet': 'equal' },
    ],
    [
      {
        config: {
          'http-snippet': `init_worker_by_lua_block { x() } map $a $b { ${'k v;'.repeat(5000)} } server { listen 81; }`,
          'server-snippet': 'rewrite ^/a/(.*) /$1 last; location /b { content_by_lua_block { x() } }',
          'location-snippet':
            'proxy_set_header X-User $remote_user; body_filter_by_lua_block { x() } limit_req zone=none;',
          'block-user-agents': 'bot,~(',
          'bind-address': '10.0.0.1',
        },
        extraArgs: { 'disable-catch-all': true },
        extraVolumeMounts: [{ mountPath: '/etc/nginx/lua/plugins/unused' }],
      },
      {
        'http-snippet': 'incomplete',
        ...Object.fromEntries(
          'server-snippet location-snippet block-user-agents bind-address --disable-catch-all'
            .split(' ')
            .map((name) => [name, 'blocked']),
        ),
      },
    ],
  ];
  for (const [controller, expected] of rows) {
    const { report } = await plan([
      release({ controller }),
      site('shop'),
      site('through', { 'haproxy-haptic.org/ssl-passthrough': 'true' }),
    ]);
    const items = itemsOf(report);
    expect(Object.fromEntries(Object.keys(expected).map((name) => [name, items[name]?.verdict]))).toEqual(
      expected,
    );
    expect([report.closed, verdicts(report)['shop']]).toEqual([undefined, 'equal']);
    if ('addHeaders' in controller) expect(verdicts(report)['through']).toBe('equal');
  }
});

test('limits and trusted proxies of global snippets become settings', async () => {
  const config = {
    'http-snippet': `limit_req_zone $binary_remote_addr zone=all:10m rate=30r/m; limit_conn_zone $remote_addr zone=open:1m;
      set_real_ip_from 10.0.0.0/8; real_ip_header CF-Connecting-IP; limit_req_status 429;`,
    'location-snippet': 'limit_req zone=all burst=5 nodelay;',
  };
  const { report } = await plan([release({ controller: { config } }), site('shop')]);
  expect(report.values).toHaveProperty('config.settings.features.enforced', {
    limits: { rates: [{ requests: 30, period: 60_000, burst: 5 }], status: 429 },
  });
  expect(report.values).toMatchObject({
    config: { settings: { trustedProxies: ['10.0.0.0/8'], clientAddressHeader: 'CF-Connecting-IP' } },
  });
});

test.each([
  [{ 'location-snippet': 'access_by_lua_block { ngx.exit(403) }' }],
  [{ 'whitelist-source-range': '10.0.0.0/33' }],
  [{ 'block-cidrs': 'nobody' }],
  [{ 'location-snippet': 'rewrite ^/(.*) /a/$1 break;' }],
  [{ 'server-snippet': 'if ($b) { return 403; }', 'http-snippet': 'map $geoip_country_code $b { XX 1; }' }],
  [{ plugins: 'crowdsec' }],
])(
  'the lost check %j closes the routes, and the report, each Ingress and the values say so',
  async (config) => {
    const [key] = Object.keys(config);
    const { report } = await plan([
      release({ controller: { config: { 'enable-brotli': true, ...config } } }),
      site('shop'),
    ]);
    expect(verdicts(report)).toEqual({ shop: 'blocked' });
    expect(report.values).toHaveProperty('config.settings.features.enforced.rules.0.action.status', 503);
    expect(valuesYaml(report)).toMatch(new RegExp(`^# The values answer every request 503.*${key}`));
    expect(reportText(report, (_, line) => line)).toMatch(
      new RegExp(`^The values answer every request 503[^]*not needed\\n +blocked +${key}`),
    );
  },
);
