import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CertificateAuthority } from '../cluster/certificates.ts';
import { up } from '../e2e/haptic-process.ts';
import { renameIntoPlace } from '../e2e/site.ts';
import { freePort } from '../haproxy/free-port.ts';
import { origin } from '../haproxy/origin.ts';
import { request } from '../haproxy/raw-request.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { tlsSecret } from '../routing/tls-secrets.ts';
import { gateway, route, to } from '../support/gateway-objects.ts';
import { asYaml, ingress, service, slice, type IngressOptions } from '../support/objects.ts';

const DAY_MS = 86_400_000;
const [gatewayPort, tcpPort] = [await freePort(), await freePort()];

/** The state that each route must have after `visit`, and the reasons of its problems. */
export const EXPECTED = {
  'shop.example/*': ['good'],
  'shop.example/cart*': ['good'],
  'shop.example/search*': ['good'],
  'api.example/*': ['good'],
  'staff.example/*': ['good'],
  'old.example/*': ['good'],
  'docs.example/*': ['good'],
  'web.gate.example/*': ['good'],
  [`* (tcp ${tcpPort})`]: ['good'],
  'shop.example/typo*': ['broken', 'ServiceMissing'],
  'shop.example/other-typo*': ['broken', 'ServiceMissing'],
  'shop.example/idle*': ['broken', 'NoEndpoints'],
  'dead.example/*': ['broken', 'ServersDown'],
  'crash.example/*': ['broken', 'RouteFailing'],
  'office.example/*': ['broken', 'AnnotationInvalid'],
  'no-secret.example/*': ['broken', 'SecretMissing'],
  'wrong-name.example/neighbour*': ['broken', 'CertificateMismatch'],
  'wrong-name.example/*': ['broken', 'CertificateMismatch'],
  'expired.example/*': ['broken', 'CertificateExpired'],
  'lost.example': ['broken', 'ClassMissing'],
  'typo.gate.example/*': ['broken', 'BackendNotFound'],
  'empty.gate.example/*': ['broken', 'RouteWithoutBackend'],
  'lame.example/*': ['broken', 'NoEndpoints'],
  'early.example/*': ['warned', 'NoEndpoints'],
  'soon.example/*': ['warned', 'CertificateExpiring'],
  'blog.example/*': ['warned', 'AnnotationIgnored'],
  'docs.example/': ['warned', 'RouteShadowed'],
  'flaky.example/*': ['warned', 'RouteFailing'],
} as const;

/** The requests of one visit: host, path and how many. */
const VISIT = [
  ['shop.example', '/', 10],
  ['shop.example', '/cart/7', 4],
  ['shop.example', '/search', 3],
  ['shop.example', '/typo', 1],
  ['api.example', '/v1', 8],
  ['staff.example', '/', 1],
  ['old.example', '/', 1],
  ['blog.example', '/', 2],
  ['flaky.example', '/', 5],
  ['crash.example', '/', 1],
  ['unknown.example', '/', 1],
] as const;

export function site(
  name: string,
  annotations: Readonly<Record<string, string>> = {},
  options: IngressOptions = {},
) {
  const own = Object.entries(annotations).map(
    ([key, value]) => [`haproxy-haptic.org/${key}`, value] as const,
  );
  return ingress(name, {
    host: `${name}.example`,
    service: 'web',
    annotations: Object.fromEntries(own),
    ...options,
  });
}

const secured = (name: string) => ({ spec: { tls: [{ hosts: [`${name}.example`], secretName: name }] } });

async function certificates() {
  const authority = await CertificateAuthority.create('town');
  const pairs = [
    ['shop', 80],
    ['api', 61],
    ['soon', 5.5],
    ['expired', -0.01],
    ['wrong-name', 80, 'other'],
  ] as const;
  return await Promise.all(
    pairs.map(async ([name, days, host = name]) => {
      const subject = {
        commonName: host,
        names: [`${host}.example`],
        notAfter: new Date(Date.now() + days * DAY_MS),
      };
      return tlsSecret('default', name, await authority.issue(subject));
    }),
  );
}

