import { backendName } from '../../../backends/backend.ts';
import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { backend } from '../../shared-schemas.ts';
import { shownCallee } from '../../wording.ts';

export const fallbackFeature = defineFeature({
  name: 'fallback',
  doc: 'Another Service while the target has no server.',
  schema: backend,
  guards: false,
  stage: 'servers',
  step: 'check_servers',
  always: true,
  encode: backendName,
  calls: (to) => [{ role: 'fallback', to: { backend: to } }],
  enforce: enforcedWins,
  explain: (to) => `without endpoints, requests go to ${shownCallee({ backend: to })}`,
});
