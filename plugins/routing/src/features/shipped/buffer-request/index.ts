import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { flag } from '../../value-schemas.ts';

export const bufferRequestFeature = defineFeature({
  name: 'bufferRequest',
  doc: 'Waits for the body, up to one buffer.',
  schema: flag,
  guards: false,
  stage: 'forward',
  needs: (isOn) => (isOn ? ['body'] : []),
  enforce: enforcedWins,
  explain: (isOn) => (isOn ? 'waits for the body before a server gets the request' : 'off'),
});
