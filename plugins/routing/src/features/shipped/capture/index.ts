import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { list, text, whole } from '../../value-schemas.ts';
import { shown, some } from '../../wording.ts';

export const captureFeature = defineFeature({
  name: 'capture',
  doc: 'Puts parts of the request into the JSON access log.',
  schema: z.strictObject({ texts: list(text, 16), length: whole(1, 1024).optional() }),
  guards: false,
  stage: 'prepare',
  after: ['sourceHeader'],
  step: 'capture',
  enforce: enforcedWins,
  explain: ({ texts }) => `logs ${some(texts.map(shown))}`,
});
