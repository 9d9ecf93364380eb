import { defineFeature } from '../../definition.ts';
import { sourceRules } from '../../fast/sources.ts';
import { rangesText } from '../../networks.ts';
import { networks } from '../../value-schemas.ts';
import { some } from '../../wording.ts';

export const denyFeature = defineFeature({
  name: 'deny',
  doc: 'Clients in these networks get 403.',
  schema: networks,
  guards: 'source',
  stage: 'access',
  needs: ['editsRequest'],
  encode: rangesText,
  rules: sourceRules('outside'),
  explain: (denied) => `clients in ${some(denied)} get 403`,
  doubt: 'clients of the networks in "deny" get 403',
});
