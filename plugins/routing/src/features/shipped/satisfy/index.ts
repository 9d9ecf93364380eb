import { z } from 'zod';
import { defineFeature } from '../../definition.ts';

export const satisfyFeature = defineFeature({
  name: 'satisfy',
  doc: 'With `any`, one of `allow`, `externalAuth` and `basicAuth` is enough.',
  schema: z.enum(['all', 'any']),
  guards: false,
  altersGuards: (mode) => mode === 'any',
  stage: 'access',
  // Runs the checks of `deny`, `allow`, `externalAuth` and `basicAuth`.
  step: 'check_access',
  always: true,
  passive: true,
  // Without an auth service or passwords, both modes mean the same.
  rules: { values: () => ({}) },
  explain: (mode) =>
    `a client has to pass ${mode === 'any' ? 'one' : 'all'} of allow, externalAuth and basicAuth`,
});
