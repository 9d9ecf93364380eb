import { z } from 'zod';
import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { line, list, regex, text } from '../../value-schemas.ts';
import { shown, some } from '../../wording.ts';
import { rules } from './rules.ts';

const rewrite = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('full'), path: text }),
  z.strictObject({ kind: z.literal('prefix'), path: line }),
  z.strictObject({ kind: z.literal('regex'), regex, path: text }),
]);

const PARTS = { full: 'the path', prefix: 'the prefix' };

export const rewritesFeature = defineFeature({
  name: 'rewrites',
  doc: 'Changes the path.',
  schema: list(rewrite),
  guards: false,
  stage: 'edit',
  step: 'plan_rewrites',
  enforce: enforcedWins,
  rules,
  explain: (rewrites) =>
    some(
      rewrites.map(
        (one) => `replaces ${one.kind === 'regex' ? one.regex : PARTS[one.kind]} by ${shown(one.path)}`,
      ),
    ),
});
