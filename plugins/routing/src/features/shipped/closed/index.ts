import { z } from 'zod';
import { defineFeature } from '../../definition.ts';

export const closedFeature = defineFeature({
  name: 'closed',
  doc: 'The route answers 503, because one of its guards is invalid or lacks its Secret.',
  schema: z.string(),
  guards: 'content',
  stage: 'prepare',
  explain: (reason) => reason,
});
