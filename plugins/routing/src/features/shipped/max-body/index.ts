import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { notInProgram } from '../../encodings.ts';
import { flag } from '../../value-schemas.ts';
import { rules } from './rules.ts';

export const maxBodyFeature = defineFeature({
  name: 'maxBody',
  doc: 'Larger bodies get 413.',
  schema: z.strictObject({ bytes: z.int().min(0), declaredOnly: flag }),
  guards: false,
  stage: 'answer',
  step: 'check_size',
  always: true,
  passive: true,
  needs: ({ bytes, declaredOnly }) => (declaredOnly || bytes === 0 ? [] : ['countsBody']),
  encode: notInProgram,
  enforce: (enforced, own) =>
    own.bytes > 0 && own.bytes < (enforced.bytes || Infinity) ? { ...enforced, bytes: own.bytes } : enforced,
  rules,
  explain: ({ bytes }) => (bytes === 0 ? 'bodies have no limit' : `bodies above ${bytes} bytes get 413`),
});
