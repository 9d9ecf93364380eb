import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pidsOf, up } from '../../../test/e2e/haptic-process.ts';
import { freePort } from '../../../test/haproxy/free-port.ts';
import { tempDir } from '../../../test/haproxy/temp-dir.ts';
import { serviceObject, sliceObject } from '../../../test/routing/rules.ts';
import { tlsSecret } from '../../../test/routing/tls-secrets.ts';
import { ingress as ingressObject } from '../../../test/support/objects.ts';
import type { Proxy, Setup } from './shapes.ts';

const namespace = 'default';
const GATEWAY_API = 'gateway.networking.k8s.io/v1';

interface IngressOptions {
  readonly path?: string;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly spec?: object;
}

function ingress(host: string, { path = '/', annotations = {}, spec }: IngressOptions = {}): object {
  const named = Object.entries(annotations).map(([key, value]) => [
    `nginx.ingress.kubernetes.io/${key}`,
    value,
  ]);
  return ingressObject(host.replace('*.', ''), {
    host,
    paths: { [path]: 'web' },
    pathType: path === '/' ? 'Prefix' : 'ImplementationSpecific',
    annotations: Object.fromEntries(named) as object,
    spec,
  });
}

function gateway(port: number): readonly object[] {
  const backendRefs = [{ name: 'web', port: 80 }];
  const beta = {
    matches: [{ headers: [{ name: 'X-Env', value: 'beta' }] }],
    filters: [
      { type: 'RequestHeaderModifier', requestHeaderModifier: { set: [{ name: 'X-Track', value: 'beta' }] } },
    ],
    backendRefs,
  };
  const metadata = { name: 'main' };
  const listeners = [{ name: 'http', port, protocol: 'HTTP' }];
  const spec = { parentRefs: [metadata], hostnames: ['gw.test'], rules: [beta, { backendRefs }] };
  return [
    { apiVersion: GATEWAY_API, kind: 'Gateway', metadata, spec: { gatewayClassName: 'haptic', listeners } },
    { apiVersion: GATEWAY_API, kind: 'HTTPRoute', metadata, spec },
  ];
}

function ofNginx(sites: readonly string[]): readonly object[] {
  const spec = { ingressClassName: 'nginx' };
  const annotations = {
    'use-regex': 'true',
    'rewrite-target': '/$2',
    'enable-cors': 'true',
    'cors-allow-origin': 'https://app.test',
    'whitelist-source-range': '127.0.0.0/8,10.0.0.0/8',
    'limit-rps': '100000',
  };
  return [
    ...sites.map((host) => ingress(host, { spec })),
    ingress('api.test', { spec, path: '/api(/|$)(.*)', annotations }),
    ingress('auth.test', {
      spec,
      annotations: { 'auth-url': 'http://auth.default.svc.cluster.local/check' },
    }),
  ];
}

/** Two runs of `haptic up`: one with HAPTIC's own defaults, and one with the dialect of ingress-nginx. */
export async function startHaptic(
  { haproxy, origin, sites, certificate }: Setup,
  settings?: object,
): Promise<Proxy> {
  const config = await tempDir();
  await writeFile(join(config, 'settings.json'), JSON.stringify({ settings }));
  const services = ['web', 'auth'].flatMap((name) => [
    serviceObject({ namespace, name }),
    sliceObject({ namespace, name }, origin),
  ]);
  const serve = async (objects: readonly object[], args: readonly string[]) => {
    const dir = await tempDir();
    const items = [...services, ...objects];
    await writeFile(join(dir, 'all.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    return up({ haproxy, resources: [dir], args: settings ? [...args, `--config=${config}`] : args });
  };
  const ports = { tls: await freePort(), gateway: await freePort() };
  const own = await serve(
    [
      ...[...sites, '*.wild.test'].map((host) => ingress(host)),
      ingress('localhost', { spec: { tls: [{ hosts: ['localhost'], secretName: 'tls' }] } }),
      tlsSecret(namespace, 'tls', certificate),
      ...gateway(ports.gateway),
    ],
    [`--https-port=${ports.tls}`],
  );
  const dialect = await serve(ofNginx(sites), ['--annotations=ingress-nginx']);
  return {
    ports: { ...ports, http: own.port, dialect: dialect.port },
    // The controllers rest meanwhile. The agents count, since features may run in them.
    pids: async () => {
      const found = [own, dialect].flatMap((run) => [pidsOf(run, `${haproxy} -`), pidsOf(run, ' agent ')]);
      return [...new Set((await Promise.all(found)).flat())];
    },
  };
}
