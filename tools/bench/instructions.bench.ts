import { copyFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { countryFile, inCountry } from '../../test/features/country-file.ts';
import { own } from '../../test/features/issuer.ts';
import { cleanUp } from '../../test/haproxy/cleanup.ts';
import { tempDir } from '../../test/haproxy/temp-dir.ts';
import { ingress } from '../../test/support/objects.ts';
import { app, countedSite } from '../../test/traffic/counted-site.ts';
import { startEngine } from '../../test/waf/engine.ts';
import { haproxyBinary } from '../haproxy/index.ts';
import type { BenchResult } from './bench.ts';
import { hasValgrind, underCallgrind, type Request } from './instructions/callgrind.ts';
import { startOrigin } from './requests.bench.ts';
import { browserHeaders } from './requests/shapes.ts';

const ANNOTATIONS = {
  plain: {},
  lua: { 'app-root': '/app' },
  cache: { 'cache-enable': 'true', 'cache-ttl': '1h' },
  country: { 'deny-countries': 'GB' },
  address: { 'rate-limit': '100000/s' },
  header: { 'rate-limit': '100000/s by header:X-Env' },
  quiet: { 'rate-limit': '100000/s by header:X-Env', 'limit-headers': 'refusals' },
  compress: { 'compress-enable': 'true' },
  waf: { waf: 'deny' },
};
type Name = keyof typeof ANNOTATIONS;

function to(name: Name, expects: Request['expects'] = {}, path: Request['path'] = () => '/a/b'): Request {
  const { Cookie: _, ...anonymous } = browserHeaders;
  return { host: `${name}.test`, path, expects, headers: name === 'cache' ? anonymous : browserHeaders };
}

interface Installation {
  readonly features?: () => Promise<object>;
  /** Routes that get no requests. */
  readonly beside?: readonly Name[];
  /** For a part that no setting removes. */
  readonly edit?: (config: string) => string;
  readonly requests: Readonly<Record<string, Request>>;
}

async function withCountries(): Promise<object> {
  const countryDatabase = join(await tempDir(), 'countries.mmdb');
  const codes = ['DE', 'FR', 'JP'].map(inCountry);
  const networks = Array.from(
    { length: 60_000 },
    (_, at) => `${100 + (at >> 11)}.${(at >> 3) & 255}.${(at & 7) * 32}.0/19`,
  );
  await writeFile(countryDatabase, countryFile(networks.map((one, at) => [one, codes[at % 3]!])));
  return { countryDatabase };
}

const INSTALLATIONS: Readonly<Record<string, Installation>> = {
  usual: { requests: { plain: to('plain'), 'a route with one step in Lua': to('lua') } },
  bare: {
    features: async () => ({ cache: { size: 0 } }),
    edit: (config) => config.replace(' peers _reload', '').replace(/^peers _reload\n(?: .*\n)+/m, ''),
    requests: {
      'plain, without the cache and `peers`': to('plain'),
      'a limit by address, without `peers`': to('address'),
    },
  },
  limits: {
    requests: {
      'plain, beside limits': to('plain'),
      'a limit by address': to('address'),
      'a limit by header': to('header', { ratelimit: '"100000' }),
      'the same with `limit-headers: refusals`': to('quiet'),
    },
  },
  cache: {
    features: withCountries,
    requests: {
      'plain, beside a cache and countries': to('plain'),
      'a hit of the cache': to('cache', { 'x-cache': 'HIT' }),
      'a miss': to('cache', { 'x-cache': 'MISS' }, (index) => `/a/${index}`),
      'a check of the country': to('country'),
    },
  },
  compression: { beside: ['compress'], requests: { 'plain, beside a backend that compresses': to('plain') } },
  waf: {
    features: async () => ({ waf: (await startEngine()).settings }),
    requests: {
      'plain, beside a firewall': to('plain'),
      'one step in Lua, beside a firewall': to('lua'),
      'an inspected request': to('waf'),
    },
  },
};

/**
 * `npm run bench -- instructions [INSTALLATION…]`: what a request costs HAProxy, by callgrind, whose counts do not depend on the load.
 * A ratio is that to the plain request of the usual installation. `PROFILES=FOLDER` keeps the files for `callgrind_annotate`.
 */
export async function run(_?: unknown, words: readonly string[] = []): Promise<readonly BenchResult[]> {
  const unknown = words.find((word) => !(word in INSTALLATIONS));
  if (unknown)
    throw new Error(`no installation "${unknown}"; expected ${Object.keys(INSTALLATIONS).join(', ')}`);
  if (!(await hasValgrind())) {
    console.error(
      'The bench "instructions" is left out: it needs valgrind on the PATH (apt-get install valgrind).',
    );
    return [];
  }
  const haproxy = await haproxyBinary(process.env['HAPROXY'] ?? '3.4');
  const results: BenchResult[] = [];
  for (const [name, installation] of Object.entries(INSTALLATIONS)) {
    if (words.length > 0 && !words.includes(name)) continue;
    try {
      results.push(...(await measure(haproxy, installation)));
    } finally {
      await cleanUp();
    }
  }
  const plain = results.find(({ name }) => name === 'plain')?.value;
  return results.map((result) => ({ ...result, ...(plain && { ratio: result.value / plain }) }));
}

async function measure(haproxy: string, { features, beside = [], edit, requests }: Installation) {
  const names = new Set([
    ...beside,
    ...Object.values(requests).map(({ host }) => host.split('.')[0] as Name),
  ]);
  const origin = await startOrigin(haproxy);
  const objects = [...names].flatMap((name) => [
    ...app(name, origin),
    ingress(name, { annotations: own(ANNOTATIONS[name]) }),
  ]);
  const settings = { traffic: { metrics: false }, features: (await features?.()) ?? {} };
  const site = await countedSite(haproxy, { objects, config: { settings } });
  await using counter = await underCallgrind(haproxy, site, edit);
  const results: BenchResult[] = [];
  for (const [name, request] of Object.entries(requests)) {
    const { instructions, profile } = await counter.count(request);
    const folder = process.env['PROFILES'];
    if (folder) await copyFile(profile, join(folder, name.replaceAll(/\W+/g, '-')));
    results.push({
      name,
      column: 'instructions',
      value: instructions / 1000,
      unit: 'k',
    });
  }
  return results;
}
