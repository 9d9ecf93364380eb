import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';

export const tracePercentFeature = defineFeature({
  name: 'tracePercent',
  doc: 'The share of requests that start a trace, in place of `settings.tracing.percent`. With 0 the route has no spans.',
  schema: z.number().min(0).max(100),
  guards: false,
  stage: 'prepare',
  // The snippet "frontend-routed-010-traces" reads the value from a map of its own, before both tiers.
  rules: { values: () => ({ on: '' }), isLate: true },
  enforce: enforcedWins,
  explain: (percent) =>
    percent === 0 ? 'requests get no spans' : `${percent} % of the requests start a trace`,
});
