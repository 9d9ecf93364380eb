import { defineFeature } from '../../definition.ts';
import { text } from '../../value-schemas.ts';
import { shown } from '../../wording.ts';

export const appRootFeature = defineFeature({
  name: 'appRoot',
  doc: 'Redirects the path `/` with 302.',
  schema: text,
  guards: false,
  stage: 'answer',
  step: 'redirect_root',
  explain: (location) => `redirects / to ${shown(location)}`,
});
