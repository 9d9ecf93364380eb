import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { byStatus, headerEdits } from '../../shared-schemas.ts';
import { page, status } from '../../value-schemas.ts';
import { some } from '../../wording.ts';

export const errorPagesFeature = defineFeature({
  name: 'errorPages',
  doc: "Replaces HAProxy's own errors by pages.",
  schema: byStatus(
    z.strictObject({ status: status.optional(), headers: headerEdits.optional(), body: page }),
  ),
  guards: false,
  stage: 'response',
  prepare: 'keep_request',
  needs: ['replacesErrors'],
  explain: (pages) => `has pages for ${some(Object.keys(pages))}`,
});
