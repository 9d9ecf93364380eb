import { z } from 'zod';
import { isJsonObject } from '../contract/merge-json.ts';
import type { JsonObject } from '../contract/object.ts';

export const jsonObject = z.custom<JsonObject>(isJsonObject, 'expected an object').meta({ type: 'object' });

/** The watches, or fields of watches, that a snippet, file or test needs. It is dropped if the cluster lacks one. */
export const requires = z
  .array(z.string())
  .default([])
  .describe('Optional watches, or `watch.field.path`. Where one is missing, this entry is left out.');

const template = z.string().describe('The text of the template.');

const internal = z
  .boolean()
  .exactOptional()
  .describe(
    'In a library: true if later releases may change or remove the entry. An entry of the config replaces it only with `replaces`.',
  );

const formerly = z
  .array(z.string().min(1))
  .exactOptional()
  .describe(
    "In a library: the digests of an internal entry's texts in earlier releases. An unchanged copy of such a text gives way to the present one.",
  );

const replaces = z
  .string()
  .min(1)
  .exactOptional()
  .describe(
    "In the config: the digest of the library's entry that this one replaces. The configuration is refused when that entry changes.",
  );

export const haproxyConfig = z.strictObject({ template });
export const templateContent = z.strictObject({ template, requires });
export const snippetContent = z.strictObject({ template, requires, internal, formerly, replaces });
export const fileContent = z.strictObject({
  ...snippetContent.shape,
  reloadOnChange: z
    .boolean()
    .default(true)
    .describe('False if HAProxy needs no reload when only this file changes.'),
});

export const mapContent = z.strictObject({
  match: z
    .enum(['str', 'beg', 'end', 'sub', 'dom', 'dir', 'reg', 'ip'])
    .describe("How keys are matched, as in the names of HAProxy's converters: `map_str`, `map_beg`, …"),
  value: z.enum(['str', 'int', 'ip']).default('str').describe('The type of the values.'),
  layer: z
    .enum(['leaf', 'list', 'path', 'host'])
    .default('leaf')
    .describe(
      'Order of changes at run time: leaves are added first and hosts last, so that no entry names a missing one.',
    ),
  secret: z.boolean().default(false).describe('True if the entries are never shown, logged or published.'),
  requires,
  internal,
  formerly,
  replaces,
});
