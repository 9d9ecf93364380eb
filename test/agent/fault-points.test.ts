import { expect, test } from 'vitest';
import { STEPS } from '../../agent/src/steps.ts';
import { traffic } from '../haproxy/traffic.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { isSoak } from '../support/soak.ts';
import { pointsOf, stepOf, textsForFaults, type Point } from './fault-points.ts';
import { scenarios, worldOf } from './fault-scenarios.ts';
import { FaultyPod } from './faulty-pod.ts';
import { Pod } from './pod.ts';

/** Chooses one point for each step; `turn` varies the scenario. The soak test uses all points. */
function chosen(points: readonly Point[], turn: number): readonly Point[] {
  if (isSoak) return points;
  return STEPS.flatMap((step) => {
    const candidates = points.filter((point) => stepOf(point) === step);
    return candidates[(turn * 7) % candidates.length] ?? [];
  });
}

/** False when the agent did not reach the point. */
async function killAt(faulty: FaultyPod, { scenario, at }: Point): Promise<boolean> {
  const words = `${scenario.name}, killed at ${at}`;
  const attempt = await faulty.prepare(scenario);
  const load = traffic({ port: faulty.pod.port, path: '/fixed', clients: 1, pauseMs: 5 });
  await faulty.pod.order('kill-agent', at);
  const agent = await faulty.agent(scenario.options);
  const reply = await faulty.send(attempt);
  // Points after the answer belong to a scheduled reload.
  const isKilled = await Promise.race([
    agent.ended.then(() => true),
    faulty.expectSettled(attempt, words, { look: false }).then(
      () => false,
      () => true,
    ),
  ]);
  await faulty.pod.orderNothing();
  if (!isKilled) {
    await faulty.expectTold(attempt, reply, words);
    return false;
  }
  expect(await agent.ended, words).toBe('SIGKILL');
  await faulty.expectWhole(attempt, words);
  await faulty.agent(scenario.options);
  expect((await faulty.pod.trees()).filter((name) => name.endsWith('.new'))).toEqual([]);
  await faulty.expectWhole(attempt, words);
  await faulty.expectSettled(attempt, words);
  await faulty.expectRepeatable(attempt, scenario, words);
  faulty.expectServed(await load.stop(), words);
  return true;
}

forEachVersion(({ binary, minor }) => {
  test(
    'an agent that is killed at any step of an apply loses nothing',
    { timeout: isSoak ? 3_600_000 : 600_000 },
    async () => {
      const texts = await textsForFaults();
      const faulty = await FaultyPod.start(await Pod.create(binary), binary, worldOf(1, texts));
      const points = await pointsOf(faulty, scenarios(texts));
      // If a step is missing, add a scenario that reaches it.
      expect(new Set(points.map(stepOf))).toEqual(new Set<string>(STEPS));
      const tried = chosen(points, Number(minor.split('.')[1]));
      const missed: string[] = [];
      for (const point of tried) {
        let isKilled = false;
        for (let tries = 3; tries > 0 && !isKilled; tries -= 1)
          isKilled = await faulty.explain(() => killAt(faulty, point));
        if (!isKilled) missed.push(`${point.scenario.name} comes to ${point.at}`);
      }
      // How often a step occurs depends on the former files and on the time of a scheduled reload.
      expect(missed.filter((words) => words.endsWith(':1'))).toEqual([]);
      expect(missed.length, missed.join(', ')).toBeLessThanOrEqual(tried.length / 10);
    },
  );
}, versionsOfOwnLogic);
