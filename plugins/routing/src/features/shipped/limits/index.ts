import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { rangesText } from '../../networks.ts';
import { list, networks, status, whole } from '../../value-schemas.ts';
import { shownTime, some } from '../../wording.ts';
import { rules } from './rules.ts';

const rate = z.strictObject({
  requests: whole(1, 10_000_000),
  period: whole(1, 86_400_000),
  burst: whole(0, 10_000_000),
});

export const limitsFeature = defineFeature({
  name: 'limits',
  doc: 'Clients above a rate or a number of concurrent requests get 429.',
  schema: z
    .strictObject({ rates: list(rate, 2), concurrent: z.int().min(1), exempt: networks, status })
    .partial(),
  guards: 'rate',
  stage: 'limits',
  step: 'check_limits',
  encode: (limits) => (limits.exempt ? { ...limits, exempt: rangesText(limits.exempt) } : limits),
  rules,
  explain({ rates = [], concurrent }) {
    const limits = rates.map(({ requests, period }) => `${requests} requests in ${shownTime(period)}`);
    return `a client may send ${some(concurrent ? [...limits, `${concurrent} requests at once`] : limits)}`;
  },
  doubt: 'a client above the limits is refused',
});
