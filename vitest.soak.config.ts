import { randomInt } from 'node:crypto';
import { defineConfig } from 'vitest/config';
import TotalsReporter from './tools/totals-reporter.ts';

const resolve = { conditions: ['source'] };
// vitest resolves the imports of `globalSetup` in a separate environment, which does not inherit this setting.
const shared = { resolve, ssr: { resolve }, environments: { __vitest__: { resolve } } };
// Each long run has a new seed, so that it tries new examples.
// vitest evaluates this file once for each project.
if (process.env['HAPTIC_SEED'] === undefined) {
  process.env['HAPTIC_SEED'] = String(randomInt(2 ** 31));
  console.log(`HAPTIC_SEED=${process.env['HAPTIC_SEED']} repeats the random choices of this run`);
}
const seed = process.env['HAPTIC_SEED'];

const long = {
  setupFiles: 'test/before-each-file.ts',
  env: { HAPTIC_SOAK: '1', HAPTIC_SEED: seed },
  testTimeout: 3_600_000,
  hookTimeout: 120_000,
  fileParallelism: false,
};

/** Long runs: all tests with HAPTIC_SOAK=1, which raises their numbers, and the tests that `npm test` leaves out. */
export default defineConfig({
  test: {
    reporters: ['default', new TotalsReporter()],
    projects: [
      {
        ...shared,
        test: {
          ...long,
          name: 'soak-unit',
          include: ['{core,agent,cli,lib/*,plugins/*}/src/**/*.test.ts'],
          env: { ...long.env, HAPTIC_RUNS: '3000' },
        },
      },
      {
        ...shared,
        test: {
          ...long,
          name: 'soak',
          include: ['test/**/*.test.ts'],
          exclude: ['**/node_modules/**', 'test/{kube,install,chart/cluster}/**'],
        },
      },
      {
        ...shared,
        test: {
          ...long,
          name: 'soak-kube',
          include: ['test/{kube,chart/cluster}/**/*.test.ts'],
          globalSetup: 'test/cluster/global-setup.ts',
        },
      },
      {
        ...shared,
        test: {
          ...long,
          name: 'soak-install',
          include: ['test/install/**/*.test.ts'],
          globalSetup: 'test/cluster/nodes/global-setup.ts',
        },
      },
    ],
  },
});
