import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { redirect } from '../../shared-schemas.ts';
import { shown } from '../../wording.ts';

export const redirectFeature = defineFeature({
  name: 'redirect',
  doc: 'Redirects every request.',
  schema: z.strictObject(redirect),
  guards: false,
  stage: 'answer',
  step: 'send_redirect',
  explain: ({ status, location }) => `redirects to ${shown(location)} with ${status}`,
});
