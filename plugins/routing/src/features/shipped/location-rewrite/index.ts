import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { replacement } from '../../shared-schemas.ts';
import { shown } from '../../wording.ts';

export const locationRewriteFeature = defineFeature({
  name: 'locationRewrite',
  doc: 'Replaces the start of Location.',
  schema: replacement,
  guards: false,
  stage: 'response',
  prepare: 'plan_location',
  needs: ['editsResponse'],
  enforce: enforcedWins,
  explain: ({ from, to }) => `replaces ${from} by ${shown(to)}`,
});
