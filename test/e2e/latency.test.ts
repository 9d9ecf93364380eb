import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { origin } from '../haproxy/origin.ts';
import { traffic } from '../haproxy/traffic.ts';
import { forEachVersion } from '../haproxy/versions.ts';
import { up } from './haptic-process.ts';
import { documents, endpoints, ingress, service } from '../support/yaml-objects.ts';
import { isSoak } from '../support/soak.ts';
import { answer, HOST, renameIntoPlace, site } from './site.ts';

const EDITS = isSoak ? 500 : 20;

/** The goal is 300 ms on an idle machine. The limit leaves room for a busy one. */
const MOST_P50_MS = 5_000;

/** Milliseconds until the server answers requests for the path. */
async function timeUntil(port: number, path: string, expected: string): Promise<number> {
  const startedAt = performance.now();
  while (performance.now() - startedAt < 60_000) {
    if ((await answer(port, HOST, path)) === expected) return performance.now() - startedAt;
    await sleep(2);
  }
  throw new Error(`${path} is not answered by ${expected}`);
}

forEachVersion(
  ({ binary }) => {
    test('a change of a file takes effect soon, without failed requests', async () => {
      const { dir, write } = await site();
      const other = await origin('other');
      await write('other.yaml', documents(service('other'), endpoints('other', other.port)));
      const run = await up({ haproxy: binary, resources: [dir] });
      const load = traffic({ port: run.port, host: HOST, clients: 2, pauseMs: 10 });
      const times: number[] = [];
      for (let edit = 0; edit < EDITS; edit += 1) {
        const text = ingress('app', HOST, { '/': 'app', [`/edit-${edit}`]: 'other' });
        // In place and by a rename, as editors do.
        await (edit % 2 === 0 ? write('app.yaml', text) : renameIntoPlace(dir, 'app.yaml', text));
        times.push(await timeUntil(run.port, `/edit-${edit}`, 'other'));
      }
      const { requests, failures } = await load.stop();
      times.sort((a, b) => a - b);
      const at = (share: number): number => Math.round(times[Math.ceil(times.length * share) - 1]!);
      console.log(
        `edit to wire: p50 ${at(0.5)} ms, p99 ${at(0.99)} ms (${EDITS} edits, ${requests} requests meanwhile)`,
      );
      expect(failures).toEqual([]);
      expect(at(0.5)).toBeLessThanOrEqual(MOST_P50_MS);
    });
  },
  ['3.4'],
);
