import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { encodedCallee } from '../../encodings.ts';
import { callee } from '../../shared-schemas.ts';
import { flag, list } from '../../value-schemas.ts';
import { shownCallee, some } from '../../wording.ts';

export const mirrorsFeature = defineFeature({
  name: 'mirrors',
  doc: 'Sends copies of requests to other servers.',
  schema: list(z.strictObject({ to: callee, share: z.number().min(0).max(1).optional(), body: flag }), 16),
  guards: false,
  stage: 'forward',
  after: ['requestHeaders'],
  step: 'mirror',
  needs: (mirrors) => (mirrors.some(({ body }) => body !== false) ? ['body'] : []),
  encode: (mirrors) => mirrors.map((mirror) => ({ ...mirror, to: encodedCallee(mirror.to) })),
  calls: (mirrors) => mirrors.map(({ to }) => ({ role: 'mirror', to })),
  explain: (mirrors) => `copies requests to ${some(mirrors.map(({ to }) => shownCallee(to)))}`,
});
