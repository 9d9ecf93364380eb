import { readFileSync } from 'node:fs';
import { pidsOf } from '../../test/e2e/haptic-process.ts';
import { cleanUp } from '../../test/haproxy/cleanup.ts';
import { request } from '../../test/haproxy/raw-request.ts';
import { ingress } from '../../test/support/objects.ts';
import { app, countedSite, type CountedSite } from '../../test/traffic/counted-site.ts';
import { haproxyBinary } from '../haproxy/index.ts';
import { middleOf, type BenchResult } from './bench.ts';
import { cost, spent, startOrigin } from './requests.bench.ts';
import { shapes } from './requests/shapes.ts';

const ROUNDS = Number(process.env['ROUNDS'] ?? 7);

/** Milliseconds for a whole scrape, and its size. */
async function scrape({ metricsUrl }: CountedSite): Promise<{ ms: number; bytes: number }> {
  const startedAt = performance.now();
  let bytes = 0;
  for await (const chunk of (await fetch(metricsUrl)).body!) bytes += (chunk as Uint8Array).length;
  return { ms: performance.now() - startedAt, bytes };
}

/** `npm run bench -- traffic [SITES]`: what the metrics by route cost a plain request, and a scrape when all sites have had traffic. */
export async function run([count = 3_000]: readonly number[] = []): Promise<readonly BenchResult[]> {
  try {
    const haproxy = await haproxyBinary('3.4');
    const hosts = Array.from({ length: count }, (_, index) => `site${index}.test`);
    const objects = [
      ...app('web', await startOrigin(haproxy)),
      ...hosts.map((host) => ingress(host, { host, service: 'web' })),
    ];
    const start = (metrics: boolean) =>
      countedSite(haproxy, { objects, config: { settings: { traffic: { metrics } } } });
    const [off, on] = [await start(false), await start(true)];
    const agent = (await pidsOf(on, ' agent '))[0]!;
    if (!readFileSync(`/proc/${agent}/cmdline`, 'utf8').includes('--optimize-for-size'))
      throw new Error('the agent runs without its settings for memory');

    const costOf = (site: CountedSite): Promise<number> => {
      const pids = async () => [
        ...new Set([...(await pidsOf(site, `${haproxy} -`)), ...(await pidsOf(site, ' agent '))]),
      ];
      return cost(
        { ports: { http: site.port, tls: site.httpsPort }, pids },
        { ...shapes.plain, host: hosts[7]! },
      );
    };
    const agentBefore = spent([agent]);
    const rounds: (readonly [number, number])[] = [];
    for (let round = 0; round < ROUNDS; round++) rounds.push([await costOf(off), await costOf(on)]);

    const agentUs = (spent([agent]) - agentBefore) / (await on.scrape()).sum('haptic_route_requests_total');

    for (const host of hosts) await request(on.port, { host });
    const scrapes = [];
    for (let round = 0; round < ROUNDS; round++) scrapes.push(await scrape(on));
    const peakKib = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${agent}/status`, 'utf8'))![1]);
    const series = await on.scrape();
    const [counted, lost] = [
      series.sum('haptic_route_requests_total'),
      series.sum('haptic_route_records_lost_total'),
    ];
    return [
      {
        name: 'plain request without metrics',
        value: middleOf(rounds.map(([without]) => without)),
        unit: 'µs',
      },
      {
        name: 'plain request with metrics',
        value: middleOf(rounds.map(([, counting]) => counting)),
        unit: 'µs',
        ratio: middleOf(rounds.map(([without, counting]) => counting / without)),
      },
      { name: 'of this in the agent', value: agentUs, unit: 'µs' },
      { name: `lost of ${counted + lost} records`, value: lost, unit: '' },
      {
        name: `scrape of ${series.all.length} series`,
        value: middleOf(scrapes.map(({ ms }) => ms)),
        unit: 'ms',
      },
      { name: 'its size', value: scrapes[0]!.bytes / 2 ** 20, unit: 'MiB' },
      { name: 'highest memory of the agent', value: peakKib / 1024, unit: 'MiB' },
    ];
  } finally {
    await cleanUp();
  }
}
