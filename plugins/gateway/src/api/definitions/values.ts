import { didYouMean } from '@haptic/core/contract';
import { expected } from '@haptic/routing';
import { z } from 'zod';

// This folder states what the definitions of Gateway API let an API server store. A test compares it with those of v1.7.

/** An object without unknown fields. A field is optional unless `required` names it. */
export function fields<const S extends Record<string, z.ZodType>, const R extends keyof S & string = never>(
  shape: S,
  ...required: readonly R[]
) {
  const optional = Object.entries(shape).map(([name, schema]) => [
    name,
    required.includes(name as R) ? schema : schema.optional(),
  ]);
  const unknown = (key: string): string => `unknown field "${key}"${didYouMean(key, Object.keys(shape))}`;
  return z.strictObject(
    Object.fromEntries(optional) as { [K in keyof S]: K extends R ? S[K] : z.ZodOptional<S[K]> },
    {
      error: (issue) =>
        issue.code === 'unrecognized_keys'
          ? issue.keys.map(unknown).join('; ')
          : expected('an object').error(issue),
    },
  );
}

/** The options of a refinement whose violation leaves the meaning of the object clear. A folder warns of it, and serves the object. */
export const tolerated = (message: string) => ({ message, params: { isTolerated: true } });

export const anyText = z.string(expected('text'));

export function text(least: number, most: number, pattern?: RegExp, what?: string) {
  const sized = anyText
    .min(least, 'expected a text that is not empty')
    .max(most, `expected at most ${most} characters`);
  return pattern ? sized.regex(pattern, `expected ${what}`) : sized;
}

export function whole(least: number, most = 2 ** 31 - 1) {
  const error = expected(`a whole number from ${least} to ${most}`);
  return z.int(error).min(least, error).max(most, error);
}

export function listOf<T extends z.ZodType>(item: T, most = Infinity, least = 0) {
  const list = z.array(item, expected('a list')).min(least, 'expected a list that is not empty');
  return most === Infinity ? list : list.max(most, `expected at most ${most} items`);
}

export const areDistinct = (keys: readonly unknown[]): boolean => new Set(keys).size === keys.length;

export const setOf = <T extends z.ZodType>(item: T, most?: number) =>
  listOf(item, most).refine(areDistinct, tolerated('expected each item once'));

export const textsByName = (value: z.ZodType<string>, most = Infinity) =>
  z
    .record(z.string(), value, expected('an object of texts'))
    .refine((all) => Object.keys(all).length <= most, tolerated(`expected at most ${most} entries`));

const LABEL = '[a-z0-9](?:[-a-z0-9]*[a-z0-9])?';
export const DOMAIN = `${LABEL}(?:\\.${LABEL})*`;

export const dnsName = text(1, 253, new RegExp(`^${DOMAIN}$`), 'a DNS name in lower case');
export const hostname = text(
  1,
  253,
  new RegExp(`^(?:\\*\\.)?${DOMAIN}$`),
  'a DNS name in lower case, which may begin with "*."',
);
export const group = text(0, 253, new RegExp(`^(?:${DOMAIN})?$`), 'an API group without a version');
export const kind = text(1, 63, /^[a-z](?:[-a-z0-9]*[a-z0-9])?$/i, 'the name of a kind');
export const name = text(1, 253);
export const namespace = text(1, 63, new RegExp(`^${LABEL}$`), 'the name of a namespace');
export const port = whole(1, 65_535);
export const duration = anyText.regex(
  /^(?:\d{1,5}(?:h|ms|m|s)){1,4}$/,
  'expected a duration such as "1m30s"',
);
export const options = textsByName(text(0, 4096), 16);

/** The fields of a reference whose group and kind have defaults. */
export const reference = { group, kind, name, namespace };

/** A reference without defaults. */
export const typedReference = <const S extends Record<string, z.ZodType>>(more: S) =>
  fields({ group, kind, name, ...more }, 'name').refine(
    (ref: object) => 'group' in ref && 'kind' in ref,
    tolerated('expected group and kind'),
  );

/** Refines an object whose field `by` says which of the fields in `members` it has. */
export function union(by: string, members: Readonly<Record<string, string>>) {
  return (object: Readonly<Record<string, unknown>>, context: z.RefinementCtx): void => {
    for (const [type, field] of Object.entries(members)) {
      const isChosen = object[by] === type;
      if (isChosen === field in object) continue;
      const message = isChosen ? `missing, expected with the ${by} ${type}` : `needs the ${by} ${type}`;
      context.addIssue({ code: 'custom', path: [field], message });
    }
  };
}
