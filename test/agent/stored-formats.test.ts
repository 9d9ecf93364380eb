import { cp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readStoredPlan } from '../../plugins/deploy-agent/src/transfer/plan-schema.ts';
import { request } from '../haproxy/raw-request.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { applyOf } from './plan.ts';
import { Pod } from './pod.ts';

/**
 * Written by an agent whose records had no format yet, which counts as format 1. The files never change. `links.json` stands for the symbolic
 * links of the folder.
 */
const SAMPLE = join(import.meta.dirname, '../data/agent-folder-1');

/** A pod whose folder is a copy of the sample. */
async function samplePod(binary: string): Promise<Pod> {
  const pod = await Pod.create(binary);
  pod.launcher = ['/usr/bin/env', `SITE_PORT=${pod.port}`, `SITE_WORKER=${pod.workerSocket}`];
  await cp(SAMPLE, pod.baseDir, { recursive: true });
  const links = join(pod.baseDir, 'links.json');
  for (const [name, target] of Object.entries(JSON.parse(await readFile(links, 'utf8')) as object))
    await symlink(String(target), join(pod.baseDir, name));
  await rm(links);
  return pod;
}

/** The bootstrap configuration would answer 503. */
async function expectPlanServed(pod: Pod): Promise<void> {
  expect((await request(pod.port, { path: '/fixed' })).status).toBe(200);
  expect((await request(pod.port, { host: 'b.test' })).status).toBe(503);
  expect((await request(pod.port, { host: 'unknown.test' })).status).toBe(404);
}

forEachVersion(({ binary }) => {
  test('a folder without a format opens with everything in it', async () => {
    const pod = await samplePod(binary);
    await pod.startHaproxy();
    await expectPlanServed(pod);
    const agent = await pod.startAgent();
    const { applied, plan, ...state } = await pod.state('verify=1');
    expect(state).toMatchObject({
      running: applied,
      lkg: applied,
      inStep: true,
      drift: [],
      generation: 2,
      token: { epoch: 1, seq: 2 },
      lastApply: { outcome: 'runtime', planId: applied },
    });
    expect(readStoredPlan(plan!, applied!)?.maps['maps/hosts.map']?.entries).toEqual([
      ['a.test', 'app'],
      ['b.test', 'app'],
    ]);
    expect(agent.output()).not.toContain('cannot read');
  });

  test('files of an unknown format are reported and kept, and the plan is served', async () => {
    const pod = await samplePod(binary);
    for (const name of ['trees-agent.log', 'fence.json', 'worker.json']) {
      const path = join(pod.baseDir, name);
      await writeFile(path, (await readFile(path, 'utf8')).replaceAll(/^\{/gm, '{"format":9,'));
    }
    const haproxy = await pod.startHaproxy();
    await expectPlanServed(pod);
    expect(haproxy.output()).toContain('it has format 9, expected 1');
    await pod.startAgent();
    expect(await pod.state()).toMatchObject({ applied: null, generation: 0, token: null });

    // The next plan may bind an address that HAProxy already holds.
    const next = applyOf(pod.site('next'), { binds: [{ address: `127.0.0.1:${pod.port}` }] });
    expect((await pod.apply(next)).body).toMatchObject({ outcome: 'reload' });
    expect((await request(pod.port)).body.toString()).toBe('next one');
    for (const name of ['trees-agent.log', 'fence.json', 'worker.json'])
      expect(await readFile(join(pod.baseDir, `${name}.unreadable`), 'utf8')).toContain('"format":9');
  });
}, versionsOfOwnLogic);
