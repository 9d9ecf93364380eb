import type { IncomingHttpHeaders } from 'node:http';
import type { Seen } from './exchange.ts';
import type { Sample } from './samples.ts';

/** `opened`: a pod gets a request that was refused. `answer`: another status, Service or path. `details`: other headers or texts. */
export interface Difference {
  readonly kind: 'opened' | 'answer' | 'details';
  readonly details: readonly string[];
}

/** They differ from one request to the next, or follow from the body. */
const PASSING = new Set([
  'date',
  'connection',
  'keep-alive',
  'content-length',
  'transfer-encoding',
  'alt-svc',
]);

export function describeSeen({ status, headers, pod }: Seen): string {
  if (status === 0) return 'no answer';
  if (pod) return `${status} from ${pod.service} (${pod.line})`;
  return headers.location === undefined ? `${status}` : `${status} to ${headers.location}`;
}

/** @param shares Whether two Services share the requests of a route by weight, so that either may get one. */
export function differenceOf(
  { route, tls, host, path, isBeside }: Sample,
  before: Seen,
  after: Seen,
  shares: (one: string, other: string) => boolean,
): Difference | undefined {
  // Whether a rate limit refuses a request depends on the moment.
  const { limits } = route.features ?? {};
  if (limits && [before.status, after.status].includes(limits.status ?? 429)) return undefined;
  if (before.status >= 300 && before.status !== 404 && !before.pod && after.pod)
    return { kind: 'opened', details: [] };
  if (
    before.pod &&
    after.pod &&
    before.pod.service !== after.pod.service &&
    shares(before.pod.service, after.pod.service)
  )
    return undefined;
  if (!tls && after.status === 404 && before.headers.location?.startsWith(`https://${host}/`) && isBeside)
    return { kind: 'details', details: ['a path without a rule gets 404 and no redirect to https'] };
  if (route.path.partial && path === `${route.path.value}x` && describeSeen(before) !== describeSeen(after))
    return { kind: 'details', details: ['the rule matches whole segments only'] };
  if (describeSeen(before) !== describeSeen(after)) return { kind: 'answer', details: [] };
  const details = [
    ...changedHeaders('the pod', before.pod?.headers, after.pod?.headers),
    ...changedHeaders('the client', before.headers, after.headers),
    ...(before.body === after.body ? [] : ['the client gets another text']),
  ];
  return details.length > 0 ? { kind: 'details', details } : undefined;
}

function changedHeaders(
  who: string,
  before: IncomingHttpHeaders = {},
  after: IncomingHttpHeaders = {},
): readonly string[] {
  return Object.keys({ ...before, ...after })
    .filter((name) => !PASSING.has(name) && steady(name, before) !== steady(name, after))
    .map((name) => `${who} gets ${name in after ? (name in before ? 'another' : 'a new') : 'no'} ${name}`);
}

/** The value without random ids, the values of affinity cookies, and dates. */
function steady(name: string, headers: IncomingHttpHeaders): string | undefined {
  const values = [headers[name] ?? []].flat();
  const texts =
    name === 'set-cookie'
      ? values.map((one) => one.replace(/=[^;]*/, '').replace(/expires=[^;]*/i, ''))
      : values;
  return name in headers
    ? texts.join().replace(/[\da-f]{8}(?:-?[\da-f]{4}){3}-?[\da-f]{12}/gi, '')
    : undefined;
}
