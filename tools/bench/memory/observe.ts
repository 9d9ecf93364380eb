import { setTimeout as sleep } from 'node:timers/promises';
import { objectPath } from '@haptic/kube';
import type { Running } from '../../../test/e2e/haptic-process.ts';
import { until } from '../../../test/haproxy/until.ts';
import { slice } from '../../../test/support/objects.ts';
import { startOrigins, type Origins } from '../../../test/kube/e2e/origins.ts';
import { cpuSeconds, MIB, residentMemory } from '../../../test/kube/scale/measure.ts';
import { resources, siteName } from '../../../test/kube/scale/objects.ts';
import { Sites } from '../cluster/sites.ts';
import { haptic } from '../cluster/subjects.ts';

export interface ObserveOptions {
  readonly routes: number;
  readonly minutes: number;
  /** Changes a second. */
  readonly rate: number;
  readonly certificates: boolean;
  readonly healthChecks: boolean;
}

/** docs/project/performance.md explains the fields. */
export type Row = Readonly<Record<string, number>>;

const ROWS = 6;

/** Yields the figures of the start, then those of equal periods of changes. The caller runs `cleanUp`. */
export async function* observe(options: ObserveOptions): AsyncGenerator<Row> {
  const { routes, minutes, rate, certificates, healthChecks } = options;
  const subject = haptic('3.4', {
    nodeArgs: [`--import=${import.meta.resolve('./probe.mjs')}`],
    settings: healthChecks ? {} : { serverKeywords: '' },
    plugins: [{ use: '@haptic/publish', options: { addresses: [{ hostname: 'ingress.test' }] } }],
  });
  const sites = await Sites.open(routes, subject.classController, { certificates });
  const pods = await startOrigins(2);
  const start = await subject.prepare(sites.installation);
  const { controller } = await start();
  const since = performance.now();
  const verdict = () =>
    /accepted a configuration|a configuration was rejected/.exec(controller.stdout())?.[0];
  await until(() => verdict() !== undefined, {
    what: 'the configuration is judged',
    deadlineMs: 20_000 + 20 * routes,
  });
  if (verdict() !== 'accepted a configuration')
    throw new Error(`the controller does not serve:\n${controller.stdout()}`);
  let changes = 0;
  for (let row = 0; row <= ROWS; row++) {
    const end = performance.now() + (row === 0 ? 0 : (minutes * 60_000) / ROWS);
    while (performance.now() < end)
      await Promise.all([change(sites, pods, routes, changes++), sleep(1000 / rate)]);
    await until(async () => typeof (await sites.answer(sites.count - 1)) === 'string', {
      what: 'the newest site is served',
      deadlineMs: 20_000 + 20 * routes,
    });
    const seconds = Math.round((performance.now() - since) / 1000);
    yield { routes, seconds, changes, ...(await figures(controller)) };
  }
}

/** Nine of ten changes replace a pod, site after site. The tenth adds a site and deletes the one that was added before. */
async function change(sites: Sites, pods: Origins, routes: number, index: number): Promise<void> {
  if (index % 10 !== 0) {
    const round = Math.floor(index / routes);
    return await move(sites, index % routes, pods.addresses[round % 2]!, pods.port);
  }
  const added = await sites.add();
  if (added > routes) await sites.removeAll(added - 1);
}

async function move({ installation }: Sites, site: number, address: string, port: number): Promise<void> {
  await installation.cluster.api.json({
    method: 'PATCH',
    path: objectPath(resources.slices, installation.namespace, `${siteName(site)}-1`),
    contentType: 'application/merge-patch+json',
    body: slice(siteName(site), [address], port),
  });
}

async function figures(controller: Running): Promise<Row> {
  const known = controller.stderr().length;
  const answer = (): string | undefined => /^probe (.*)\n/m.exec(controller.stderr().slice(known))?.[1];
  process.kill(controller.pid, 'SIGUSR2');
  await until(() => answer() !== undefined, { what: 'the probe answers' });
  const probe = JSON.parse(answer()!) as Record<'stepMs' | 'delayMs' | 'liveBytes', number>;
  const { now, peak } = await residentMemory(controller.pid);
  return {
    rssMiB: Math.round(now / MIB),
    peakMiB: Math.round(peak / MIB),
    liveHeapMiB: Math.round(probe.liveBytes / MIB),
    longestStepMs: Math.round(probe.stepMs),
    longestDelayMs: Math.round(probe.delayMs),
    cpuSeconds: (await cpuSeconds(controller.pid)).own,
  };
}
