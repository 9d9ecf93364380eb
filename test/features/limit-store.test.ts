import { writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import type { Log, Meter } from '@haptic/core/contract';
import * as fc from 'fast-check';
import { Redis } from 'iovalkey';
import { beforeAll, expect, test } from 'vitest';
import { BucketTable } from '../../agent/src/limits/bucket-table.ts';
import { count } from '../../agent/src/limits/count.ts';
import { admits, type Bucket } from '../../agent/src/limits/question.ts';
import { Store, type StoreOptions } from '../../agent/src/limits/store.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { tempDir } from '../haproxy/temp-dir.ts';
import { until } from '../haproxy/until.ts';
import { listening } from './site.ts';
import { PASSWORD, startValkey, type Valkey } from './valkey.ts';

const HOUR = 3_600_000;
const nothing = (): void => {};
const meter = { count: nothing, gauge: nothing, remove: nothing } as unknown as Meter;
const bucket = (id: string, burst: number, isShared = true, interval = HOUR): Bucket => ({
  id,
  burst,
  isShared,
  interval,
});
const newTable = (now = () => performance.now()) => new BucketTable(now, nothing);

let valkey: Valkey;
let admin: Redis;
beforeAll(async () => {
  // The rights that the guide names.
  const rights = '~haptic:* +eval +evalsha +select +time +pttl +pexpire +@sortedset'.split(' ');
  valkey = await startValkey(['--user', 'limits', 'on', `>${PASSWORD}`, ...rights]);
  admin = new Redis({ host: '127.0.0.1', port: valkey.port, password: PASSWORD });
  onCleanup(() => admin.disconnect());
});

function open(options: Partial<StoreOptions> = {}) {
  const warnings: string[] = [];
  const log = {
    info: nothing,
    warn: (fields: object) => warnings.push(JSON.stringify(fields)),
  } as unknown as Log;
  const { url, secret } = valkey;
  const store = new Store({
    url,
    secret,
    prefix: 'haptic',
    timeout: 5000,
    keysPerNamespace: 200,
    log,
    meter,
    ...options,
  });
  onCleanup(() => store.close());
  return { store, warnings };
}

async function connected(options: Partial<StoreOptions> = {}): Promise<Store> {
  const { store } = open(options);
  await until(() => store.isUp);
  return store;
}

test('the store and a pod admit the same requests, and a refused one counts in no bucket', async () => {
  const store = await connected();
  const all = [bucket('a', 0), bucket('b', 2), bucket('c', 4, false), bucket('d', 1, false)];
  let round = 0;
  const property = fc.asyncProperty(
    fc.array(fc.subarray(all, { minLength: 1 }), { maxLength: 12 }),
    async (requests) => {
      const [group, table, alone, admitted] = [`same-${round++}`, newTable(), newTable(), [] as Bucket[]];
      for (const buckets of requests) {
        const expected = buckets.every(
          (one) => admitted.filter((other) => other === one).length <= one.burst,
        );
        if (expected) admitted.push(...buckets);
        expect(admits(buckets, await count({ group, buckets }, { table, store, meter }))).toBe(expected);
        expect(admits(buckets, alone.take(group, buckets))).toBe(expected);
      }
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test('of 200 requests at once on two connections, the burst passes', async () => {
  const [stores, buckets] = [[await connected(), await connected()], [bucket('a', 29)]];
  const all = await Promise.all(
    Array.from({ length: 200 }, (_, index) => stores[index % 2]!.take('once', buckets)),
  );
  expect(all.filter((levels) => admits(buckets, levels!))).toHaveLength(30);
});

test('installations with other prefixes or databases count apart', async () => {
  const levels = [];
  for (const options of [
    {},
    { prefix: 'other' },
    { url: `${valkey.url}/3` },
    { url: valkey.url.replace('//', '//limits@') },
  ])
    levels.push(Math.round((await (await connected(options)).take('apart', [bucket('a', 5)]))![0]!));
  expect(levels).toEqual([0, 0, 0, 1]);
});

test.each(['store', 'pod'])(
  'a flood of keys in the %s frees no client at its limit, and no other namespace',
  async (place) => {
    const [store, table] = [await connected(), Object.assign(newTable(), { capacity: 200 })];
    const take = async (group: string, id: string) =>
      (place === 'pod' ? table.take(group, [bucket(id, 2)]) : await store.take(group, [bucket(id, 2)]))![0]!;
    for (let index = 0; index < 40; index++) await take('quiet', `client-${index}`);
    for (let index = 0; index < 3; index++) await take('flooded', 'heavy');
    for (let index = 0; index < 1000; index++) await take('flooded', `key-${index}`);
    expect(await take('flooded', 'heavy')).toBeGreaterThan(2);
    for (let index = 0; index < 40; index++) expect(await take('quiet', `client-${index}`)).toBeCloseTo(1, 1);
    expect(place === 'pod' ? table.size : await admin.zcard('haptic:flooded')).toBe(200);
  },
);

test('a bucket leaks at its rate, and an empty one takes no memory', async () => {
  let now = 0;
  const [table, buckets] = [newTable(() => now), [bucket('a', 1, false, 100)]];
  const passed = [0, 0, 0, 99, 100, 100, 1000, 1000, 1000].map((time) => {
    now = time;
    return Number(admits(buckets, table.take('leak', buckets)));
  });
  expect(passed).toEqual([1, 1, 0, 0, 1, 0, 1, 1, 0]);
  now = 1200;
  table.sweep();
  expect(table.size).toBe(0);
  await (await connected()).take('leak', buckets);
  await expect.poll(() => admin.exists('haptic:leak'), { timeout: 30_000 }).toBe(0);
});

test('a wrong password and an unknown authority are named, and a mended Secret needs no restart', async () => {
  const secret = await tempDir();
  await writeFile(join(secret, 'password'), 'a-wrong-guess');
  const [plain, secure] = [open({ url: `redis://127.0.0.1:${valkey.port}`, secret }), open({ secret })];
  await until(() => plain.warnings.length > 0 && secure.warnings.length > 0);
  expect([plain.warnings[0], secure.warnings[0]]).toEqual([
    expect.stringContaining('WRONGPASS'),
    expect.stringContaining('certificate'),
  ]);
  expect(plain.warnings.join()).not.toContain('a-wrong-guess');
  await writeFile(join(secret, 'password'), PASSWORD);
  await until(() => plain.store.isUp);
  expect(secure.store.isUp).toBe(false);
});

test('a full store goes on counting, and large namespaces shrink', async () => {
  const store = await connected({ keysPerNamespace: 100_000 });
  await Promise.all(Array.from({ length: 1100 }, (_, index) => store.take('large', [bucket(`${index}`, 0)])));
  await admin.config('SET', 'maxmemory', '1');
  const levels = [];
  for (let index = 0; index < 10; index++) {
    await store.take('large', [bucket(`new-${index}`, 0)]);
    levels.push(Math.round((await store.take('small', [bucket('a', 3)]))![0]!));
  }
  await admin.config('SET', 'maxmemory', '0');
  expect([levels, await admin.zcard('haptic:large')]).toEqual([[0, 1, 2, 3, 4, 4, 4, 4, 4, 4], 1000]);
});

test('while the store takes no writes, a pod goes on from what the store has told it', async () => {
  const [store, table, buckets] = [await connected(), newTable(), [bucket('a', 2)]];
  const passes = async () =>
    admits(buckets, await count({ group: 'full', buckets }, { table, store, meter }));
  // Another pod.
  await store.take('full', buckets);
  expect(await passes()).toBe(true);
  await admin.config('SET', 'min-replicas-to-write', '1');
  expect([await passes(), await passes(), store.isUp]).toEqual([true, false, false]);
  await admin.config('SET', 'min-replicas-to-write', '0');
  await until(() => store.isUp);
});

test.each([
  ['late answer keeps the connection', false],
  ['missing answer ends the connection', true],
])('only the requests in flight wait for a store that hangs, and a %s', async (_, ends) => {
  const { store, warnings } = open({ timeout: 300 });
  await until(() => store.isUp);
  warnings.length = 0;
  await valkey.kill('SIGSTOP');
  expect(await store.take('hang', [bucket('a', 2)])).toBeUndefined();
  const turn = new Promise((resolve) => setImmediate(resolve, 'waited'));
  expect(await Promise.race([store.take('hang', [bucket('a', 2)]), turn])).toBeUndefined();
  if (ends) await until(() => warnings.length > 0);
  await valkey.kill('SIGCONT');
  await until(() => store.isUp);
  expect(warnings).toEqual(ends ? [expect.stringContaining('no answer within 2000 ms')] : []);
});

test('a store that stays slow is away, and the log says so', async () => {
  let delay = 0;
  const relay = createServer((client) => {
    const server = connect(valkey.port, '127.0.0.1');
    client.pipe(server).on('data', (bytes: Buffer) => setTimeout(() => client.write(bytes), delay));
    for (const one of [client, server]) one.on('error', nothing).on('close', () => server.destroy());
  });
  const { store, warnings } = open({
    url: `redis://127.0.0.1:${await listening(relay)}`,
    timeout: 200,
  });
  await until(() => store.isUp);
  [delay, warnings.length] = [400, 0];
  expect(await store.take('slow', [bucket('a', 2)])).toBeUndefined();
  await until(() => warnings.length > 0 || store.isUp);
  expect([store.isUp, warnings]).toEqual([false, [expect.stringContaining('no answer within 200 ms')]]);
});

test('a refused request leaves no empty buckets in the pod', async () => {
  const [store, table] = [await connected(), newTable()];
  for (const path of 'abc')
    await count({ group: 'refused', buckets: [bucket('all', 0), bucket(path, 5)] }, { table, store, meter });
  expect(table.size).toBe(2);
});
