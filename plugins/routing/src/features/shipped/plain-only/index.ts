import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { flag } from '../../value-schemas.ts';

export const plainOnlyFeature = defineFeature({
  name: 'plainOnly',
  doc: 'Requests over TLS get 404.',
  schema: flag,
  guards: false,
  stage: 'prepare',
  needs: (isOn) => (isOn ? ['plainOnly'] : []),
  enforce: enforcedWins,
  explain: (isOn) => (isOn ? 'requests over TLS get 404' : 'off'),
});
