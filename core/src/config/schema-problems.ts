import type { z } from 'zod';
import { describeValue } from '../contract/describe-value.ts';
import { didYouMean } from '../contract/nearest.ts';
import { readField } from '../contract/field-path.ts';

export interface PathProblem {
  readonly path: readonly (string | number)[];
  /** Whether the key or its value is wrong. */
  readonly of: 'key' | 'value';
  readonly message: string;
}

type Issue = z.core.$ZodIssue;

const EXPECTED: Readonly<Record<string, string>> = {
  string: 'text',
  int: 'a whole number',
  number: 'a number',
  boolean: 'true or false',
  array: 'a list',
  object: 'an object',
  record: 'an object',
};

function mismatch(expected: string, value: unknown): string {
  return value === undefined
    ? `missing, expected ${expected}`
    : `expected ${expected}, got ${describeValue(value)}`;
}

function choice(values: readonly unknown[], value: unknown): string {
  const names = values.map(String);
  const list = values.map((name) => JSON.stringify(name)).join(', ');
  const hint = typeof value === 'string' ? didYouMean(value, names) : '';
  return mismatch(`${values.length > 1 ? 'one of ' : ''}${list}`, value) + hint;
}

function bound(issue: Extract<Issue, { code: 'too_small' | 'too_big' }>): string {
  const small = issue.code === 'too_small';
  const limit = small ? issue.minimum : issue.maximum;
  if (issue.origin === 'number' || issue.origin === 'int')
    return `must be at ${small ? 'least' : 'most'} ${limit}`;
  if (small && Number(limit) === 1) return 'must not be empty';
  return `must have at ${small ? 'least' : 'most'} ${limit} ${issue.origin === 'string' ? 'characters' : 'items'}`;
}

/** How zod's default messages begin; other messages come from our schemas. */
const ZODS_WORDS = /^(?:Invalid|Too (?:small|big)|Unrecognized)/;

function messageOf(issue: Issue, value: unknown): string {
  if (issue.code === 'invalid_key') return issue.issues.map((inner) => inner.message).join('; ');
  if (!ZODS_WORDS.test(issue.message)) return issue.message;
  if (issue.code === 'invalid_type') return mismatch(EXPECTED[issue.expected] ?? issue.expected, value);
  if (issue.code === 'invalid_value') return choice(issue.values, value);
  if (issue.code === 'invalid_union' && 'options' in issue) return choice(issue.options, value);
  return issue.code === 'too_small' || issue.code === 'too_big' ? bound(issue) : issue.message;
}

function unknownKeys(
  schema: z.ZodType,
  issue: Extract<Issue, { code: 'unrecognized_keys' }>,
  spec: unknown,
): PathProblem[] {
  const path = issue.path as (string | number)[];
  const known = knownKeys(schema, path, spec);
  return issue.keys.map((key) => {
    const hint = didYouMean(key, known) || `, known keys are ${known.join(', ')}`;
    return {
      path: [...path, key],
      of: 'key',
      message: `unknown key "${key}"${known.length === 0 ? '' : hint}`,
    };
  });
}

/** Translates the issues of a zod error into messages for users. */
export function schemaProblems(schema: z.ZodType, error: z.ZodError, spec: unknown): readonly PathProblem[] {
  return error.issues.flatMap((issue): PathProblem[] => {
    if (issue.code === 'unrecognized_keys') return unknownKeys(schema, issue, spec);
    const path = issue.path as (string | number)[];
    const value = readField(spec, path.map(String));
    return [{ path, of: issue.code === 'invalid_key' ? 'key' : 'value', message: messageOf(issue, value) }];
  });
}

interface Def {
  readonly type: string;
  readonly innerType?: z.ZodType;
  readonly in?: z.ZodType;
  readonly element?: z.ZodType;
  readonly valueType?: z.ZodType;
  readonly catchall?: z.ZodType;
  readonly shape?: Readonly<Record<string, z.ZodType>>;
  readonly options?: readonly z.ZodType[];
}

/** The schema below wrappers such as optional, default and transform. */
function unwrap(schema: z.ZodType): Def {
  const def = schema.def as unknown as Def;
  const inner = def.innerType ?? def.in;
  return inner === undefined ? def : unwrap(inner);
}

/** The member of a discriminated union whose `type` field matches that of `value`. */
function memberFor(options: readonly z.ZodType[], value: unknown): z.ZodType | undefined {
  const type = (value as { readonly type?: unknown } | null | undefined)?.type;
  return options.find((option) => unwrap(option).shape?.['type']?.safeParse(type).success === true);
}

function child(def: Def, segment: PropertyKey): z.ZodType | undefined {
  if (def.type === 'array') return def.element;
  if (def.type === 'record') return def.valueType;
  const shape = def.shape ?? {};
  return Object.hasOwn(shape, segment) ? shape[String(segment)] : def.catchall;
}

/** The keys that `schema` knows at `path` of `value`; empty where every key is allowed. */
function knownKeys(schema: z.ZodType, path: readonly PropertyKey[], value: unknown): readonly string[] {
  let current: z.ZodType | undefined = schema;
  let data = value;
  for (const segment of [...path, undefined]) {
    if (current === undefined) return [];
    let def = unwrap(current);
    if (def.type === 'union') {
      const member = memberFor(def.options ?? [], data);
      if (member === undefined) return [];
      def = unwrap(member);
    }
    if (segment === undefined) return Object.keys(def.shape ?? {});
    current = child(def, segment);
    data = (data as Readonly<Record<PropertyKey, unknown>> | null | undefined)?.[segment];
  }
  return [];
}

/** No configuration is this deep. The limit protects recursive code from a stack overflow and from circular data. */
const DEEPEST = 64;

type Path = readonly (string | number)[];

function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return Array.isArray(value) || prototype === Object.prototype || prototype === null;
}

function problemOf(value: unknown, depth: number): string | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (typeof value === 'number') {
    return Number.isFinite(value) ? undefined : `${value} is not a number that JSON knows`;
  }
  if (typeof value !== 'object' || !isPlain(value)) return 'expected plain data';
  return depth > DEEPEST ? `nested more than ${DEEPEST} levels deep` : undefined;
}

function visit(value: unknown, path: Path, problems: PathProblem[]): void {
  const message = problemOf(value, path.length);
  if (message !== undefined) {
    problems.push({ path, of: 'value', message });
  } else if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) visit(item, [...path, index], problems);
  } else if (typeof value === 'object' && value !== null) {
    for (const [key, member] of Object.entries(value)) {
      // Refuse this key: code that copies properties by assignment would overwrite the prototype.
      if (key === '__proto__')
        problems.push({ path: [...path, key], of: 'key', message: 'no key may be called "__proto__"' });
      else visit(member, [...path, key], problems);
    }
  }
}

/** Reports the parts of `value` that are not plain JSON. Hashing, copying and freezing the configuration rely on plain JSON. */
export function jsonProblems(value: unknown): readonly PathProblem[] {
  const problems: PathProblem[] = [];
  visit(value, [], problems);
  return problems;
}
