import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { enforcedWins, setOf } from '../../encodings.ts';
import { duration, flag, list, status, whole } from '../../value-schemas.ts';
import { shownTime } from '../../wording.ts';

export const backoffFeature = defineFeature({
  name: 'backoff',
  doc: 'Repeats a failed request after a pause.',
  schema: z.strictObject({
    pause: duration.max(3_600_000),
    retries: whole(0, 100),
    statuses: list(status.min(400), 200),
    afterTimeout: flag,
  }),
  guards: false,
  stage: 'forward',
  needs: ['body', 'backsOff'],
  encode: (backoff) => ({ ...backoff, statuses: setOf(backoff.statuses) }),
  enforce: enforcedWins,
  explain: ({ retries, pause }) =>
    `repeats a failed request up to ${retries} times, after ${shownTime(pause)}`,
});
