import { readFileSync } from 'node:fs';
import type { Features } from '@haptic/routing';
import { backend, route, siteOptions } from '../test/features/site.ts';
import { cleanUp } from '../test/haproxy/cleanup.ts';
import { LoadClient } from '../test/haproxy/load/client.ts';
import { startLoad } from '../test/haproxy/load/index.ts';
import { startSite, type Site } from '../test/routing/site.ts';
import { haproxyBinary } from '../tools/haproxy/index.ts';
import { compared, type BenchResult } from './bench.ts';

const [ROUNDS, CLIENTS, REQUESTS] = [61, 10, 40];

const kinds: Readonly<Record<string, Features>> = {
  plain: {},
  timeouts: { maxBody: { bytes: 1e6 }, timeouts: { server: 60_000 }, httpsRedirect: { when: 'certificate' } },
  'proxy-headers': { proxyHeaders: true },
  allow: { allow: ['127.0.0.0/8'] },
  rewrite: { rewrites: [{ kind: 'regex', regex: '^/(.*)', path: ['/a/', { from: 'group', index: 1 }] }] },
  rate: { limits: { rates: [{ requests: 1e6, period: 1000, burst: 1e6 }] } },
  cors: { cors: { origins: ['*'], withoutOrigin: true } },
  'external-auth': { externalAuth: { to: { backend: backend('app') } } },
};

/** Microseconds of HAProxy's processor time for one request. */
async function cost({ port, haproxy }: Site, name: string): Promise<number> {
  const used = (): number => Number.parseInt(readFileSync(`/proc/${haproxy.pid}/schedstat`, 'utf8')) / 1000;
  const send = async (): Promise<void> => {
    const client = new LoadClient({ port, host: `${name}.test`, keepAlive: true, body: '', tls: false });
    for (let sent = 0; sent < REQUESTS; sent++) {
      const failure = await client.request();
      if (failure !== undefined) throw new Error(`${name}: ${failure}`);
    }
    client.close();
  };
  const before = used();
  await Promise.all(Array.from({ length: CLIENTS }, send));
  return (used() - before) / CLIENTS / REQUESTS;
}

export async function run(): Promise<readonly BenchResult[]> {
  try {
    const haproxy = { minor: '3.4', binary: await haproxyBinary('3.4') } as const;
    const routes = Object.entries(kinds).map(([name, features]) => route(name, features));
    const options = siteOptions(routes, { app: [await (await startLoad()).openOrigin(0)] });
    const start = (without: readonly string[]): Promise<Site> => {
      const emptied = Object.fromEntries(without.map((name) => [name, { template: '\n' }]));
      return startSite(haproxy, {
        ...options,
        config: { templateSnippets: { ...emptied, 'global-bench': { template: 'nbthread 1\n' } } },
      });
    };
    const bare = await start([
      'frontend-routed-100-features',
      'frontend-routed-300-features',
      'profile-features-timeouts',
    ]);
    const site = await start([]);
    const runs = [{ site: bare, name: 'plain' }, ...Object.keys(kinds).map((name) => ({ site, name }))].map(
      (one) => ({ ...one, costs: [] as number[] }),
    );
    for (let round = 0; round < ROUNDS; round++)
      for (const { site, name, costs } of runs) costs.push(await cost(site, name));
    const [baseline, ...results] = runs.map(({ name, costs }) => ({
      name: `features: a request, ${name}`,
      value: costs.sort((a, b) => a - b)[ROUNDS >> 1]!,
      unit: 'µs',
    }));
    return results.map((result) => compared(result, baseline!.value));
  } finally {
    await cleanUp();
  }
}
