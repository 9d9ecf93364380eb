import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { replacement } from '../../shared-schemas.ts';
import { shown } from '../../wording.ts';

export const cookiePathFeature = defineFeature({
  name: 'cookiePath',
  doc: 'Replaces the start of the Path of cookies.',
  schema: replacement,
  guards: false,
  stage: 'response',
  prepare: 'plan_cookie_path',
  needs: ['editsResponse'],
  enforce: enforcedWins,
  explain: ({ from, to }) => `replaces ${from} by ${shown(to)}`,
});
