import { backendName } from '../../../backends/backend.ts';
import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { backend } from '../../shared-schemas.ts';
import { shownCallee } from '../../wording.ts';

export const plainBackendFeature = defineFeature({
  name: 'plainBackend',
  doc: 'Another Service for plain HTTP.',
  schema: backend,
  guards: false,
  stage: 'answer',
  step: 'use_plain_backend',
  encode: backendName,
  calls: (to) => [{ role: 'Service', to: { backend: to } }],
  enforce: enforcedWins,
  explain: (to) => `plain HTTP goes to ${shownCallee({ backend: to })}`,
});
