import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { origin, type Origin } from '../haproxy/origin.ts';
import { until } from '../haproxy/until.ts';
import { forNewestAnd, type Haproxy } from '../haproxy/versions.ts';
import { seed } from '../random.ts';
import { isSoak } from '../support/soak.ts';
import { authorityOf, pemFor } from './certificates.ts';
import { Deployer, sparesFor } from './deployer.ts';
import { worldSequence } from './plan-sequence.ts';
import { Pod } from './pod.ts';
import { coldDump, workerDump } from './worker-dump.ts';
import type { World, WorldServer } from './world.ts';

/** Number of sequences on each version. */
const sequences = isSoak ? 1_000 : 8;
/** Number of plans in a sequence. */
const perSequence = 3;
/** Number of concurrent pods. */
const lanes = isSoak ? 4 : 1;

type Texts = Readonly<Record<string, string>>;

/** PEM contents by name. */
function mapped(names: Texts, texts: Texts): Texts {
  return Object.fromEntries(Object.entries(names).map(([key, name]) => [key, texts[name] ?? '']));
}

async function textsFor(names: readonly string[], text: (name: string) => Promise<string>): Promise<Texts> {
  return Object.fromEntries(await Promise.all(names.map(async (name) => [name, await text(name)] as const)));
}

/** Replaces the ports 1 and 2 by those of the origins. */
function reachable(backends: World['backends'], origins: readonly Origin[]): World['backends'] {
  const at = ({ port, ...facts }: WorldServer): WorldServer => ({ ...facts, port: origins[port - 1]!.port });
  return Object.fromEntries(
    Object.entries(backends).map(([name, { body, servers }]) => [
      name,
      { body, servers: Object.fromEntries(Object.entries(servers).map(([key, facts]) => [key, at(facts)])) },
    ]),
  );
}

type Outcomes = Record<string, number>;

async function followSequences({ binary, minor }: Haproxy, lane: number, outcomes: Outcomes): Promise<void> {
  const pod = await Pod.create(binary);
  await pod.startHaproxy();
  await pod.startAgent({ 'longest-response': '0' });
  const deployer = new Deployer(pod, { spareBackends: sparesFor(minor) });
  const pems = await textsFor(['p', 'q', 'r'], pemFor);
  const [one, two] = await Promise.all([authorityOf('s'), authorityOf('t')]);
  const roots = { s: one.pem, t: two.pem };
  const clients = [one.client, two.client];
  const looking = { clients, withAnswers: true };
  const origins = await Promise.all(['x', 'y'].map((name) => origin(name)));

  async function deploy(world: World): Promise<void> {
    const { certificates = {}, authorities = {}, backends } = world;
    const { plan, reply } = await deployer.deploy({
      ...world,
      backends: reachable(backends, origins),
      certificates: mapped(certificates, pems),
      authorities: mapped(authorities, roots),
    });
    const words = `${plan.mode} ${plan.reasons.join()}: ${JSON.stringify(reply.body)}`;
    expect(reply.status, words).toBe(200);
    const key = reply.body.fellBack ? 'fell back' : reply.body.outcome;
    expect(['noop', 'runtime', 'file_only', 'reload'], words).toContain(key);
    outcomes[key] = (outcomes[key] ?? 0) + 1;
    if (key === 'noop') return;
    // Pending deletes do not count as drift.
    expect((await pod.state('plan=0&verify=1')).drift ?? [], words).toEqual([]);
    await until(async () => (await pod.state('plan=0')).pendingDeletes.length === 0, {
      what: words,
      deadlineMs: 30_000,
    });
    expect(await pod.state('plan=0&verify=1'), words).toMatchObject({ inStep: true, drift: [] });
    expect(await workerDump(pod, looking), words).toEqual(await coldDump(pod, binary, looking));
  }

  const sequence = worldSequence(Object.keys(pems), Object.keys(roots), perSequence);
  await fc.assert(
    fc.asyncProperty(sequence, async (worldsOfOne) => {
      for (const world of worldsOfOne) await deploy(world);
    }),
    { numRuns: Math.ceil(sequences / lanes), endOnFailure: true, seed: seed + lane },
  );
}

forNewestAnd('3.0', (haproxy) => {
  test(
    `after each plan of ${sequences} sequences the worker is what a cold start would give (seed ${seed})`,
    { timeout: 60_000 + sequences * perSequence * 10_000 },
    async () => {
      const outcomes: Outcomes = {};
      await Promise.all(
        Array.from({ length: lanes }, (_, lane) => followSequences(haproxy, lane * 1_000, outcomes)),
      );
      // Most plans must be deployed without a reload.
      expect(outcomes['runtime'], JSON.stringify(outcomes)).toBeGreaterThan((sequences * perSequence) / 10);
    },
  );
});
