import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cleanUp } from '../../test/haproxy/cleanup.ts';
import { freePort } from '../../test/haproxy/free-port.ts';
import { startHaproxy } from '../../test/haproxy/start-haproxy.ts';
import { tempDir } from '../../test/haproxy/temp-dir.ts';
import { site, sites, withModels } from '../../test/render/sites.ts';
import { sliceObject } from '../../test/routing/rules.ts';
import { writeFiles } from '../../test/support/proxy.ts';
import { haproxyBinary } from '../haproxy/index.ts';
import { ingressClass } from '../../test/support/objects.ts';
import { middleOf, type BenchResult } from './bench.ts';
import { wrk } from './requests/wrk.ts';

const ROUNDS = Number(process.env['ROUNDS'] ?? 5);

interface Proxy {
  readonly port: number;
}

type Configure = (dir: string, port: number) => void | Promise<void>;

async function start(configure: Configure): Promise<Proxy> {
  const [dir, port, binary] = [await tempDir(), await freePort(), await haproxyBinary('3.4')];
  await configure(dir, port);
  await startHaproxy({ binary, dir, mode: 'plain', ports: [port] });
  return { port };
}

function bare(...lines: readonly string[]): Configure {
  const timeouts = ['connect', 'client', 'server'].map((name) => `timeout ${name} 10s`);
  return (dir, port) => {
    const all = ['listen all', 'mode http', `bind 127.0.0.1:${port}`, ...timeouts, ...lines];
    writeFileSync(join(dir, 'haproxy.cfg'), `${all.join('\n')}\n`);
  };
}

function rendered(count: number, origin: number): Configure {
  return async (dir, port) => {
    const world = await sites(await withModels(), '3.4.0', [], {
      listeners: { i80: { bind: `127.0.0.1:${port}` } },
      ssl: { listeners: { 'i80-tls': { bind: `127.0.0.1:${await freePort()}` } } },
    });
    const names = Array.from({ length: count }, (_, index) => `app-${index}`);
    world.apply([ingressClass, ...names.flatMap((name) => site(name))]);
    world.apply(names.map((name) => sliceObject({ namespace: 'default', name }, origin)));
    const paths = { base: dir, workerSocket: join(dir, 'worker.sock') };
    await writeFiles(dir, await world.renderer()({ fleet: { haproxyVersion: '3.4.0', paths } }));
  };
}

/** Sends requests for a second. All results are microseconds. */
async function load({ port }: Proxy) {
  const flags = ['-c2', '--latency', '-HHost: app-0.example.test'];
  const { report } = await wrk(`http://127.0.0.1:${port}/a/b`, flags);
  const percentile = (share: number): number => {
    const [, value, unit] = new RegExp(` ${share}% +([\\d.]+)(us|ms|s)`).exec(report)!;
    return Number(value) * { us: 1, ms: 1e3, s: 1e6 }[unit as 's'];
  };
  return { p50: percentile(50), p99: percentile(99) };
}

async function sample(proxy: Proxy): Promise<Record<string, number>> {
  const two = await load(proxy);
  const neighbour = spawn('timeout', ['5', 'sh', '-c', 'while :; do :; done'], { detached: true });
  const disturbed = await load(proxy).finally(() => neighbour.kill());
  return {
    'p50, 2 connections': two.p50,
    'p99, 2 connections': two.p99,
    'p99, 2 connections, beside a busy process': disturbed.p99,
  };
}

/** `npm run bench -- proxy [SITES]`: the latency of requests through the default libraries, and through HAProxy without them, in turns. */
export async function run([count = 3_000]: readonly number[] = []): Promise<readonly BenchResult[]> {
  try {
    const origin = await start(bare('http-request return status 200'));
    const proxies = Object.entries({
      'bare HAProxy': await start(bare(`server origin 127.0.0.1:${origin.port}`)),
      [`${count} sites`]: await start(rendered(count, origin.port)),
    }).map(([column, proxy]) => ({ column, proxy, samples: [] as Record<string, number>[] }));
    for (let round = 0; round < ROUNDS; round += 1)
      for (const { proxy, samples } of proxies) samples.push(await sample(proxy));
    return proxies.flatMap(({ column, samples }) =>
      Object.keys(samples[0]!).map((name) => ({
        name,
        column,
        value: middleOf(samples.map((each) => each[name]!)),
        unit: 'µs',
      })),
    );
  } finally {
    await cleanUp();
  }
}
