import { createHash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import LongestFirst from './tools/longest-first.ts';
import TotalsReporter from './tools/totals-reporter.ts';

const resolve = { conditions: ['source'] };
// vitest resolves the imports of `globalSetup` in a separate environment, which does not inherit this setting.
const shared = { resolve, ssr: { resolve }, environments: { __vitest__: { resolve } } };
const setupFiles = 'test/before-each-file.ts';

// Tests start programs hundreds of times. A cache of compiled code halves the processor time of a start. npm uses this folder, too,
// instead of the one for temporary files.
process.env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, 'node_modules/.cache/compiled');

// API servers, kubectl and Helm collect garbage less often, which trades memory for processor time.
process.env['GOGC'] ??= '300';

// One more than there are cores, since most tests wait now and then.
const maxWorkers = availableParallelism() + 1;
/** A worker runs one file after another: loading the modules again for each would take longer than many tests. */
const workers = { maxWorkers, isolate: false };
/** Projects with one order and one number of workers share a queue. */
const mixed = { ...workers, sequence: { groupOrder: 1 } };

// vitest caches modules with resolved imports, and does not notice when a package.json exports another file.
const manifests = createHash('sha256');
for (const path of globSync('{core,agent,cli,lib/*,plugins/*}/package.json', {
  cwd: import.meta.dirname,
}).sort())
  manifests.update(readFileSync(join(import.meta.dirname, path)));
const fsModuleCachePath = join(
  import.meta.dirname,
  'node_modules/.cache/modules',
  manifests.digest('hex').slice(0, 16),
);

/** Tests in `test/` that need no other program. They belong to the inner loop, `npm run test:unit`. */
const withoutPrograms = ['test/{architecture,known-faults,repository}.test.ts', 'test/golden/*.test.ts'];
/** Tests of tools that start vitest or Go. */
const slowTools = 'tools/{run-tests,kube/go-build}.test.ts';

export default defineConfig({
  test: {
    coverage: {
      include: ['{core,agent,cli,lib/*,plugins/*}/src/**/*.ts'],
      exclude: ['**/testing/**'],
      reporter: ['text-summary', 'html'],
    },
    fsModuleCachePath,
    reporters: ['default', new TotalsReporter()],
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        ...shared,
        test: {
          setupFiles,
          name: 'unit',
          ...workers,
          include: [
            '{core,agent,cli,lib/*,plugins/*}/src/**/*.test.ts',
            'tools/**/*.test.ts',
            ...withoutPrograms,
          ],
          exclude: ['**/*.soak.test.ts', '**/node_modules/**', slowTools],
          testTimeout: 120_000,
        },
      },
      {
        ...shared,
        test: {
          setupFiles,
          name: 'integration',
          ...mixed,
          include: ['test/**/*.test.ts', slowTools],
          exclude: ['test/{kube,install,chart/cluster}/**', '**/*.soak.test.ts', ...withoutPrograms],
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        ...shared,
        test: {
          setupFiles,
          name: 'kube',
          include: ['test/{kube,chart/cluster}/**/*.test.ts'],
          exclude: ['**/*.soak.test.ts'],
          globalSetup: 'test/cluster/global-setup.ts',
          ...mixed,
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        ...shared,
        test: {
          setupFiles,
          name: 'install',
          include: ['test/install/**/*.test.ts'],
          exclude: ['**/*.soak.test.ts'],
          globalSetup: 'test/cluster/nodes/global-setup.ts',
          // All files use one node, and traffic of one would disturb another.
          maxWorkers: 1,
          sequence: { groupOrder: 2 },
          testTimeout: 600_000,
          hookTimeout: 600_000,
        },
      },
    ],
  },
});
