import { defineFeature } from '../../definition.ts';
import { token } from '../../value-schemas.ts';

export const sourceHeaderFeature = defineFeature({
  name: 'sourceHeader',
  doc: "Takes the client's address from a header of trusted proxies.",
  schema: token,
  guards: false,
  altersGuards: () => true,
  stage: 'prepare',
  step: 'read_source',
  explain: (name) => `trusted proxies name the client in ${name}`,
});
