import { until } from '../../../test/haproxy/until.ts';
import { closedLoop, MIB, percentile, residentMemory } from '../../../test/kube/scale/measure.ts';
import {
  annotatedChange,
  coldStart,
  killedPod,
  moveEndpoints,
  newSite,
  replacedPod,
  type Sample,
} from './scenarios.ts';
import { Sites } from './sites.ts';
import { SteadyRequests } from './steady-requests.ts';
import type { Started, Subject } from './subjects.ts';

export const SCENARIOS = ['start', 'propagation', 'churn', 'endpoints', 'killed', 'corpus'] as const;
export type Scenario = (typeof SCENARIOS)[number];

/** docs/project/performance.md explains the fields. Null: the figure does not apply. */
export interface Result {
  readonly scenario: Scenario;
  readonly controller: string;
  readonly routes: number;
  readonly samples: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly wrongStatuses: number;
  readonly reloads: number | null;
  readonly failedRequests: number | null;
  readonly floorP50Ms: number;
  readonly floorP99Ms: number;
  readonly reloadP50Ms: number | null;
  readonly rssMiB: number;
}

export interface MeasureOptions {
  readonly scenarios: readonly Scenario[];
  readonly routes: number;
  readonly samples: number;
  readonly certificates: boolean;
}

type Change = (sites: Sites, sample: number, requests: SteadyRequests) => Promise<Sample>;

const CHANGES = {
  propagation: newSite,
  churn: newSite,
  endpoints: replacedPod,
  killed: killedPod,
  corpus: annotatedChange,
};

/** Measures one controller in a new cluster. The caller runs `cleanUp`. */
export async function measure(subject: Subject, options: MeasureOptions): Promise<readonly Result[]> {
  const { scenarios, routes, certificates } = options;
  const name = certificates ? `${subject.name}, TLS` : subject.name;
  const sites = await Sites.open(routes, subject.classController, { certificates });
  const start = await subject.prepare(sites.installation);
  let started!: Started;
  const first = await coldStart(sites, async () => (started = await start())).catch((cause: unknown) => {
    throw new Error(
      `${subject.name} does not serve:\n${started?.controller.stdout()}${started?.controller.stderr()}`,
      { cause },
    );
  });
  const { controller, haproxy } = started;
  // HAProxy serves a moment before the controller counts the reload.
  await until(async () => (await haproxy?.reloads()) !== 0, { what: 'the first reload is counted' });
  const results: Omit<Result, 'reloadP50Ms'>[] = [];
  for (const scenario of scenarios) {
    await using _churn = scenario === 'churn' ? moveEndpoints(sites) : undefined;
    const before = scenario === 'start' ? 0 : ((await haproxy?.reloads()) ?? 0);
    const figures =
      scenario === 'start'
        ? { ...summary([first]), failedRequests: null }
        : await underTraffic(sites, CHANGES[scenario], options.samples);
    const reloads = haproxy === undefined ? null : (await haproxy.reloads()) - before;
    const rssMiB = Math.round((await residentMemory(controller.pid)).now / MIB);
    results.push({ scenario, controller: name, routes, ...figures, reloads, rssMiB });
    console.error(`  ${scenario}: ${figures.p50Ms} ms`);
  }
  process.kill(controller.pid, 'SIGTERM');
  await controller.ended;
  const bare = haproxy && (await closedLoop({ loops: 1, count: 3 }, () => haproxy.reload()));
  const reloadP50Ms = bare === undefined ? null : rounded(bare.latencies, 0.5);
  return results.map((result) => ({ ...result, reloadP50Ms }));
}

type Summary = Pick<Result, 'samples' | 'p50Ms' | 'p99Ms' | 'floorP50Ms' | 'floorP99Ms' | 'wrongStatuses'>;

async function underTraffic(
  sites: Sites,
  change: Change,
  count: number,
): Promise<Summary & Pick<Result, 'failedRequests'>> {
  const samples: Sample[] = [];
  using requests = new SteadyRequests(sites);
  while (samples.length < count) samples.push(await change(sites, samples.length, requests));
  return { ...summary(samples), failedRequests: await requests.failed() };
}

function summary(samples: readonly Sample[]): Summary {
  const times = samples.map(({ ms }) => ms);
  const floors = samples.map(({ floorMs }) => floorMs);
  return {
    samples: samples.length,
    p50Ms: rounded(times, 0.5),
    p99Ms: rounded(times, 0.99),
    floorP50Ms: rounded(floors, 0.5),
    floorP99Ms: rounded(floors, 0.99),
    wrongStatuses: samples.reduce((sum, { wrongStatuses }) => sum + wrongStatuses, 0),
  };
}

function rounded(times: readonly number[], share: number): number {
  return Math.round(percentile(times, share) * 10) / 10;
}
