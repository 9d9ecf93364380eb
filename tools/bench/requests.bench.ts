import { readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ask } from '../../test/features/site.ts';
import { cleanUp } from '../../test/haproxy/cleanup.ts';
import { freePort } from '../../test/haproxy/free-port.ts';
import { startHaproxy } from '../../test/haproxy/start-haproxy.ts';
import { tempDir } from '../../test/haproxy/temp-dir.ts';
import { until } from '../../test/haproxy/until.ts';
import { rsaPair } from '../../test/routing/tls-secrets.ts';
import { haproxyBinary } from '../haproxy/index.ts';
import { middleOf, type BenchResult } from './bench.ts';
import { startFloor } from './requests/floor.ts';
import { guardComparisons, type Comparison } from './requests/guards.ts';
import { startHaptic } from './requests/haptic.ts';
import { limitComparisons } from './requests/limits.ts';
import { startHandWritten, startNginx, startSameWork, startTraefik } from './requests/peers.ts';
import { browserHeaders, shapes, type Proxy, type Setup, type Shape } from './requests/shapes.ts';
import { wrk } from './requests/wrk.ts';

const ROUNDS = Number(process.env['ROUNDS'] ?? 5);
const VERSION = (process.env['HAPROXY'] ?? '3.4') as '3.4';

const BY_HAND = 'HAProxy by hand';
const SAME_WORK = 'HAProxy, same work';
const proxies = {
  HAPTIC: startHaptic,
  'HAPTIC, no metrics or sample': (setup: Setup) =>
    startHaptic(setup, { traffic: { metrics: false }, requestShapes: false }),
  [BY_HAND]: startHandWritten,
  [SAME_WORK]: startSameWork,
  ...(VERSION === '3.4' && {
    'HAProxy, values in maps': startFloor,
    'HAProxy, maps and a record': (setup: Setup) => startFloor(setup, true),
  }),
  nginx: startNginx,
  Traefik: startTraefik,
};

export async function startOrigin(binary: string): Promise<number> {
  const [dir, port] = [await tempDir(), await freePort()];
  const answer = 'http-request return status 200 content-type text/plain string ok';
  const lines = ['global', 'nbthread 1', 'frontend origin', 'mode http', 'timeout client 60s'];
  await writeFile(join(dir, 'haproxy.cfg'), [...lines, `bind 127.0.0.1:${port}`, answer, ''].join('\n'));
  await startHaproxy({ binary, dir, mode: 'plain', ports: [port] });
  return port;
}

/** The microseconds that all threads of these processes have run. */
export function spent(pids: readonly number[]): number {
  const threads = pids.flatMap((pid) => readdirSync(`/proc/${pid}/task`).map((id) => `${pid}/task/${id}`));
  const times = threads.map((thread) => Number.parseInt(readFileSync(`/proc/${thread}/schedstat`, 'utf8')));
  return times.reduce((sum, time) => sum + time, 0) / 1000;
}

/** Microseconds of processor time for one request. */
export async function cost(
  proxy: Proxy,
  { host, path, listener, headers: own, script }: Shape,
): Promise<number> {
  const [port, tls] = [proxy.ports[listener] ?? proxy.ports.http, listener === 'tls'];
  const headers = { ...browserHeaders, ...own, host };
  const isServed = async (): Promise<boolean> =>
    (await ask(port, '', { path, headers, tls }).catch(() => undefined))?.status === 200;
  await until(isServed, { what: `${host} is served`, deadlineMs: 60_000 });
  const flags = Object.entries({ ...browserHeaders, ...own, Host: host }).map(
    ([name, text]) => `-H${name}: ${text}`,
  );
  const pids = await proxy.pids();
  const before = spent(pids);
  const url = `${tls ? 'https://localhost' : 'http://127.0.0.1'}:${port}${path}`;
  const { requests } = await wrk(url, ['-c32', ...flags, ...(script ? ['-s', script] : [])]);
  return (spent(pids) - before) / requests;
}

/** The rows of `requests guards` and `requests limits`. A ratio is that to the base of its row. */
async function guardCosts(comparisons: readonly Comparison[]): Promise<readonly BenchResult[]> {
  const rows = comparisons.map((row) => ({
    ...row,
    own: [] as number[],
    bases: [] as number[],
  }));
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const { measured, base, own, bases } of rows) {
      own.push(await cost(...measured));
      bases.push(await cost(...base));
    }
  }
  return rows.flatMap(({ name, column = 'HAPTIC', own, bases }): BenchResult[] => [
    {
      name,
      column,
      value: middleOf(own),
      unit: 'µs',
      ratio: middleOf(own.map((time, round) => time / bases[round]!)),
    },
    { name, column: 'base', value: middleOf(bases), unit: 'µs' },
  ]);
}

/** The names that begin with one of the words, or all if there are none. */
function chosen<T>(all: Readonly<Record<string, T>>, words: readonly string[]): [string, T][] {
  const entries = Object.entries(all);
  const named = entries.filter(([name]) => words.some((word) => name.toLowerCase().startsWith(word)));
  return named.length === 0 ? entries : named;
}

/**
 * `npm run bench -- requests [SITES] [PROXY…] [SHAPE…]`: what a request costs, by the shape of its route. The proxies take turns of a
 * second. A ratio is the median of the rounds' ratios to hand-written HAProxy, for external auth to its plain route.
 */
export async function run(
  [count = 1_000]: readonly number[] = [],
  words: readonly string[] = [],
): Promise<readonly BenchResult[]> {
  try {
    const haproxy = await haproxyBinary(VERSION);
    const setup = {
      haproxy,
      origin: await startOrigin(haproxy),
      sites: Array.from({ length: count }, (_, index) => `site${index}.test`),
      certificate: await rsaPair('localhost', ['localhost']),
    };
    if (words.includes('guards')) return await guardCosts(await guardComparisons(setup));
    if (words.includes('limits')) return await guardCosts(await limitComparisons(setup));
    const running: [string, Proxy][] = [];
    for (const [column, start] of chosen(proxies, words)) running.push([column, await start(setup)]);
    const cells = chosen<Shape>(shapes, words).flatMap(([name, shape]) =>
      running.map(([column, proxy]) => {
        const lacks = [BY_HAND, SAME_WORK].includes(column) && shape === shapes['external auth'];
        return { name, column, proxy, lacks, shape: lacks ? shapes.plain : shape, costs: [] as number[] };
      }),
    );
    for (let round = 0; round < ROUNDS; round += 1)
      for (const { proxy, shape, costs } of cells) costs.push(await cost(proxy, shape));
    return cells
      .filter(({ lacks }) => !lacks)
      .map(({ name, column, costs }) => {
        const base = cells.find((cell) => cell.name === name && cell.column === BY_HAND)?.costs;
        const ratios = column === BY_HAND ? undefined : base?.map((time, round) => costs[round]! / time);
        return {
          name,
          column,
          value: middleOf(costs),
          unit: 'µs',
          ...(ratios && { ratio: middleOf(ratios) }),
        };
      });
  } finally {
    await cleanUp();
  }
}
