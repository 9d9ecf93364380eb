import { defineFeature } from '../../definition.ts';
import { headerEdits } from '../../shared-schemas.ts';
import { shownEdits } from '../../wording.ts';

export const fallbackHeadersFeature = defineFeature({
  name: 'fallbackHeaders',
  doc: 'Changes headers of the requests that `fallback` gets.',
  schema: headerEdits,
  guards: false,
  // The step of `fallback` reads it.
  stage: 'servers',
  explain: shownEdits,
});
