import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { replacement } from '../../shared-schemas.ts';
import { shown } from '../../wording.ts';

export const cookieDomainFeature = defineFeature({
  name: 'cookieDomain',
  doc: 'Replaces the Domain of cookies.',
  schema: replacement,
  guards: false,
  stage: 'response',
  prepare: 'plan_cookie_domain',
  needs: ['editsResponse'],
  enforce: enforcedWins,
  explain: ({ from, to }) => `replaces ${from} by ${shown(to)}`,
});
