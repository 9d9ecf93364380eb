import { z } from 'zod';
import { perObject } from '@haptic/collections';
import { isNetwork } from './networks.ts';

/** The longest time-out of HAProxy, about 24 days. */
export const longestDuration = 2 ** 31 - 1;

export const whole = (least: number, most: number) => z.int().min(least).max(most);
export const flag = z.boolean().optional();
export const port = whole(1, 65_535);
export const milliseconds = z.int().min(0);
export const duration = milliseconds.max(longestDuration);
export const status = whole(200, 599);
export const token = z
  .string()
  .regex(/^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$/, 'expected a name of HTTP, without blanks or separators');
/** Headers that frame the body are refused: a server could otherwise read a part of the body as the next request. */
export const headerName = token.refine(
  (name) => !/^(?:content-length|transfer-encoding)$/i.test(name),
  'the length of a body cannot be changed',
);
export const line = z
  .string()
  .max(8192)
  .regex(/^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$/u, 'expected no control characters');
/** A scope of OAuth. */
export const scope = z.string().regex(/^[!#-[\]-~]{1,256}$/, 'expected a scope without blanks and quotes');
export const page = z
  .string()
  .max(12_000)
  .regex(/^[^\p{Cs}]*$/u, 'expected well-formed Unicode');
export const regex = line.min(1).max(1100);
export const networks = z.array(z.string().refine(isNetwork, 'expected an address or a CIDR')).max(10_000);
export const list = <T extends z.ZodType>(item: T, most = 64) => z.array(item).max(most);

const variable = z.discriminatedUnion('from', [
  z.strictObject({
    from: z.enum([
      'scheme',
      'host',
      'port',
      'method',
      'uri',
      'path',
      'query',
      'search',
      'source',
      'requestId',
    ]),
    escape: flag,
  }),
  z.strictObject({
    from: z.enum(['header', 'cookie', 'parameter', 'variable']),
    name: z.string().regex(/^[\w.-]{1,256}$/, 'expected letters, digits and . _ -'),
    escape: flag,
  }),
  z.strictObject({ from: z.literal('group'), index: whole(0, 9), escape: flag }),
]);

export const textOf = (literal: z.ZodString) => z.union([literal, list(z.union([literal, variable]))]);
export const text = textOf(line);

/** Turns a function that returns an error message into a zod refinement. */
export function without(
  problemOf: (value: never) => string | undefined,
): (value: unknown, context: z.RefinementCtx) => void {
  return (value, context) => {
    const message = problemOf(value as never);
    if (message !== undefined) context.addIssue({ code: 'custom', message });
  };
}

/** The first problem of a value, with the path of its field. */
function problemOf(schema: z.ZodType, value: unknown): string | undefined {
  const issue = schema.safeParse(value).error?.issues[0];
  return issue && [issue.path.join('.'), issue.message].filter(Boolean).join(': ');
}

/** A zod schema is compiled after this many validations, because compiling costs about as much as that many uncompiled ones. */
const CHECKS_BEFORE_CODE = 50;

function validator(schema: z.ZodType): (value: unknown) => boolean {
  let checks = 0;
  let generated: z.ZodType | undefined;
  return (value) =>
    ++checks < CHECKS_BEFORE_CODE
      ? z.validate(schema, value, { jitless: true })
      : z.validate((generated ??= z.compile(schema)), value);
}

/**
 * Returns a function that describes an object's first violation of the schema, or returns undefined. For speed it checks only the
 * fields that are present, and caches the result per object.
 */
export function fieldsCheck(schema: z.ZodObject): (value: object) => string | undefined {
  const fields = new Map(
    Object.entries<z.ZodType>(schema.shape).map(([name, field]) => [name, validator(field)]),
  );
  return perObject((value) => {
    for (const name in value) {
      if (!fields.get(name)?.((value as Record<string, unknown>)[name])) return problemOf(schema, value);
    }
    return undefined;
  });
}
