import { parseHost } from './host.ts';
import { normalPath, pathProblem, segmentCount } from './path.ts';
import type { PathPattern, Redirect } from './route.ts';

/** Why a redirect is invalid, or undefined. */
export function redirectProblem({ host, port, path }: Redirect, rule: PathPattern): string | undefined {
  if (host !== undefined && parseHost(host, 'suffix')?.kind !== 'exact') return 'it redirects to no DNS name';
  if (port !== undefined && (!Number.isInteger(port) || port < 1 || port > 65_535))
    return `${port} is no port`;
  if (path?.kind === 'prefix' && rule.kind !== 'prefix') return 'only a prefix rule can replace its prefix';
  return path && pathProblem(path.value);
}

/**
 * `code|scheme|host|port|mode|segments|path`, a value of `redirects.map`. An empty part is taken from the request; the port has
 * its colon; `segments` counts the segments of the request's path that the new prefix replaces.
 */
export function redirectText({ code, scheme, host, port, path }: Redirect, rule: PathPattern): string {
  const replacement = path === undefined ? '' : normalPath(path.value).replaceAll('|', '%7C');
  const isPrefix = path?.kind === 'prefix';
  return [
    code,
    scheme ?? '',
    host?.toLowerCase() ?? '',
    port === undefined ? '' : `:${port}`,
    path?.kind ?? '',
    isPrefix ? segmentCount(rule.value) : '',
    // Strip a prefix's trailing slash, because the rest of the request path starts with one.
    isPrefix ? replacement.replace(/\/$/, '') : replacement,
  ].join('|');
}
