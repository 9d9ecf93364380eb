import { defineFeature } from '../../definition.ts';
import { whole } from '../../value-schemas.ts';

export const bandwidthFeature = defineFeature({
  name: 'bandwidth',
  doc: 'Limits the bytes per second of each response.',
  schema: whole(1, 2 ** 31 - 1),
  guards: false,
  stage: 'forward',
  step: 'limit_bandwidth',
  enforce: Math.min,
  explain: (bytes) => `a response gets ${bytes} bytes a second`,
});
