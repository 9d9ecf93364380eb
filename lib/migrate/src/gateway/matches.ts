import { escapeRegex } from '@haptic/ingress';
import type { PathPattern, Route } from '@haptic/routing';

/** Paths that Gateway API accepts as Exact or PathPrefix. */
const PLAIN = /^(?!.*(\/\/|\/\.\.?(\/|$)))[\w/.~!$&'()*+,;=:@-]+$/;

export const isPathPrefix = ({ kind, value }: PathPattern): boolean => kind === 'prefix' && PLAIN.test(value);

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
