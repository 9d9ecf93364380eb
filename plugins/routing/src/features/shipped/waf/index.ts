import { z } from 'zod';
import { defineFeature } from '../../definition.ts';

export const wafFeature = defineFeature({
  name: 'waf',
  doc: 'Asks the firewall. With `deny`, a request that it blocks gets 403.',
  schema: z.enum(['deny', 'detect']),
  guards: (mode) => mode === 'deny' && 'content',
  stage: 'firewall',
  needs: (mode) => (mode === 'deny' ? ['inspected', 'wafDenies'] : ['inspected']),
  enforce: (enforced, own) => (own === 'deny' ? own : enforced),
  explain: (mode) => `the firewall ${mode === 'deny' ? 'refuses' : 'only reports'} attacks`,
  doubt: 'the web application firewall may refuse the request',
});
