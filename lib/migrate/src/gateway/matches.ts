import { escapeRegex } from '@haptic/ingress';
import { protects, type PathPattern, type Route } from '@haptic/routing';

/** Paths that Gateway API accepts as Exact or PathPrefix. */
const PLAIN = /^(?!.*(\/\/|\/\.\.?(\/|$)))[\w/.~!$&'()*+,;=:@-]+$/;

export const isPathPrefix = ({ kind, value }: PathPattern): boolean => kind === 'prefix' && PLAIN.test(value);

/** Whether a route is a prefix that also matches within a segment, and must go on doing so because it guards these paths. */
export function guardsWithinSegment({ path, features = {}, security }: Route): boolean {
  return path.partial === true && (security === true || protects(features));
}

/** @param neighbours All routes of the host. In Gateway API a regular expression precedes their prefixes, so it has to spare those that won. */
export function matchesOf(route: Route, neighbours: readonly Route[]): readonly object[] {
  const { path } = route;
  const sparing = (wins: (other: PathPattern) => boolean): string => {
    const winners = neighbours.map((one) => one.path).filter((one) => one.kind === 'prefix' && wins(one));
    const starts = winners.map(
      (one) => escapeRegex(one.value.replace(/\/$/, '')) + (one.partial ? '' : '(?:/|$)'),
    );
    return starts.length === 0 ? '' : `(?!${[...new Set(starts)].join('|')})`;
  };
  const withRegex = (value: string): object => matchOf({ ...route, path: { kind: 'regex', value } });
  if (path.followsPrefixes) return [withRegex(`${sparing(({ value }) => value !== '/')}(?:${path.value})`)];
  if (!guardsWithinSegment(route)) return [matchOf(route)];
  const longer = sparing(
    ({ value }) => value.startsWith(path.value) && /^[^/]/.test(value.slice(path.value.length)),
  );
  return [matchOf(route), withRegex(`${longer}${escapeRegex(path.value)}[^/]`)];
}

function matchOf({ path, conditions }: Route): object {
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
