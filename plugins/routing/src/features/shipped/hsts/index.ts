import { defineFeature } from '../../definition.ts';
import { enforcedWins, notInProgram } from '../../encodings.ts';
import { line } from '../../value-schemas.ts';

export const hstsFeature = defineFeature({
  name: 'hsts',
  doc: 'The header Strict-Transport-Security over TLS, in place of `settings.ssl.hsts`.',
  schema: line.max(256),
  guards: false,
  stage: 'response',
  encode: notInProgram,
  enforce: enforcedWins,
  rules: {
    values: (_, { hsts }) => ({ hsts }),
    edits: ['http-request set-var(txn.hsts) {{hsts}},url_dec if { ssl_fc }'],
  },
  explain: (value) => (value === '' ? 'no header' : value),
});
