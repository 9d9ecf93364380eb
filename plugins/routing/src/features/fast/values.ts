import type { CompiledFeatures } from '../compile.ts';
import type { RouteFields } from '../route-value.ts';
import type { FastFeature, FastRules } from './contract.ts';
import { exitMark } from './exit.ts';
import { checksOf } from './rule-text.ts';

const VALUE = /^[^\x00-\x1f|^\\;#"'\x7f-\uffff]*$/;
/** Each rule copies the entry, and a line of a map has to fit into HAProxy's buffer. */
const LONGEST = 8000;

const STEP_MARK = '_step';

/** Whether a route passes this entry of the map only by a step in Lua. */
export const asksForStep = (value: string): boolean => value.split('|').includes(STEP_MARK);

type Pairs = readonly (readonly [string, string | number | undefined])[];

/**
 * The values of a target's features as `FEATURE=NAME=value^NAME=value|`, and a mark for each part of the rules that they need.
 * Undefined if a feature needs Lua. All values of a route stand in one entry, so no check can miss its own.
 * @param usable The features whose rules the frontend has.
 */
export function valuesText(
  { features, enforced, secrets, needs }: CompiledFeatures,
  fields: RouteFields,
  usable: readonly FastFeature[],
): string | undefined {
  if (enforced.length > 0) return undefined;
  const parts = new Map<string, string>();
  // In Lua, these routes answer by themselves while they have no server.
  const marks = new Set(needs.includes('editsRequest') || needs.includes('limited') ? ['_server'] : []);
  const asked = new Map<string, number>();
  for (const [name, value] of Object.entries(features)) {
    if (value === undefined || name === 'enforced') continue;
    const { rules, hasSecrets } = usable.find((one) => one.name === name) ?? {};
    // This map is not secret. A step reads its secrets as in Lua.
    if (hasSecrets && secrets.length > 0 && !rules?.hasStep) return undefined;
    const pairs = rules && pairsOf(rules, value, fields);
    if (!rules || !pairs) return undefined;
    if (pairs.length === 0 && !rules.hasStep) continue;
    parts.set(name, `${name}=${pairs.map((pair) => pair.join('=')).join('^')}`);
    for (const { name: check, mark, bit } of checksOf(usable))
      if (pairs.some(([key]) => check === `${name}.${key}`)) asked.set(mark, (asked.get(mark) ?? 0) | bit);
    if (rules.responses) marks.add('_responses');
  }
  const own = usable.filter(({ name }) => parts.has(name));
  const [step, second] = own.filter(({ rules }) => rules.hasStep);
  if (step) {
    // No check can follow a step's changes, and the rules of a plugin may depend on them. A step between the reading and the filling of a
    // bucket would let threads overrun it.
    if (second || needs.includes('limited') || own.some(({ isShipped }) => !isShipped)) return undefined;
    marks.add(STEP_MARK);
  }
  for (const [mark, bits] of asked) marks.add(`${mark}=${bits}`);
  // Each rule reads the entry up to its own part, so the long ones come last.
  const sorted = [...marks, ...parts.values()].sort((a, b) => a.length - b.length);
  const text = [...sorted, ...exitMark(own, marks)].join('|');
  return text.length > LONGEST ? undefined : text;
}

function pairsOf({ values }: FastRules, value: unknown, fields: RouteFields): Pairs | undefined {
  try {
    const all = values(value, fields);
    const pairs = all && Object.entries(all).filter(([, text]) => text !== undefined);
    return pairs?.every(([key, text]) => /^\w+$/.test(key) && VALUE.test(String(text))) ? pairs : undefined;
  } catch {
    // The step in Lua does not depend on this function.
    return undefined;
  }
}
