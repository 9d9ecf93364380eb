import { NONE } from '@haptic/collections';
import { digest } from '../model/digest.ts';
import { literalRegex } from '../model/literal-regex.ts';
import type { MapEntry } from '../model/map-entry.ts';
import type { PreparedRoute } from './prepared-route.ts';
import type { Condition } from '../model/route.ts';

/** The search in `fast-lists.map` reads the rest of the list for each rule, so Lua is faster for long lists. */
const LONGEST_LIST = 1000;

const NAME = /^[\w.-]+$/;
/** Without a comma, a value never equals several headers of one name, which are compared as one text. */
const VALUE = /^[\w./:=+@~*-]+$/;

/**
 * The entries of `fast-lists.map` for a list of rules: from `key` to `condition&condition&>digest,…`, and from each digest to a route
 * value. The list ends before the first rule that only Lua can test, which decides all requests that match no earlier one.
 */
export function fastList(key: string, routes: readonly PreparedRoute[]): readonly MapEntry[] {
  const entries: MapEntry[] = [];
  let text = '';
  for (const { route, tagged, objects } of routes) {
    const tests = route.conditions.map(conditionTest);
    if (route.path.kind === 'regex') tests.push(pathTest(route.path.value));
    if (tests.includes(undefined)) break;
    const id = digest(tagged);
    const rule = `${tests.join('')}>${id},`;
    if (text.length + rule.length > LONGEST_LIST) break;
    text += rule;
    entries.push({ key: id, value: tagged, objects });
  }
  return text === '' ? NONE : [{ key, value: text, objects: NONE }, ...entries];
}

function conditionTest(condition: Condition): string | undefined {
  if (!VALUE.test(condition.value)) return undefined;
  if (condition.kind === 'method') return `m:${condition.value}&`;
  const { kind, match, name, value } = condition;
  return kind === 'header' && match === 'exact' && NAME.test(name)
    ? `h${name.toLowerCase()}:${value}&`
    : undefined;
}

/** `p` compares the start of the path, and `i` ignores case. In upper case, a segment must end there. */
function pathTest(pattern: string): string | undefined {
  const regex = literalRegex(pattern);
  if (regex === undefined) return undefined;
  const letter = regex.ignoresCase ? 'i' : 'p';
  return `${regex.border === 'segment' ? letter.toUpperCase() : letter}${regex.start}&`;
}
