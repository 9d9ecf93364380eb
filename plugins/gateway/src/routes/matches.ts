import type { Condition, PathPattern, Route } from '@haptic/routing';
import type { Match } from '../api/route.ts';

const LONGEST_METHOD = 1024;

export function matchOf({ path, method, headers, queryParams }: Match): Pick<Route, 'path' | 'conditions'> {
  return {
    path: typeof method === 'object' ? grpcPath(method) : httpPath(path),
    conditions: [
      ...(typeof method === 'string' ? [{ kind: 'method' as const, value: method }] : []),
      ...conditionsOf(
        'header',
        headers.map((header) => ({ ...header, name: header.name.toLowerCase() })),
      ),
      ...conditionsOf('query', queryParams),
    ],
  };
}

function httpPath({ type, value }: Match['path']): PathPattern {
  if (type === 'RegularExpression') return { kind: 'regex', value: `(?:${value})$` };
  return { kind: type === 'Exact' ? 'exact' : 'prefix', value };
}

/**
 * A match with a service ranks above one with a method alone. So of the regular expressions, only those for both precede the prefix of a
 * service.
 */
function grpcPath({ type, service, method }: Extract<Match['method'], object>): PathPattern {
  if (type === 'Exact' && (service !== '' || method === ''))
    return method === ''
      ? { kind: 'prefix', value: `/${service}` }
      : { kind: 'exact', value: `/${service}/${method}` };
  const [first, second] = [service, method].map((part) => part.replace(/^\^|\$$/g, '') || '[^/]+');
  return {
    kind: 'regex',
    value: `/(?:${first})/(?:${second})$`,
    writtenLength: service.length * (LONGEST_METHOD + 1) + method.length,
    ...((service === '' || method === '') && { followsPrefixes: true }),
  };
}

/** Converts header or query matches to conditions. Of several with the same name, only the first counts. */
function conditionsOf(kind: 'header' | 'query', matches: Match['headers']): readonly Condition[] {
  return matches
    .filter((match) => matches.find(({ name }) => name === match.name) === match)
    .map(({ name, type, value }) => ({ kind, name, value, match: type === 'Exact' ? 'exact' : 'regex' }));
}
