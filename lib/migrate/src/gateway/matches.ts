import { escapeRegex, writeVariables } from '@haptic/ingress';
import type { PathPattern, Route } from '@haptic/routing';
import type { Draft } from './draft.ts';

/** Paths that Gateway API accepts as Exact or PathPrefix. */
const PLAIN = /^(?!.*(\/\/|\/\.\.?(\/|$)))[\w/.~!$&'()*+,;=:@-]+$/;

/** The usual ways to capture what follows a prefix: `/app(/|$)(.*)`, `/app/(.*)`, `/app/?(.*)`. */
const PREFIX_AND_REST = /^(?:\(\?i\)|\^)?((?:\/[\w.~-]+)*)(?:(\(\/\|\$\))|\/\??)\(\.\*\)\$?$/;

export function matchOf({ path, conditions }: Route): object {
  const headers = conditions.flatMap((one) =>
    one.kind === 'header'
      ? { ...(one.match === 'regex' && { type: 'RegularExpression' }), name: one.name, value: one.value }
      : [],
  );
  return { path: pathOf(path), ...(headers.length > 0 && { headers }) };
}

/** Converts a path into a Gateway API match, where a regular expression must match the whole path. */
function pathOf({ kind, value }: PathPattern): object {
  const type = 'RegularExpression';
  if (kind === 'regex') return { type, value: `(?:${value}).*` };
  if (PLAIN.test(value)) return { type: kind === 'exact' ? 'Exact' : 'PathPrefix', value };
  return {
    type,
    value: kind === 'exact' ? escapeRegex(value) : `${escapeRegex(value.replace(/\/$/, ''))}(/.*)?`,
  };
}

/**
 * Turns a regex rewrite that only replaces a prefix into a prefix rewrite, because Gateway API has no capture groups.
 * @param neighbours All routes of the host. The route stays unchanged if another regex overlaps it, since a regex wins over a prefix.
 */
export function withPrefixRewrite(route: Route, neighbours: readonly Route[], draft: Draft): Route {
  const { path, features } = route;
  const [only, ...more] = features?.rewrites ?? [];
  if (only?.kind === 'prefix' && path.kind === 'exact')
    return { ...route, features: { ...features, rewrites: [{ ...only, kind: 'full' }, ...more] } };
  const replaced = replacedPrefix(route);
  if (replaced === undefined) return route;
  const overlaps = (other: Route): boolean => {
    const start = /^(?:\(\?i\))?((?:[\w/-](?![?*{]))*)/.exec(other.path.value)![1]!.toLowerCase();
    return (
      other.path.kind === 'regex' &&
      !replacedPrefix(other) &&
      `${replaced.from}/`.toLowerCase().startsWith(start)
    );
  };
  if (path.kind === 'regex' && neighbours.some(overlaps)) return route;
  const value = replaced.from || '/';
  draft.differs(
    'rewrite',
    `the prefix ${value} is replaced; it matches whole segments, in this case of letters only`,
  );
  return {
    ...route,
    path: { kind: 'prefix', value },
    features: { ...features, rewrites: [{ kind: 'prefix', path: replaced.to || '/' }] },
  };
}

function replacedPrefix({
  path,
  features,
}: Route): { readonly from: string; readonly to: string } | undefined {
  const [only, ...more] = features?.rewrites ?? [];
  if (only?.kind !== 'regex' || more.length > 0) return undefined;
  const regex = only.regex.replace(/^\^\(\?:(.*)\)$/, '$1');
  const [, from, separator] = PREFIX_AND_REST.exec(regex) ?? [];
  const [, to = '', group] = /^([\w./~-]*)\/\$(\d)$/.exec(writeVariables(only.path)) ?? [];
  const isOfPath =
    path.kind === 'regex'
      ? path.value === regex
      : path.kind === 'prefix' && path.value.replace(/\/$/, '') === from;
  return from !== undefined && isOfPath && group === (separator ? '2' : '1') ? { from, to } : undefined;
}