async function servers() {
  let turn = 0;
  const after = (least: number, most: number) => () => sleep(least + ((turn += 7) % (most - least)));
  const ports = {
    web: (await origin('web', { before: after(2, 20) })).port,
    cart: (await origin('cart', { before: after(10, 60) })).port,
    search: (await origin('search', { before: after(110, 240) })).port,
    'api-v2': (await origin('api-v2')).port,
    crash: (await origin('crash', { status: 500 })).port,
    dead: await freePort(),
  };
  return Object.entries(ports).flatMap(([name, port]) => [service(name), slice(name, ['127.0.0.1'], port)]);
}

function routes() {
  const paths = {
    '/': 'web',
    '/cart': 'cart',
    '/search': 'search',
    '/typo': 'wbe',
    '/other-typo': 'ewb',
    '/idle': 'idle',
  };
  const canary = (name: string, weight: string, target: string) =>
    site(
      `${name}-canary`,
      { canary: 'true', 'canary-weight': weight, 'canary-header': 'X-Canary' },
      { host: `${name}.example`, service: target },
    );
  return [
    service('idle'),
    site('shop', { 'https-redirect': 'never' }, { paths, ...secured('shop') }),
    site(
      'api',
      {
        'https-redirect': 'never',
        'rate-limit': '500/s',
        'cors-origins': 'https://shop.example',
        retries: '2',
      },
      secured('api'),
    ),
    canary('api', '20', 'api-v2'),
    site('flaky'),
    canary('flaky', '20', 'crash'),
    // The main Service stands in for a canary without endpoints, but not the other way round.
    site('early'),
    canary('early', '20', 'idle'),
    site('lame', {}, { service: 'idle' }),
    canary('lame', '20', 'web'),
    site('old', { redirect: 'https://shop.example/' }),
    site('docs'),
    site('docs-copy', {}, { host: 'docs.example' }),
    site('dead', {}, { service: 'dead' }),
    site('crash', {}, { service: 'crash' }),
    site('office', { 'allow-list': '10.0.0.0/33' }),
    site('blog', {}, { annotations: { 'nginx.ingress.kubernetes.io/proxy-body-size': '8m' } }),
    ...['no-secret', 'wrong-name', 'expired', 'soon'].map((name) => site(name, {}, secured(name))),
    site('neighbour', {}, { host: 'wrong-name.example', paths: { '/neighbour': 'web' } }),
    site('lost', {}, { spec: { ingressClassName: 'haptik' } }),
    gateway('main', [{ port: gatewayPort }, { port: tcpPort, protocol: 'TCP' }]),
    route('web', [to('web')], { hostnames: ['web.gate.example'] }),
    route('typo', [to('wbe')], { hostnames: ['typo.gate.example'] }),
    route('empty', [{}], { hostnames: ['empty.gate.example'] }),
    route('raw', [to('web')], {}, 'TCPRoute'),
  ];
}

/** A running `haptic up` with working routes and the usual mistakes. */
export async function town(haproxy: string) {
  const dir = await tempDir();
  const write = (name: string, objects: readonly object[]) =>
    renameIntoPlace(dir, `${name}.yaml`, asYaml(objects));
  await writeFile(
    join(dir, 'town.yaml'),
    asYaml([...routes(), ...(await servers()), ...(await certificates())]),
  );
  await write('staff', [site('staff', { 'allow-list': '10.0.0.0/8' })]);
  // On a busy machine, one thread of HAProxy may drop a record while another writes its own. Tests compare exact counts.
  const config = await tempDir();
  await writeFile(
    join(config, 'config.yaml'),
    'templateSnippets: { global-one-thread: { template: "nbthread 1\\n" } }',
  );
  const run = await up({
    haproxy,
    resources: [dir],
    args: [`--https-port=${await freePort()}`, `--config=${config}`],
  });
  const page = String(run.events().find(({ event }) => event === 'serving')!['page']);
  /** Returns the statuses. */
  const visit = async (times = 1): Promise<readonly number[]> => {
    const all = VISIT.flatMap(([host, path, count]) =>
      Array.from({ length: times * count }, () => request(run.port, { host, path })),
    );
    return (await Promise.all(all)).map(({ status }) => status);
  };
  return { run, page, dir, write, visit, tcpPort };
}
