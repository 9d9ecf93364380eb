import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { notInProgram } from '../../encodings.ts';
import { flag } from '../../value-schemas.ts';

/** How much of a request body HAProxy can buffer before it forwards the request. */
const BUFFER_BYTES = 15 * 1024;

export default defineFeature({
  name: 'maxBody',
  doc: 'Larger bodies get 413.',
  schema: z.strictObject({ bytes: z.int().min(0), declaredOnly: flag }),
  guards: false,
  stage: 'answer',
  step: 'check_size',
  always: true,
  passive: true,
  needs({ bytes, declaredOnly }) {
    if (declaredOnly || bytes === 0) return [];
    return bytes < BUFFER_BYTES ? ['countsBody', 'measuresBody'] : ['countsBody'];
  },
  encode: notInProgram,
  enforce: (enforced, own) =>
    own.bytes > 0 && own.bytes < (enforced.bytes || Infinity) ? { ...enforced, bytes: own.bytes } : enforced,
  explain: ({ bytes }) => (bytes === 0 ? 'bodies have no limit' : `bodies above ${bytes} bytes get 413`),
});
