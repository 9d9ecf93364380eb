import { defineFeature } from '../../definition.ts';
import { headerEdits } from '../../shared-schemas.ts';
import { shownEdits } from '../../wording.ts';
import { rules } from './rules.ts';

export const responseHeadersFeature = defineFeature({
  name: 'responseHeaders',
  doc: 'Changes headers of the response.',
  schema: headerEdits,
  guards: false,
  stage: 'response',
  prepare: 'plan_response',
  needs: ['editsResponse'],
  rules,
  explain: shownEdits,
});
