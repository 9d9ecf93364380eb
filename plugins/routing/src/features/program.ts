import { backendName } from '../backend.ts';
import { encodeText } from '../condition.ts';
import { digest } from '../digest.ts';
import { NONE } from '../incremental/index.ts';
import type { MapEntry } from '../map-entry.ts';
import { callOf } from './callee.ts';
import type { Callee, Cors, Features, Rule } from './model.ts';
import { rangesText } from './networks.ts';
import { usersId } from './passwords.ts';

/** HAProxy's buffer limits the length of a map line. */
const longestPart = 12_000;

/** The features as the Lua code reads them from `features.map`, named by a digest. */
export interface Program {
  readonly id: string;
  /** The encoded features, split over the keys `<id>`, `<id>.1`, … to fit into map lines. All values but the last end with `+`. */
  readonly entries: readonly MapEntry[];
}

/** Encodes valid features for the Lua code: JSON with percent-encoded strings, so it has no blanks or backslashes. */
export function programOf(features: Features): Program {
  const text = encoded(lowered(features));
  const id = digest(text);
  if (text.length <= longestPart)
    return { id, entries: [Object.freeze({ key: id, value: text, objects: NONE })] };
  const entries: MapEntry[] = [];
  for (let start = 0; start < text.length; start += longestPart) {
    const key = start === 0 ? id : `${id}.${entries.length}`;
    const value = text.slice(start, start + longestPart) + (start + longestPart < text.length ? '+' : '');
    entries.push(Object.freeze({ key, value, objects: NONE }));
  }
  return { id, entries };
}

const PLAIN = /^[\w/.-]*$/;

function encoded(value: unknown): string {
  if (typeof value === 'string') return `"${PLAIN.test(value) ? value : encodeText(value)}"`;
  if (typeof value !== 'object' || value === null)
    return `${(value as number | boolean | undefined) ?? null}`;
  if (Array.isArray(value)) return `[${value.map(encoded).join()}]`;
  if (value instanceof Set) return `{${[...value].map((key) => `${encoded(key)}:true`).join()}}`;
  let members = '';
  for (const name in value) {
    const member = (value as Record<string, unknown>)[name];
    if (member !== undefined) members += `${members && ','}${encoded(name)}:${encoded(member)}`;
  }
  return `{${members}}`;
}

const dropped = (): undefined => undefined;

/**
 * Converts each feature to its form in `features.map`, which the Lua code reads. Features that are not listed stay as they are. `dropped`
 * ones, such as timeouts, reach HAProxy in the route's own map entry instead.
 */
const lowerings: { readonly [K in keyof Features]: (value: NonNullable<Features[K]>) => unknown } = {
  maxBody: dropped,
  timeouts: dropped,
  hsts: dropped,
  backoff: (backoff) => ({ ...backoff, statuses: setOf(backoff.statuses) }),
  cors: loweredCors,
  rules: (rules) => rules.map(loweredRule),
  plainBackend: backendName,
  fallback: backendName,
  limits: (limits) => (limits.exempt ? { ...limits, exempt: rangesText(limits.exempt) } : limits),
  deny: rangesText,
  allow: rangesText,
  externalAuth: (auth) => ({ ...auth, to: loweredCallee(auth.to) }),
  basicAuth: (auth) => ({ ...auth, users: usersId(auth.users) }),
  mirrors: (mirrors) => mirrors.map((mirror) => ({ ...mirror, to: loweredCallee(mirror.to) })),
  errorService: ({ backend, statuses, ownOnly, headers }) => ({
    to: loweredCallee({ backend, uri: ['/', { from: 'search' }] }),
    statuses: setOf(statuses),
    ownOnly,
    headers,
  }),
};

function lowered(features: Features): object {
  const result: Partial<Record<keyof Features, unknown>> = { ...features };
  let name: keyof Features;
  for (name in features) {
    const lower = lowerings[name];
    if (lower && features[name] !== undefined) result[name] = lower(features[name] as never);
  }
  return result;
}

function setOf(statuses: readonly number[]): ReadonlySet<string> {
  return new Set(statuses.map(String).sort());
}

function loweredCallee(callee: Callee): object {
  const call = callOf(callee);
  return { ...call, backend: call?.backend && backendName(call.backend) };
}

function loweredRule({ when, action }: Rule): object {
  return {
    when: when.map((test) => ('source' in test ? { ...test, source: rangesText(test.source) } : test)),
    action,
  };
}

function loweredCors({ origins, originRegexes = [], methods, headers, expose, ...rest }: Cors): object {
  const isPattern = (origin: string): boolean => origin !== '*' && origin.includes('*');
  return Object.assign(rest, {
    echoes: rest.credentials === true && rest.allHeaders !== true,
    origins: new Set(origins.filter((origin) => !isPattern(origin)).map((origin) => origin.toLowerCase())),
    originRegexes: [...origins.filter(isPattern).map(originRegex), ...originRegexes],
    methods: methods?.join(', '),
    headers: headers?.join(', '),
    expose: expose?.join(', '),
  });
}

function originRegex(origin: string): string {
  const wildcards: Readonly<Record<string, string>> = { '*': '[a-z0-9_-]+', '**': '[a-z0-9_.-]+' };
  return `(?i)^${origin.replace(/\*\*?|\W/gu, (sign) => wildcards[sign] ?? `\\${sign}`)}$`;
}
