import { readFileSync } from 'node:fs';
import { definePlugin, z } from 'haptic/contract';
import { defineFeature, FEATURES } from 'haptic/features';

const token = z.string().regex(/^[\w.~+/=-]{16,256}\s*$/, 'expected 16 to 256 characters without blanks');

/** Admits requests with `Authorization: Bearer TOKEN`, and tells the server the name of the token. */
const bearerToken = defineFeature({
  name: 'bearerToken',
  doc: 'Requests without a known token get 401.',
  schema: z.strictObject({ tokens: z.record(z.string().regex(/^[\w.-]+$/), token) }),
  guards: 'identity',
  stage: 'access',
  step: 'check_token',
  lua: readFileSync(new URL('bearer-token.lua', import.meta.url), 'utf8'),
  encode: ({ tokens }) => ({ tokens: Object.entries(tokens).flat().join(' ') }),
  secrets: ['tokens'],
  explain: () => 'requests without a known token get 401',
});

export default definePlugin({
  name: 'bearer-token',
  apiVersion: 1,
  options: z.strictObject({}),
  after: ['routing'],
  setup({ use }) {
    use(FEATURES).add(bearerToken);
  },
});
