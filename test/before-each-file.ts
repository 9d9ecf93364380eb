import * as fc from 'fast-check';
import { afterAll } from 'vitest';
import { cleanUp } from './haproxy/cleanup.ts';
import { releasePorts } from './haproxy/free-port.ts';
import { seed } from './random.ts';

// One process runs many test files and loads their helpers once. Only this module runs again for each file.
releasePorts();
afterAll(cleanUp);

// Properties draw the same examples in every run with the same seed.
fc.configureGlobal({
  seed,
  // In thousands of runs, `npm run soak` finds what a hundred miss; a property may set its own number.
  ...(process.env['HAPTIC_RUNS'] === undefined ? {} : { numRuns: Number(process.env['HAPTIC_RUNS']) }),
});
