import { execa } from 'execa';
import { expect, test } from 'vitest';
import { withOwnClusters } from '../../cluster/index.ts';
import { root } from '../../e2e/haptic-process.ts';
import { whyNoOrigins } from '../e2e/origins.ts';

const noOrigins = await whyNoOrigins();

withOwnClusters(() => {
  test.skipIf(noOrigins !== undefined)(
    'the bench measures new sites and replaced pods, which need no reload',
    async () => {
      const args = 'start propagation endpoints --routes 5 --samples 3 --output json'.split(' ');
      const { stdout } = await execa(
        process.execPath,
        ['--conditions=source', 'tools/bench/run.ts', ...args],
        {
          cwd: root,
          env: { VITEST: '' },
          lines: true,
        },
      );
      expect(stdout.map((line) => JSON.parse(line) as unknown)).toMatchObject([
        { scenario: 'start', p50Ms: expect.any(Number), reloadP50Ms: expect.any(Number) },
        { scenario: 'propagation', samples: 3, reloads: 0, failedRequests: 0 },
        { scenario: 'endpoints', samples: 3, reloads: 0, failedRequests: 0, wrongStatuses: 0 },
      ]);
    },
  );
});
