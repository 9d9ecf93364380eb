import { z } from 'zod';
import { backendProblem } from '../backends/backend.ts';
import { backendFeaturesSchema } from './backend-schema.ts';
import { callOf } from './callee.ts';
import type { Callee } from './model.ts';
import { flag, headerName, line, list, port, text, token, whole, without } from './value-schemas.ts';

const editsWith = (ofRemoval: z.ZodRawShape) =>
  list(
    z.discriminatedUnion('kind', [
      z.strictObject({ kind: z.enum(['set', 'add']), name: headerName, value: text }),
      z.strictObject({ kind: z.literal('remove'), name: headerName, ...ofRemoval }),
    ]),
    128,
  );
export const headerEdits = editsWith({});
export const requestHeaderEdits = editsWith({
  lookalikes: flag.describe('Also removes X_User and X.User for X-User. `*` in the name is any text.'),
}).refine(
  (edits) => edits.every((edit) => !('lookalikes' in edit) || z.validate(headerPatterns.element, edit.name)),
  'expected at most one * before the end of a name',
);
export const headerPatterns = list(
  token.regex(/^[^*]*\*?[^*]*\*?$/, 'expected at most one * before the end'),
);
export const redirect = { status: whole(300, 308), location: text };
export const replacement = z.strictObject({ from: line.min(1), to: text });
export const byStatus = <T extends z.ZodType>(value: T) => z.record(z.string().regex(/^[2-5]\d\d$/), value);

export const backend = z
  .looseObject({
    namespace: z.string(),
    service: z.string(),
    port,
    features: backendFeaturesSchema.optional(),
  })
  .superRefine(without(backendProblem));

export const callee = z
  .union([
    z.strictObject({
      url: text,
      host: text.optional(),
      byOperator: z.literal(true).optional(),
      direct: z.literal(true).optional(),
      hosts: line.optional(),
    }),
    z.strictObject({
      backend,
      uri: text.optional(),
      host: text.optional(),
      byOperator: z.literal(true).optional(),
    }),
  ])
  .refine(
    (to) => callOf(to as Callee) !== undefined,
    "expected http(s)://HOST[:PORT]/PATH, where HOST is a name or the request's host",
  );
