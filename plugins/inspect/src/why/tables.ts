import { perObject } from '@haptic/collections';
import { coveringTables, ruleOf, type PreparedRoute, type Route } from '@haptic/routing';
import { hostOfTable } from '../lookups.ts';
import { matchText } from '../routes.ts';
import type { Entry, Trace } from './trace.ts';

/** Once a trace has this many steps, further rules that did not match are not listed. */
const MOST_STEPS = 20;

/** The entry of `hosts.map` for a name: its own, that of the nearest wildcard, or that of all hosts. */
export function hostEntry(trace: Trace, portKey: string, name: string): Entry | undefined {
  for (const key of coveringTables(portKey, { kind: 'exact', name })) {
    const entry = trace.lookup('hosts', key);
    if (entry !== undefined) return entry;
  }
  return undefined;
}

/** The host pattern in the name of a table or in a key of `hosts.map`. */
export function hostsOf(key: string): string {
  const pattern = /\/([~*]?[\w.-]*)/.exec(key)?.[1] ?? key;
  return pattern === '*' ? 'all hosts' : pattern.replace(/^~/, '*');
}

export function routesOf({ served }: Trace, table: string): readonly PreparedRoute[] {
  return served.tablesOf(hostOfTable(table)).find(({ name }) => name === table)?.routes ?? [];
}

/** The routes with their texts in `lists.map`, the longest path first. */
const withRules = perObject((routes: readonly PreparedRoute[]) =>
  routes
    .toSorted((a, b) => b.pathKey.length - a.pathKey.length)
    .map((one) => ({ route: one.route, pathKey: one.pathKey, value: one.value, rule: ruleOf(one) })),
);

/** Searches a host's routing tables in order, as HAProxy's Lua router does. `path` must be the result of `canonicalPath`. */
export function findRoute(trace: Trace, tables: readonly string[], path: string): Route | undefined {
  for (const table of tables) {
    const entry = trace.lookup('paths', `${table}${path}/?`);
    const route = entry && routeOfEntry(trace, table, entry, path);
    if (route !== undefined) return route;
    trace.step('path', `no rule of ${hostsOf(table)} matches ${path}`);
  }
  return undefined;
}

function routeOfEntry(trace: Trace, table: string, entry: Entry, path: string): Route | undefined {
  // The map value alone does not identify the route, since several paths may share it. So filter by the request's path too.
  const key = `${path}/?`;
  const routes = withRules(routesOf(trace, table)).filter(
    ({ route, pathKey }) => route.path.kind === 'regex' || key.startsWith(pathKey),
  );
  const note = (name: string, route: Route, at: Entry): void => {
    if (!trace.isQuiet) trace.step(name, matchText(route), at, trace.served.describeRule(route.origin));
  };
  const [, list] = /^\?([^|]+)/.exec(entry.value) ?? [];
  if (list === undefined) {
    const route = routes.find(({ value, rule }) => value === entry.value && rule.startsWith('>'))?.route;
    if (route === undefined) trace.doubtRoute(`${entry.place} matches, but a template wrote it and no route`);
    else note('rule', route, entry);
    return route;
  }
  for (const [text, at] of rulesOf(trace, list)) {
    const route = routes.find(({ rule }) => rule === text)?.route;
    if (route === undefined) continue;
    const results = text
      .slice(0, text.indexOf('>'))
      .split('&')
      .map((condition) => holds(trace, condition, path));
    if (results.every(Boolean)) {
      note('rule', route, at);
      return route;
    }
    if (!results.includes(false))
      trace.doubtRoute(`only HAProxy can tell whether ${matchText(route)} matches; it would come first`);
    if (trace.steps.length < MOST_STEPS) note('no match', route, at);
  }
  return undefined;
}

/** The value that a table has for the request with this path. It leaves no steps in the trace. */
export function searchValue(trace: Trace, table: string, path: string): string | undefined {
  const value = trace.served.lookup('paths', `${table}${path}/?`)?.value;
  const [, list] = /^\?([^|]+)/.exec(value ?? '') ?? [];
  if (list === undefined) return value;
  for (const [rule] of rulesOf(trace, list)) {
    const [conditions = '', target = ''] = rule.split('>');
    if (conditions.split('&').every((condition) => holds(trace, condition, path))) return bytes(target);
  }
  return undefined;
}

function* rulesOf(trace: Trace, list: string): Generator<readonly [string, Entry]> {
  const entry = trace.lookup('lists', list);
  if (entry === undefined) return;
  for (const rule of entry.value.split(',')) {
    if (rule.startsWith('@')) yield* rulesOf(trace, rule.slice(1));
    else yield [rule, entry];
  }
}

/**
 * Whether the request meets one condition of a routing rule, as encoded in `lists.map`: `m` (method), `p` (path), `h` (header) or `q`
 * (query parameter), compared by `=` or by regex (`~`). Undefined if only HAProxy can tell.
 */
function holds(trace: Trace, condition: string, path: string): boolean | undefined {
  if (condition === '') return true;
  const [, kind, name = '', operator, wanted = ''] =
    /^([mphq])(?:[:!]([^=~]*))?([=~])(.*)$/.exec(condition) ?? [];
  if (kind === undefined) return undefined;
  const value = kind === 'p' ? path : partOf(trace, kind, bytes(name));
  if (value === undefined) return false;
  return operator === '=' ? value === bytes(wanted) : trace.regexes.test(bytes(wanted), value);
}

function partOf(trace: Trace, kind: string, name: string): string | undefined {
  if (kind === 'm') return trace.request.method;
  if (kind === 'h') {
    const value = trace.header(name);
    return value && Buffer.from(value).toString('latin1');
  }
  const decoded = (text: string): string => bytes(text.replaceAll('+', ' '));
  const [, value] =
    trace.query
      .split('&')
      .map((part) => part.split(/=(.*)/s))
      .find(([own = '', given]) => given !== undefined && (own === name || decoded(own) === name)) ?? [];
  return value && decoded(value);
}

/** Decodes percent escapes to one character for each byte, because HAProxy compares bytes. */
function bytes(text: string): string {
  if (!text.includes('%')) return text;
  return text.replaceAll(/%([\da-f]{2})/gi, (_all, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
