import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Case, CaseRequest } from './case-table.ts';
import { send, type Answer } from './client.ts';
import { describeAnswers, describeExpected, differences, type Observation } from './compare.ts';
import { namePrefix } from './objects.ts';
import { ownAnswer } from './own-answer.ts';
import { openSite, type Site, type SiteOptions } from './site.ts';

/** The result of one request of a test case. */
export interface Row {
  readonly id: string;
  readonly request: string;
  /** `same`: as the emulated controller responds. `ours`: HAPTIC's documented difference. `failed`: neither. */
  readonly outcome: 'same' | 'ours' | 'failed';
  readonly expected: string;
  readonly answer: string;
  readonly notes: readonly string[];
}

const COPY_MS = 5_000;
/** The longest time for a burst of requests. During a slower one a rate limit refills, and more requests pass. */
const BURST_MS = 150;
const BURST_ATTEMPTS = 5;

/**
 * Sends the requests of all test cases through a real HAProxy. Returns a row for each, in the order of the table.
 * @throws Refused
 */
export async function runCases(cases: readonly Case[], options: SiteOptions): Promise<Row[]> {
  const rows = new Map<Case, Row[]>();
  for (const group of sharingASite(cases)) {
    await using site = await openSite(group, options);
    const run = async (one: Case): Promise<unknown> =>
      rows.set(one, await runCase(site, one, options.signal));
    await Promise.all(group.filter(mostlyWaits).map(run));
    for (const one of group) if (!mostlyWaits(one)) await run(one);
  }
  return cases.flatMap((one) => rows.get(one)!);
}

function mostlyWaits({ requests }: Case): boolean {
  return requests.every(
    ({ r, body, times }) => times === undefined && (r.includes('sleep=') || body !== undefined),
  );
}

function sharingASite(cases: readonly Case[]): Case[][] {
  const groups: Case[][] = [];
  for (const one of cases) {
    const group = groups.find((others) => others.every((other) => canShare(one, other)));
    if (group === undefined) groups.push([one]);
    else group.push(one);
  }
  return groups;
}

function canShare(one: Case, other: Case): boolean {
  return (
    one.controller === other.controller &&
    one.id !== other.id &&
    isDeepStrictEqual(one.settings, other.settings) &&
    one.objects.every((a) => other.objects.every((b) => a.host !== b.host && a.host !== '' && b.host !== ''))
  );
}

async function runCase(site: Site, one: Case, signal: AbortSignal): Promise<Row[]> {
  const events = site.events
    .filter(({ object }) => object.name.startsWith(namePrefix(one)))
    .map(({ reason, message }) => `${reason}: ${message}`);
  const rows: Row[] = [];
  const earlier: Answer[] = [];
  for (const written of one.requests) {
    const host = written.host ?? (one.objects[0]!.host || 'any.test');
    const request = { ...written, host, headers: withCookie(written.headers, earlier) };
    const row = {
      id: one.id,
      request: describeRequest({ ...written, host }),
      expected: describeExpected(request.expect),
    };
    try {
      const seen = await observe(site, request, events, signal);
      earlier.push(...seen.answers);
      rows.push({ ...row, answer: describeAnswers(seen.answers, request.expect), ...judge(request, seen) });
    } catch (error) {
      signal.throwIfAborted();
      rows.push({ ...row, answer: 'no answer', outcome: 'failed', notes: [(error as Error).message] });
    }
  }
  return rows;
}

/** Replaces the placeholder `<value>` or `<hash>` in request headers by the value of the last cookie that a response set. */
function withCookie(
  headers: CaseRequest['headers'] = {},
  earlier: readonly Answer[],
): Record<string, string> {
  const cookie = earlier.flatMap((answer) => answer.headers['set-cookie'] ?? []).at(-1) ?? '';
  const value = /=([^;]*)/.exec(cookie)?.[1] ?? '';
  return Object.fromEntries(
    Object.entries(headers).map(([name, text]) => [name, text.replace(/<(value|hash)>/, () => value)]),
  );
}

async function observe(
  site: Site,
  request: CaseRequest & { readonly host: string },
  events: readonly string[],
  signal: AbortSignal,
): Promise<Observation> {
  const { copy, statuses } = request.expect;
  const first = site.pods.arrivals.length;
  const arrivals = () => site.pods.arrivals.slice(first);
  for (let attempt = 1, from = request.from; ; attempt += 1, from = `127.0.200.${attempt}`) {
    const start = performance.now();
    const answers = await send(site, { ...request, from }, signal);
    const lacksCopy = (): boolean => copy !== undefined && !arrivals().some(({ to }) => to === copy.to);
    while (lacksCopy() && performance.now() - start < COPY_MS) await delay(10, undefined, { signal });
    const seen = { answers, arrivals: arrivals(), events, ports: site.ports };
    // A burst that was too slow to hit the rate limit is repeated from a new client address.
    const wasSlow =
      statuses !== undefined && request.from === undefined && performance.now() - start > BURST_MS;
    if (!wasSlow || attempt === BURST_ATTEMPTS || judge(request, seen).outcome !== 'failed') return seen;
  }
}

function judge(request: CaseRequest, seen: Observation): Pick<Row, 'outcome' | 'notes'> {
  const own = ownAnswer(request);
  const fromTheirs = differences(request.expect, seen);
  if (fromTheirs.length === 0 && !own?.isRequired) return { outcome: 'same', notes: [] };
  const reason = typeof request.ours === 'string' ? request.ours : request.note;
  const wrong = own === undefined ? fromTheirs : differences(own.expect, seen);
  if (wrong.length === 0) return { outcome: 'ours', notes: reason === undefined ? fromTheirs : [reason] };
  const unread =
    own === undefined && request.ours !== undefined ? [`"ours" has no known form: ${reason}`] : [];
  return { outcome: 'failed', notes: [...wrong, ...unread, ...seen.events.map((text) => `Event ${text}`)] };
}

function describeRequest({
  r,
  host,
  tls,
  headers = {},
  from,
  body,
  chunked,
  cert,
  times,
}: CaseRequest): string {
  const details = [
    ...Object.entries(headers).map((header) => header.join(': ')),
    from && `from ${from}`,
    body && `${body} bytes`,
    chunked && 'chunked',
    cert,
    times && `${times} times`,
  ].filter(Boolean);
  const line = r.replace(' ', () => ` ${tls ? 'https' : 'http'}://${host}`);
  return details.length === 0 ? line : `${line} (${details.join(', ')})`;
}
