import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { notInProgram } from '../../encodings.ts';
import { duration } from '../../value-schemas.ts';
import { shownTime, some } from '../../wording.ts';

export const timeoutsFeature = defineFeature({
  name: 'timeouts',
  doc: 'Time-outs for the server, for all attempts, and for WebSockets.',
  schema: z.strictObject({ server: duration, request: duration, tunnel: duration }).partial(),
  guards: false,
  stage: 'forward',
  encode: notInProgram,
  enforce: (enforced, own) => ({ ...own, ...enforced }),
  rules: {
    values: (_, { serverTimeout, tunnelTimeout }) => ({ server: serverTimeout, tunnel: tunnelTimeout }),
    edits: [
      'http-request set-var(txn.server_timeout) {{server}}',
      'http-request set-var(txn.tunnel_timeout) {{tunnel}}',
    ],
  },
  explain: (timeouts) =>
    some(
      Object.entries(timeouts).map(
        ([name, time]: [string, number]) => `${name} ${time ? shownTime(time) : 'without limit'}`,
      ),
    ),
});
