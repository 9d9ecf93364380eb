import { setTimeout as sleep } from 'node:timers/promises';
import { percentile, timeUntil } from '../../../test/kube/scale/measure.ts';
import { manyAtOnce } from '../../../test/kube/scale/objects.ts';
import { route, to } from '../../../test/support/gateway-objects.ts';
import { POD_PORT, type Testbed } from './testbed.ts';

export interface Sizes {
  readonly routes: number;
  readonly sets: number;
  readonly samples: number;
}

export type Scenario = (testbed: Testbed, sizes: Sizes) => Promise<Readonly<Record<string, number>>>;

const routeTo = (name: string, service = 'web', more: object = {}) =>
  route(name, [{ ...to(service), ...more }], { hostnames: [`${name}.test`] });

export const fromNow = () => ({ since: performance.now(), deadlineMs: 600_000 });

/** The milliseconds until a host is served, and how many answers were neither 404 nor 200. */
async function untilServed(
  testbed: Testbed,
  name: string,
): Promise<{ readonly ms: number; readonly errors: number }> {
  let errors = 0;
  const ms = await timeUntil(async () => {
    const answer = await testbed.answer(`${name}.test`);
    errors += Number(typeof answer === 'number' && answer !== 404);
    return typeof answer === 'string';
  }, fromNow());
  return { ms, errors };
}

async function newRoutes(testbed: Testbed, count: number, pauseMs: number) {
  const before = await testbed.reloads();
  const samples = [];
  for (let index = 0; index < count; index += 1) {
    await sleep(pauseMs);
    await testbed.create(routeTo(`new-${index}`));
    samples.push(await untilServed(testbed, `new-${index}`));
  }
  const times = samples.map(({ ms }) => ms);
  return {
    p50Ms: percentile(times, 0.5),
    p99Ms: percentile(times, 0.99),
    errors: samples.reduce((sum, { errors }) => sum + errors, 0),
    reloads: (await testbed.reloads()) - before,
  };
}

/** Sends a request every 5 ms while `work` runs, and returns the answers. */
async function underTraffic(
  testbed: Testbed,
  name: string,
  work: () => Promise<void>,
): Promise<readonly (string | number)[]> {
  await untilServed(testbed, name);
  const answers: Promise<string | number>[] = [];
  const timer = setInterval(() => answers.push(testbed.answer(`${name}.test`)), 5);
  await work().finally(() => clearInterval(timer));
  return Promise.all(answers);
}

const tally = (answers: readonly (string | number)[]) => ({
  requests: answers.length,
  errors: answers.filter((answer) => typeof answer === 'number').length,
});

/** How soon `attachedRoutes` is right after the last of many routes was created, and after all were deleted. */
export const attached: Scenario = async (testbed, { routes }) => {
  const untilCount = (count: number): Promise<number> =>
    timeUntil(async () => {
      await sleep(20);
      const { status } = await testbed.get('Gateway', 'main');
      return (
        (status as { listeners?: { attachedRoutes: number }[] }).listeners?.[0]?.attachedRoutes === count
      );
    }, fromNow());
  await manyAtOnce(routes, (index) => testbed.create(routeTo(`route-${index}`)));
  const setupMs = await untilCount(routes);
  await testbed.deleteRoutes();
  return { routes, setupMs, teardownMs: await untilCount(0) };
};

/** Each route is created when the one before is served. */
export const propagation: Scenario = async (testbed, { routes }) => ({
  routes,
  ...(await newRoutes(testbed, routes, 0)),
});

/** Under traffic, a route alternates between two Services, one of them with a filter. */
export const changes: Scenario = async (testbed, { samples }) => {
  const filters = [
    { type: 'ResponseHeaderModifier', responseHeaderModifier: { add: [{ name: 'x-added', value: '1' }] } },
  ];
  await testbed.addService(testbed.namespace, 'other', testbed.pods.addresses.slice(1, 2));
  await testbed.apply(routeTo('changing'));
  const answers = await underTraffic(testbed, 'changing', async () => {
    for (let index = 0; index < samples; index += 1) {
      await testbed.apply(index % 2 === 0 ? routeTo('changing', 'other', { filters }) : routeTo('changing'));
      await sleep(200);
    }
  });
  return { changes: samples, ...tally(answers), pods: new Set(answers).size };
};

/** Many routes with a Service each: what the controller uses at rest, and how soon one more route is served. */
export const scale: Scenario = async (testbed, { routes, samples }) => {
  await manyAtOnce(routes, async (index) => {
    await testbed.addService(testbed.namespace, `app-${index}`);
    await testbed.create(routeTo(`app-${index}`, `app-${index}`));
  });
  await untilServed(testbed, `app-${routes - 1}`);
  return { routes, ...(await testbed.atRest()), ...(await newRoutes(testbed, samples, 150)) };
};

/** One of four pods refuses connections for five seconds, twice, and stays in its EndpointSlice. The route has no retries. */
export const failover: Scenario = async (testbed) => {
  const { addresses, start, stop } = testbed.pods;
  const flapping = addresses.at(-1)!;
  await testbed.addService(testbed.namespace, 'four', addresses);
  await testbed.create(routeTo('failover', 'four', { retry: { attempts: 0 } }));
  const returns: number[] = [];
  const answers = await underTraffic(testbed, 'failover', async () => {
    for (let round = 0; round < 2; round += 1) {
      await stop(flapping, POD_PORT);
      await sleep(5000);
      await start(flapping, POD_PORT);
      returns.push(
        await timeUntil(async () => (await testbed.answer('failover.test')) === flapping, fromNow()),
      );
    }
  });
  return { ...tally(answers), returnMs: Math.max(...returns) };
};
