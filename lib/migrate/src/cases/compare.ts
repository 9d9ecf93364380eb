import type { IncomingHttpHeaders } from 'node:http';
import type { Expectation } from './case-table.ts';
import type { Answer } from './client.ts';
import type { Arrival } from './pods.ts';

/** The responses, requests at pods and Events that one request of a test case caused. */
export interface Observation {
  readonly answers: readonly Answer[];
  /** The requests that all pods received since this test request was sent. */
  readonly arrivals: readonly Arrival[];
  /** Events on the Ingresses of the test case. */
  readonly events: readonly string[];
  readonly ports: { readonly http: number; readonly https: number };
}

/** These headers grant access, so an answer may have them only if they are expected. */
const GRANTS = ['access-control-allow-origin', 'access-control-allow-credentials'];

/** Tolerance for traffic shares, in standard deviations. A correct random split exceeds it about once in a million runs. */
const DEVIATIONS = 5;

/** How an observation differs from an expectation, in sentences. */
export function differences(expected: Expectation, seen: Observation): string[] {
  const { event, copy } = expected;
  const found = [
    ...seen.answers.flatMap((answer) => ofAnswer(expected, answer, seen)),
    ...ofCounts(expected, seen.answers),
  ];
  if (event !== undefined && !seen.events.some((text) => text.includes(event)))
    found.push(event === '' ? 'no Event' : `no Event with "${event}"`);
  if (copy !== undefined) {
    const arrival = seen.arrivals.find(({ to }) => to === copy.to);
    found.push(
      ...unequal(`path of the copy at ${copy.to}`, copy.path, arrival?.path),
      // Strips the port that the test runner added to the mirror URL.
      ...unequal('host of the copy', copy.host, arrival?.headers.host?.replace(/:\d+$/, '')),
    );
  }
  return [...new Set(found)];
}

function ofAnswer(
  expected: Expectation,
  { status, headers, body, arrival }: Answer,
  { ports }: Observation,
): string[] {
  const wrongStatus = unequal('status', expected.status, status);
  if (wrongStatus.length > 0) return wrongStatus;
  if (expected.podWithout !== undefined && arrival === undefined) return ['no pod got the request'];
  const unexpected = GRANTS.filter((name) => !new Headers(expected.headers).has(name));
  // Cases expect ports 80 and 443, but the test HAProxy listens on random ports.
  const port = arrival?.headers['x-forwarded-port'];
  const usual = { [ports.http]: '80', [ports.https]: '443' }[Number(port)] ?? port;
  // Treat a missing `Connection` header at the pod as `keep-alive`: HAProxy omits this default of HTTP/1.1.
  const implied = arrival && expected.pod?.['connection'] ? { connection: 'keep-alive' } : {};
  return [
    ...unequal('Service', expected.to, arrival?.to),
    ...unequal('path at the pod', expected.path, arrival?.path),
    ...unequal('body', expected.body, body),
    ...ofHeaders('header', headers, expected.headers, [...(expected.without ?? []), ...unexpected]),
    ...ofHeaders(
      'at the pod,',
      { ...implied, ...arrival?.headers, 'x-forwarded-port': usual },
      expected.pod,
      expected.podWithout,
    ),
  ];
}

function ofHeaders(
  label: string,
  headers: IncomingHttpHeaders,
  wanted: Record<string, string> = {},
  unwanted: readonly string[] = [],
): string[] {
  const valuesOf = (name: string): string[] => [headers[name.toLowerCase()] ?? []].flat();
  return [
    ...Object.entries(wanted)
      .filter(([name, value]) => !valuesOf(name).some((seen) => fits(name, value, seen)))
      .flatMap(([name, value]) => unequal(`${label} ${name}`, value, valuesOf(name)[0])),
    ...unwanted.flatMap((name) =>
      valuesOf(name).map((value) => `${label} ${name} is "${value}", expected none`),
    ),
  ];
}

/** `<value>` and `<hash>` stand for any text. */
function fits(name: string, wanted: string, seen: string): boolean {
  const plain =
    name.toLowerCase() === 'set-cookie' ? cookieAsStored : CORS_LIST.test(name) ? listAsRead : String;
  const parts = plain(wanted).split(/<(?:value|hash)>/);
  const pattern = parts.map((part) => part.replaceAll(/\W/g, '\\$&')).join('[^;]*');
  return new RegExp(`^${pattern}$`).test(plain(seen));
}

const CORS_LIST = /^access-control-\w+-(?:headers|methods)$/i;
const listAsRead = (list: string): string => list.replaceAll(/ *, */g, ',');

/** Normalises a Set-Cookie value as browsers read it: attribute order and name case are ignored, and the last duplicate wins. */
function cookieAsStored(cookie: string): string {
  const [pair, ...rest] = cookie.split(/;\s*/);
  const attributes = new Map(
    rest.map((text) => text.split('=')).map(([name = '', ...value]) => [name.toLowerCase(), value.join('=')]),
  );
  return [pair, ...[...attributes].map((entry) => entry.join('=')).toSorted()].join(';');
}

function ofCounts({ statuses, share = {} }: Expectation, answers: readonly Answer[]): string[] {
  const shares = Object.entries(share).flatMap(([to, wanted]) => {
    const seen = answers.filter(({ arrival }) => arrival?.to === to).length / answers.length;
    const tolerance = DEVIATIONS * Math.sqrt((wanted * (1 - wanted)) / answers.length);
    return Math.abs(seen - wanted) <= tolerance ? [] : unequal(`share of ${to}`, wanted, seen);
  });
  return [
    ...shares,
    ...unequal('count', statuses && describeCounts(statuses), describeCounts(countsOf(answers))),
  ];
}

function unequal(what: string, wanted: unknown, seen: unknown): string[] {
  if (wanted === undefined || wanted === seen) return [];
  return [`${what} is ${JSON.stringify(seen) ?? 'missing'}, expected ${JSON.stringify(wanted)}`];
}

function countsOf(answers: readonly Answer[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { status } of answers) counts[status] = (counts[status] ?? 0) + 1;
  return counts;
}

function describeCounts(counts: Record<string, number>): string {
  return Object.entries(counts)
    .map(([status, count]) => `${count} × ${status}`)
    .join(', ');
}

/** The gist of an expectation: `200 app /new`, `308 https://shop.test/`. */
export function describeExpected({ status, statuses, share = {}, to, path, headers }: Expectation): string {
  const shares = Object.entries(share).map(([name, part]) => `${Math.round(part * 100)} % to ${name}`);
  return [status, statuses && describeCounts(statuses), ...shares, to, path, headers?.['location']]
    .filter(Boolean)
    .join(' ');
}

export function describeAnswers(answers: readonly Answer[], { share }: Expectation): string {
  if (share !== undefined) {
    const partOf = (to: string): number =>
      answers.filter(({ arrival }) => arrival?.to === to).length / answers.length;
    return describeExpected({ share: Object.fromEntries(Object.keys(share).map((to) => [to, partOf(to)])) });
  }
  if (answers.length > 1) return describeCounts(countsOf(answers));
  const { status, arrival, headers } = answers[0]!;
  return describeExpected({
    status,
    to: arrival?.to,
    path: arrival?.path,
    headers: { location: headers.location ?? '' },
  });
}
