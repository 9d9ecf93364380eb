import { DELETION_REVIEW, type KubeObject } from '@haptic/core/contract';
import { expect, test } from 'vitest';
import { haproxyBinary } from '../../tools/haproxy/index.ts';
import { ingress, service, slice } from '../support/objects.ts';
import { promise, PromiseSite } from './promise-site.ts';

const [SITES, PROMISES, ROUNDS] = [3_000, 1_000, 15];

const where = (index: number) => ({ namespace: `team-${index % 300}` });
const site = (index: number) => ingress(`site-${index}`, where(index));
const used = (index: number) => service(`site-${index}`, where(index));
const unused = (index: number) => service(`unused-${index}`, where(index));
const objects = Array.from({ length: SITES }, (_, index) => {
  const name = `site-${index}`;
  const promised = promise(`${where(index).namespace}/${name}`, {
    [`http://${name}.test/`]: { service: name },
  });
  const all = [site(index), used(index), unused(index), slice(name, ['127.0.0.1'], 9, where(index))];
  return index < PROMISES ? [...all, promised] : all;
}).flat();

async function medianMs(work: (index: number) => Promise<unknown>): Promise<number> {
  const times: number[] = [];
  for (let index = 0; index < ROUNDS; index++) {
    const start = performance.now();
    await work(index);
    times.push(performance.now() - start);
  }
  return Math.round(times.sort((a, b) => a - b)[ROUNDS >> 1]!);
}

test('among 3,000 sites, a deletion takes less time than a change', async () => {
  const running = await PromiseSite.start({ haproxy: await haproxyBinary('3.4'), objects });
  await expect.poll(() => running.condition('site-999'), { timeout: 120_000 }).toMatch(/^True/);
  const { controller } = running;
  const findingsOf = async (watch: string, object: KubeObject): Promise<number> => {
    let count = 0;
    const deletion = {
      served: controller.served()!,
      watches: [watch],
      object,
      isForced: false,
      deadlineMs: 240_000,
    };
    await controller.host
      .use(DELETION_REVIEW)
      .review(deletion, { add: () => (count += 1) }, new AbortController().signal);
    return count;
  };
  const change = await medianMs((index) =>
    running.propose(ingress(`new-${index}`, { ...where(index), service: `site-${index}` })),
  );
  for (const [what, watch, objectOf, findings] of [
    ['an Ingress', 'ingresses', site, 1],
    ['its Service', 'services', used, 1],
    ['a Service that no route names', 'services', unused, 0],
  ] as const) {
    const ms = await medianMs(async (index) =>
      expect(await findingsOf(watch, objectOf(index))).toBe(findings),
    );
    console.log(`${what}: ${ms} ms; a new Ingress: ${change} ms`);
    expect.soft(ms).toBeLessThan(change);
  }
}, 600_000);
