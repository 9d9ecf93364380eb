import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { enforcedWins, notInProgram } from '../../encodings.ts';

const EFFECTS = {
  compare: 'get 400 if a server could read them as a path with further guards',
  refuse: 'get 400',
  allow: 'are forwarded',
};

export const ambiguousPathsFeature = defineFeature({
  name: 'ambiguousPaths',
  doc: 'Which paths with `%2F`, `;` or a backslash get 400. Replaces `settings.ambiguousPaths`.',
  schema: z.enum(['compare', 'refuse', 'allow']),
  guards: false,
  stage: 'prepare',
  // readings.lua finds the value beside the route's guards.
  encode: notInProgram,
  enforce: enforcedWins,
  explain: (mode) => `paths with %2F, ";" or a backslash ${EFFECTS[mode]}`,
});
