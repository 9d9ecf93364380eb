import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { token } from '../../value-schemas.ts';

export const wafApplicationFeature = defineFeature({
  name: 'wafApplication',
  doc: 'The rule set of the firewall.',
  schema: token,
  guards: false,
  stage: 'firewall',
  prepare: 'choose_waf_application',
  enforce: enforcedWins,
  explain: (name) => `the firewall uses the rules of ${name}`,
});
