import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { redirect } from '../../shared-schemas.ts';
import { flag, port } from '../../value-schemas.ts';
import { rules } from './rules.ts';

const SENTENCES = {
  always: 'redirects to HTTPS',
  certificate: 'redirects to HTTPS if the host has a certificate',
  never: 'does not redirect to HTTPS',
};

export const httpsRedirectFeature = defineFeature({
  name: 'httpsRedirect',
  doc: 'Redirects to HTTPS, in place of `settings.ssl.redirect`.',
  schema: z.strictObject({
    when: z.enum(['always', 'certificate', 'never']),
    status: redirect.status.optional(),
    port: z.union([port, z.literal('request')]).optional(),
    dropSlash: flag,
  }),
  guards: false,
  stage: 'answer',
  step: 'redirect_to_https',
  passive: true,
  needs: ({ when }) => (when === 'always' ? ['ownHttps', 'forcesHttps'] : ['ownHttps']),
  enforce: enforcedWins,
  rules,
  explain: ({ when }) => SENTENCES[when],
});
