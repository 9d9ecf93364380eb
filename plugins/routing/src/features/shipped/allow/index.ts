import { defineFeature } from '../../definition.ts';
import { sourceRules } from '../../fast/sources.ts';
import { rangesText } from '../../networks.ts';
import { networks } from '../../value-schemas.ts';
import { some } from '../../wording.ts';

export const allowFeature = defineFeature({
  name: 'allow',
  doc: 'Clients outside these networks get 403.',
  schema: networks,
  guards: 'source',
  stage: 'access',
  needs: ['editsRequest'],
  encode: rangesText,
  rules: sourceRules('inside'),
  explain: (allowed) => `clients outside ${some(allowed)} get 403`,
  doubt: 'clients outside the networks in "allow" get 403',
});
