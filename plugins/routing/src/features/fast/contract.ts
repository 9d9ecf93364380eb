import { z } from 'zod';
import type { RouteFields } from '../route-value.ts';

/** A test in the syntax of an ACL, such as `method GET`, or a list of which one must match. A fetch that fails matches nothing. */
export type FastTest = string | readonly string[];

/**
 * A feature as fixed rules of HAProxy. They stand in the frontend once for all routes, and `{{NAME}}` in them fetches a value of the
 * request's route. They only let requests pass: one that fails a check goes to the feature's step in Lua, which gives the answer.
 */
export interface FastRules<Value = unknown> {
  /** The oldest HAProxy that knows the rules, such as `3.4`. */
  readonly since?: string;
  /** The values for the rules, or undefined if this value of the feature needs Lua. Texts are printable ASCII without `|^\;#"'`. */
  readonly values: (value: Value, fields: RouteFields) => FastValues | undefined;
  /** Rules before all checks. They must not change the request. */
  readonly reads?: readonly string[];
  /** For the name of a value: up to 12 tests that a request must pass, in order, if its route has this value. They may set variables. */
  readonly checks?: Readonly<Record<string, readonly FastTest[]>>;
  /** Rules after all checks. Requests of all routes meet them, so each has to depend on one of the values. */
  readonly edits?: readonly string[];
  /** The same for `http-after-response`. */
  readonly responses?: readonly string[];
  /** Only for shipped features: the feature's function in `features.fast_steps` is the last check, and changes a request that passes. */
  readonly hasStep?: true;
  /** Only for shipped features: the early exit lacks these rules, and takes no route that needs them. That holds for all of a plugin's. */
  readonly isLate?: true;
}

/** A feature with the rules that one version of HAProxy runs. */
export interface FastFeature {
  readonly name: string;
  readonly rules: FastRules;
  readonly hasSecrets: boolean;
  readonly isShipped: boolean;
}

export type FastValues = Readonly<Record<string, string | number | undefined>>;

/** HAProxy's fetch `acl` takes no more arguments. */
export const MOST_TESTS = 12;

const line = z.string().regex(/^[^\r\n]+$/, 'expected one line');
const tests = z.array(z.union([line, z.array(line).min(1)]));

export const fastRulesSchema = z
  .strictObject({
    since: z.string().regex(/^\d+\.\d+$/, 'expected a version such as 3.4'),
    reads: z.array(line),
    checks: z.record(z.string().regex(/^\w+$/), tests.min(1).max(MOST_TESTS)),
    edits: z.array(line),
    responses: z.array(line),
    hasStep: z.literal(true),
  })
  .partial()
  .extend({ values: z.custom((value) => typeof value === 'function', 'expected a function') });
