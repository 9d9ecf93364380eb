import { readFile } from 'node:fs/promises';
import { LIMITS } from '@haptic/agent/protocol';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { BenchPod } from '../../tools/bench/agent/bench-pod.ts';
import { benchWorld, pemOf } from '../../tools/bench/agent/bench-world.ts';
import { onCleanup } from '../haproxy/cleanup.ts';
import { isSoak } from '../support/soak.ts';
import { pemFor } from './certificates.ts';
import { Deployer } from './deployer.ts';
import { applyOf, siteFiles } from './plan.ts';

const COUNT = 3_000;
const MOST_MIB = 80;
/** Makes the certificates as large as public ones with their chain. */
const PADDING = '.'.repeat(3_000);

/** Measures the built program: running from sources needs much more memory. */
test.runIf(isSoak)(`an agent with ${COUNT} routes and certificates rests below ${MOST_MIB} MiB`, async () => {
  const pod = await BenchPod.start('3.4');
  onCleanup(() => pod[Symbol.asyncDispose]());
  const deployer = new Deployer(pod);
  const small = await benchWorld(COUNT);
  const names = Object.keys(small.certificates ?? {});
  const pem = await pemFor('soak.test');
  const certificates = (version: string): Readonly<Record<string, string>> =>
    Object.fromEntries(names.map((name) => [name, pemOf(pem, `${name} ${version} ${PADDING}`)]));
  const world = { ...small, certificates: certificates('one') };
  expect((await deployer.deploy(world)).reply.body).toMatchObject({ outcome: 'reload' });
  const first = await pod.memory();
  for (let turn = 0; turn < 20; turn += 1) {
    const hosts = { ...world.hosts, [`turn${turn}.test`]: names[0]! };
    expect((await deployer.deploy({ ...world, hosts })).reply.body).toMatchObject({ outcome: 'runtime' });
  }
  // All certificates change at once, as after the replacement of an authority.
  const { reply } = await deployer.deploy({ ...world, certificates: certificates('two') });
  expect(reply.body.outcome).toMatch(/runtime|reload/);
  const later = await pod.memory();
  console.info(`agent at rest: ${first.toFixed(1)} MiB after the first apply, ${later.toFixed(1)} later`);
  expect(Math.max(first, later)).toBeLessThanOrEqual(MOST_MIB);
});

test.runIf(isSoak)("the largest message and its files in memory fit the chart's limit", async () => {
  const pod = await BenchPod.start('3.4');
  onCleanup(() => pod[Symbol.asyncDispose]());
  const keys = Array.from({ length: 12_000 }, (_, index) => [
    `files/${index}.pem`,
    `${index}`.padEnd(3_975, '.'),
  ]);
  const site = siteFiles({ port: pod.port, workerSocket: pod.workerSocket, text: 'large' });
  const message = JSON.stringify(applyOf({ ...site, ...(Object.fromEntries(keys) as typeof site) }));
  expect(message.length / LIMITS.body).toBeGreaterThan(0.95);
  expect((await pod.apply(message)).body).toMatchObject({ outcome: 'reload' });
  const values = parse(await readFile(new URL('../../chart/values.yaml', import.meta.url), 'utf8')) as {
    haproxy: { agent: { resources: { limits: { memory: string } } } };
  };
  // A volume in memory has each file in whole pages.
  const filesMib = (keys.length * 8) / 1_024;
  expect(pod.peak() + filesMib).toBeLessThan(Number.parseInt(values.haproxy.agent.resources.limits.memory));
});
