import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { memoryLog } from '@haptic/core/testing';
import { parseCases } from '../../lib/migrate/src/cases/case-table.ts';
import { send } from '../../lib/migrate/src/cases/client.ts';
import { openSite } from '../../lib/migrate/src/cases/site.ts';
import { verdictOf } from '../../lib/migrate/src/report.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { tempDir } from '../haproxy/temp-dir.ts';
import { forEachVersion, versionsOfOwnLogic } from '../haproxy/versions.ts';
import { seed } from '../random.ts';
import { startNginx } from '../requests/nginx.ts';
import { nginx, read } from './fixtures.ts';
import { nginxServer } from './nginx-server.ts';
import { hosts, requests } from './random-ingresses.ts';

const [HOSTS, REQUESTS] = process.env['HAPTIC_SOAK'] === '1' ? [400, 60] : [60, 25];

const isBlocked = (annotations: Record<string, string>): boolean =>
  read(nginx(annotations)).outcomes.some((outcome) => verdictOf(outcome) === 'blocked');

forEachVersion(({ binary }) => {
  test('a request that nginx refuses reaches no pod unless the verdict is "blocked", and others arrive alike', async () => {
    const drawn = fc.sample(hosts, { seed, numRuns: HOSTS });
    const cases = drawn.map((ingresses, index) => ({
      id: `h${index}`,
      controller: 'ingress-nginx',
      objects: ingresses.map((ingress) => ({ host: `h${index}.test`, ...ingress })),
      settings: { trustedProxies: [] },
      requests: [{ r: 'GET /', expect: { status: 200 } }],
    }));
    const { signal } = new AbortController();
    await using site = await openSite(parseCases('drawn', { cases }), {
      haproxy: binary,
      log: memoryLog(),
      signal,
    });
    const passwordFile = join(await tempDir(), 'users');
    await writeFile(passwordFile, 'jane:{PLAIN}secret\n');
    const ports: Record<string, number> = {};
    for (const name of ['app', 'app2', 'auth']) ports[name] = await site.pods.port(name);
    const servers = drawn.map((one, index) => [`h${index}.test`, nginxServer(one, { ports, passwordFile })]);
    const original = { ...site, ports: { http: await startNginx(Object.fromEntries(servers)), https: 0 } };

    const counts = { refused: 0, served: 0, alike: 0 };
    const wrong: string[] = [];
    for (const [index, ingresses] of drawn.entries()) {
      if (ingresses.some(({ annotations }) => isBlocked(annotations))) continue;
      for (const one of fc.sample(requests, { seed: seed + index, numRuns: REQUESTS })) {
        const request = { ...one, host: `h${index}.test`, expect: {} };
        const [[theirs], [ours]] = await Promise.all([
          send(original, request, signal),
          send(site, request, signal),
        ]);
        const [there, here] = [theirs!.arrival, ours!.arrival];
        const note = (answer: string): unknown =>
          wrong.push(
            `${JSON.stringify(one)}: ${answer} there, ${here?.path} at ${here?.to} here: ${JSON.stringify(ingresses)}`,
          );
        if (there !== undefined) {
          counts.served += 1;
          counts.alike += Number(here !== undefined);
          // docs/concepts/requests.md lists the differences for such paths.
          const isPlain =
            !/%|\.\.|\/\//.test(one.r) && !JSON.stringify(ingresses).includes('upstream_balancer');
          if (here !== undefined && isPlain && (here.to !== there.to || here.path !== there.path))
            note(`${there.path} at ${there.to}`);
        } else if (theirs!.status >= 400) {
          counts.refused += 1;
          if (here !== undefined) note(String(theirs!.status));
        }
      }
    }
    expect(wrong.slice(0, 3), `HAPTIC_SEED=${seed}`).toEqual([]);
    // Neither refusing nor blocking everything may pass.
    expect(Math.min(counts.refused, counts.served)).toBeGreaterThan((HOSTS * REQUESTS) / 8);
    expect(counts.alike / counts.served).toBeGreaterThan(0.85);
  }, 600_000);
}, versionsOfOwnLogic);
