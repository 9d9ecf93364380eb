import { setTimeout as sleep } from 'node:timers/promises';
import { collectionPath } from '@haptic/kube';
import { timeUntil } from '../../../test/kube/scale/measure.ts';
import { resources } from '../../../test/kube/scale/objects.ts';
import { annotatedSite } from './corpus.ts';
import type { Sites } from './sites.ts';
import type { SteadyRequests } from './steady-requests.ts';

export interface Sample {
  readonly ms: number;
  /** The API server's own time. */
  readonly floorMs: number;
  /** Answers that were neither the one before the change nor the one after it. */
  readonly wrongStatuses: number;
}

/** Each change is measured by itself. */
const PAUSE_MS = 100;
/** Annotated sites are added and removed in groups of this size. */
const GROUP = 20;

/** From the first write of a new site to its first 200. */
export async function newSite(sites: Sites): Promise<Sample> {
  await sleep(PAUSE_MS);
  const since = performance.now();
  const site = await sites.add();
  const floorMs = performance.now() - since;
  return {
    floorMs,
    ...(await served(sites, site, { since, before: [404], after: sites.origins.addresses[0]! })),
  };
}

/** From the write of an EndpointSlice to the first answer of its new endpoint. */
export async function replacedPod(sites: Sites): Promise<Sample> {
  await sleep(PAUSE_MS);
  const before = await sites.answer(0);
  const after = await sites.pod.startNext();
  const since = performance.now();
  await sites.pod.write();
  const floorMs = performance.now() - since;
  return { floorMs, ...(await served(sites, 0, { since, before: [before], after })) };
}

/** The same, but the former pod ends when the write is answered. Only the steady requests are sent, so that their failures count. */
export async function killedPod({ pod }: Sites, _sample: number, requests: SteadyRequests): Promise<Sample> {
  await sleep(PAUSE_MS);
  const answered = requests.untilAnswerOf(await pod.startNext());
  const since = performance.now();
  await pod.write();
  const floorMs = performance.now() - since;
  await Promise.all([pod.stopFormer(), answered]);
  return { floorMs, ms: performance.now() - since, wrongStatuses: 0 };
}

/** From the write of an annotated site to its expected answer, or from the removal of its Ingress to the first 404. */
export async function annotatedChange(sites: Sites, sample: number): Promise<Sample> {
  const adds = Math.floor(sample / GROUP) % 2 === 0;
  const site = adds ? sites.count : sites.count - GROUP + (sample % GROUP);
  const { annotations, status = sites.origins.addresses[0]! } = annotatedSite(site);
  const since = performance.now();
  await (adds ? sites.add(annotations) : sites.remove(site));
  const floorMs = performance.now() - since;
  const [before, after] = adds ? [404, status] : [status, 404];
  return { floorMs, ...(await served(sites, site, { since, before: [before], after })) };
}

/** Replaces the endpoint of the first site ten times a second. */
export function moveEndpoints({ pod }: Sites): AsyncDisposable {
  let moving = Promise.resolve();
  const move = (): Promise<void> => pod.startNext().then(() => pod.write());
  const timer = setInterval(() => void (moving = moving.then(move)), 100);
  return {
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      await moving;
    },
  };
}

/** From the start of the controller to the first 200 of the last site. The floor is one list of all objects. */
export async function coldStart(sites: Sites, start: () => Promise<unknown>): Promise<Sample> {
  const { services, slices, ingresses } = resources;
  const { cluster, namespace } = sites.installation;
  const listed = performance.now();
  await Promise.all(
    [services, slices, ingresses].map((kind) =>
      cluster.api.json({ method: 'GET', path: collectionPath(kind, namespace) }),
    ),
  );
  const since = performance.now();
  await start();
  const change = { since, before: [0, 404], after: sites.origins.addresses[0]! };
  return { floorMs: since - listed, ...(await served(sites, sites.count - 1, change)) };
}

interface Change {
  readonly since: number;
  readonly before: readonly (string | number)[];
  readonly after: string | number;
}

async function served(
  sites: Sites,
  site: number,
  { since, before, after }: Change,
): Promise<Omit<Sample, 'floorMs'>> {
  let wrongStatuses = 0;
  const isServed = async (): Promise<boolean> => {
    const answer = await sites.answer(site);
    if (answer !== after && !before.includes(answer) && wrongStatuses++ === 0)
      console.error(`  site ${site} answered ${answer} between ${before.join(' or ')} and ${after}`);
    return answer === after;
  };
  const ms = await timeUntil(isServed, { since, deadlineMs: 20_000 + 20 * sites.count });
  return { ms, wrongStatuses };
}
