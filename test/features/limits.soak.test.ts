import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { forEachVersion } from '../haproxy/versions.ts';
import { backend } from '../support/gateway-objects.ts';
import { ingress } from '../support/objects.ts';
import type { CountedSite } from '../traffic/counted-site.ts';
import { own } from './issuer.ts';
import { limitedPod, untilStore } from './limited-pod.ts';
import { ask, echoPort } from './site.ts';
import { startValkey, type Valkey } from './valkey.ts';

const [LIMIT, BURST, SECONDS] = [100, 25, 8];
const annotations = own({ 'rate-limit': `${LIMIT}/s burst ${BURST} by header:X-Run shared` });
const objects = [...backend('app', await echoPort('app')), ingress('app', { annotations })];

let runs = 0;

/** What a perfect limit admits of requests at these milliseconds. A client that waits for a processor sends in bunches, and gets less. */
function perfectCount(times: readonly number[]): number {
  const interval = 1000 / LIMIT;
  let [emptyAt, admitted] = [0, 0];
  for (const time of times)
    if (emptyAt - time <= BURST * interval)
      [emptyAt, admitted] = [Math.max(emptyAt, time) + interval, admitted + 1];
  return admitted;
}

/** Sends requests on a schedule, however long their answers take. */
async function offer(pods: readonly CountedSite[], perSecond: number, halfway?: () => Promise<void>) {
  const headers = { 'x-run': `${runs++}` };
  const [start, total, answers] = [performance.now(), perSecond * SECONDS, [] as Promise<number>[]];
  const times: number[] = [];
  let slowest = 0;
  for (let index = 0; index < total; index++) {
    const early = start + (1000 * index) / perSecond - performance.now();
    if (early > 0) await sleep(early);
    if (index === total / 2) await halfway?.();
    const sent = performance.now();
    times.push(sent);
    const answer = ask(pods[index % pods.length]!.port, 'app', { headers });
    answers.push(
      answer
        .then(
          ({ status }) => status,
          () => 0,
        )
        .finally(() => (slowest = Math.max(slowest, performance.now() - sent))),
    );
  }
  const statuses = await Promise.all(answers);
  const admitted = statuses.filter((status) => status === 200).length;
  return {
    perfect: perfectCount(times),
    admitted,
    total,
    slowest,
    failed: statuses.filter((status) => status !== 200 && status !== 429),
  };
}

forEachVersion(({ binary, minor }) => {
  let valkey: Valkey;
  const pods: CountedSite[] = [];
  beforeAll(async () => {
    valkey = await startValkey();
    while (pods.length < 5) pods.push(await limitedPod(binary, objects, valkey));
    // The first requests compile code and open connections.
    for (let round = 0; round < 20; round++) await Promise.all(pods.map(({ port }) => ask(port, 'app')));
  }, 300_000);

  test.each([1, 2, 5])('100 a second hold on %i pods, within 5 percent', async (count) => {
    const { admitted, perfect, slowest, failed } = await offer(pods.slice(0, count), 2 * LIMIT);
    console.log(
      `HAProxy ${minor}, ${count} pods: ${admitted} admitted, ${perfect} by a perfect limit, the slowest in ${slowest.toFixed(0)} ms`,
    );
    expect(failed).toEqual([]);
    expect(Math.abs(admitted - perfect)).toBeLessThan(0.05 * perfect);
  });

  test('a store that stops for 200 ms costs no more than the requests of that time', async () => {
    let paused: Promise<number> | undefined;
    const pause = async () => {
      const start = performance.now();
      await valkey.kill('SIGSTOP');
      paused = sleep(200).then(async () => (await valkey.kill('SIGCONT'), performance.now() - start));
    };
    const { admitted, perfect, failed } = await offer(pods, 2 * LIMIT, pause);
    console.log(`HAProxy ${minor}, a pause: ${admitted} admitted, ${perfect} by a perfect limit`);
    expect(failed).toEqual([]);
    expect(admitted - perfect).toBeLessThan((2 * LIMIT * (await paused!)) / 1000 + 10);
  });

  test.each(['SIGSTOP', 'SIGKILL'] as const)('%s to Valkey fails no request', async (signal) => {
    // So few fit into the burst even if the client waits for a processor.
    const { admitted, total, slowest } = await offer(pods, LIMIT / 5, () => valkey.kill(signal));
    console.log(
      `HAProxy ${minor}, ${signal}: ${admitted} of ${total}, the slowest in ${slowest.toFixed(0)} ms`,
    );
    expect(admitted).toBe(total);
    expect(slowest).toBeLessThan(2000);
    for (const pod of pods) await untilStore(pod, 0);
    await (signal === 'SIGSTOP' ? valkey.kill('SIGCONT') : valkey.start());
    for (const pod of pods) await untilStore(pod, 1);
  });
});
