import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { encodedCallee, setOf } from '../../encodings.ts';
import { backend, headerEdits } from '../../shared-schemas.ts';
import { list, status } from '../../value-schemas.ts';
import { shownCallee, some } from '../../wording.ts';

export const errorServiceFeature = defineFeature({
  name: 'errorService',
  doc: 'Replaces errors by the answer of a Service.',
  schema: z.strictObject({
    backend,
    statuses: list(status, 300),
    ownOnly: z.boolean().optional(),
    headers: headerEdits.optional(),
  }),
  guards: false,
  stage: 'response',
  prepare: 'keep_request',
  needs: ['replacesErrors'],
  encode: ({ backend: to, statuses, ownOnly, headers }) => ({
    to: encodedCallee({ backend: to, uri: ['/', { from: 'search' }] }),
    statuses: setOf(statuses),
    ownOnly,
    headers,
  }),
  calls: (service) => [{ role: 'error service', to: { backend: service.backend } }],
  explain: (service) =>
    `${shownCallee({ backend: service.backend })} answers in place of ${some(service.statuses)}`,
});
