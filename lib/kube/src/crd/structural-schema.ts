import { z } from 'zod';
import type { Structural } from './structural.ts';
import { described, mergeVariants } from './variants.ts';

/** The JSON schema that zod generates, as far as it is used here. */
interface JsonSchema {
  readonly type?: string;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | boolean;
  readonly items?: JsonSchema;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly pattern?: string;
  readonly [keyword: string]: unknown;
}

/** Upper bound for the members of records and lists. The API server estimates the cost of a CEL rule from it. */
const MOST_ENTRIES = 1_000;
const MOST_ITEMS = 256;

/**
 * Converts a zod schema into a structural schema. zod validates each object again when the controller reads it, and then checks what a
 * structural schema cannot express: refinements, and unknown keys, which the API server drops or refuses as the client wishes.
 *
 * Defaults are left out, because the server would write them into every stored object, and a later release could not change them.
 */
export function structuralSchema(schema: z.ZodType): Structural {
  const json = z.toJSONSchema(schema, {
    io: 'input',
    target: 'openapi-3.0',
    unrepresentable: 'any',
    reused: 'inline',
  });
  return convert(json as JsonSchema);
}

const COPIED = [
  'description',
  'enum',
  'minimum',
  'maximum',
  'minLength',
  'maxLength',
  'minItems',
  'minProperties',
  'format',
] as const;

function convert(schema: JsonSchema): Structural {
  const variants = schema.oneOf ?? schema.anyOf;
  if (variants !== undefined) return { ...mergeVariants(variants.map(convert)), ...described([schema]) };
  const copied = Object.fromEntries(
    COPIED.filter(
      (key) => schema[key] !== undefined && !(key === 'format' && schema[key] === 'starts_with'),
    ).map((key) => [key, schema[key]]),
  );
  if (schema['x-kubernetes-int-or-string'] === true) return { ...copied, 'x-kubernetes-int-or-string': true };
  if (schema.type === undefined) return { ...copied, 'x-kubernetes-preserve-unknown-fields': true };
  const base = { type: schema.type, ...withoutSafeInteger(copied), ...pattern(schema.pattern) };
  if (schema.type === 'array')
    return { ...base, maxItems: schema.maxItems ?? MOST_ITEMS, items: convert(schema.items ?? {}) };
  return schema.type === 'object' ? { ...base, ...members(schema) } : base;
}

/**
 * Converts `properties` and `additionalProperties`. A structural schema allows only one of the two. If both are present, only
 * `additionalProperties` is kept, and it requires only the fields that every named property requires too.
 */
function members({ properties = {}, additionalProperties, required = [] }: JsonSchema): Structural {
  const known = Object.entries(properties).map(([name, value]) => [name, convert(value)] as const);
  if (typeof additionalProperties === 'object' && !isAnything(additionalProperties)) {
    return {
      maxProperties: MOST_ENTRIES,
      additionalProperties: optionalBeside(
        known.map(([, value]) => value),
        convert(additionalProperties),
      ),
    };
  }
  return {
    ...(known.length > 0 && { properties: Object.fromEntries(known) }),
    ...(required.length > 0 && { required }),
    ...((known.length === 0 || additionalProperties !== false) && {
      'x-kubernetes-preserve-unknown-fields': true,
    }),
  };
}

function optionalBeside(known: readonly Structural[], free: Structural): Structural {
  if (known.length === 0 || free.required === undefined) return free;
  const { required, ...rest } = free;
  const byAll = required.filter((name) => known.every((one) => one.required?.includes(name) === true));
  return byAll.length === 0 ? rest : { ...rest, required: byAll };
}

function isAnything(schema: JsonSchema): boolean {
  return Object.keys(schema).length === 0;
}

/** Removes the bounds of safe integers, which zod adds to every whole number. */
function withoutSafeInteger(keywords: Record<string, unknown>): Record<string, unknown> {
  const unbounded = Object.entries(keywords).filter(
    ([, value]) => Math.abs(Number(value)) !== Number.MAX_SAFE_INTEGER,
  );
  return Object.fromEntries(unbounded);
}

/** Omits a pattern with look-around or more than 1000 repeats, which Go does not support. zod still checks it when the controller reads the object. */
function pattern(text: string | undefined): { readonly pattern?: string } {
  return text === undefined || /\(\?[!=]|[{,](?!1000\})\d{4,}\}/.test(text) ? {} : { pattern: text };
}
