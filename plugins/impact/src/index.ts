import { definePlugin, z } from '@haptic/core/contract';
import { setupDeletions } from './deletions.ts';
import { setupPromises } from './promises/index.ts';
import { PROMISES_KEY, promisesConfig } from './promises/kind.ts';
import { setupHistory, setupTraffic } from './setup.ts';

/** Says what a change will break, before it is applied, and what an earlier one did. */
export default definePlugin({
  name: 'impact',
  apiVersion: 1,
  options: z.strictObject({
    /** Admission denies a change that would harm a larger share of a host's sampled requests. 100: it only warns. */
    denyAbovePercent: z.number().min(0).max(100).default(100),
    /** Admission also reviews deletions. */
    deletions: z.boolean().default(true),
  }),
  config: { key: PROMISES_KEY, schema: promisesConfig },
  setup(context, options) {
    const reviews = [setupPromises(context), setupTraffic(context, options.denyAbovePercent)];
    if (options.deletions) setupDeletions(context, reviews);
    setupHistory(context);
  },
});
