import { backendName } from '../backend.ts';
import { encodeText } from '../condition.ts';
import { digest } from '../digest.ts';
import type { MapEntry } from '../map-entry.ts';
import { callOf } from './callee.ts';
import type { Callee, Cors, Features, Networks, Rule } from './model.ts';
import { rangesText } from './networks.ts';
import { usersId } from './passwords.ts';

/** HAProxy's buffer limits the length of a map line. */
const longestPart = 12_000;

/** The features as the Lua code reads them from `features.map`, named by a digest. */
export interface Program {
  readonly id: string;
  /** The keys are `<id>`, `<id>.1`, …. All values but the last end with `+`. */
  readonly entries: readonly MapEntry[];
}

/** A program is JSON with percent-encoded strings, so it has no blanks and no backslashes. Expects valid features. */
export function programOf(features: Features): Program {
  const text = JSON.stringify(lowered(features)).replace(/"(?:[^"\\]|\\.)*"/g, (literal) => {
    return /^"[\w/.-]*"$/.test(literal) ? literal : `"${encodeText(JSON.parse(literal) as string)}"`;
  });
  const id = digest(text);
  const count = Math.ceil(text.length / longestPart);
  const entries = Array.from({ length: count }, (_, index) => ({
    key: index === 0 ? id : `${id}.${index}`,
    value: text.slice(index * longestPart, (index + 1) * longestPart) + (index + 1 < count ? '+' : ''),
    objects: [],
  }));
  return { id, entries };
}

/** Precomputes values for the Lua code, and drops those that the route's map value already has. */
function lowered(features: Features): Partial<Record<keyof Features, unknown>> {
  const { cors, rules, fallback, limits, externalAuth, basicAuth, mirrors, errorService } = features;
  return {
    ...features,
    maxBody: undefined,
    backoff: features.backoff && { ...features.backoff, statuses: setOf(features.backoff.statuses) },
    timeouts: undefined,
    hsts: undefined,
    cors: cors && loweredCors(cors),
    rules: rules?.map(loweredRule),
    fallback: fallback && backendName(fallback),
    limits: limits && { ...limits, exempt: ranges(limits.exempt) },
    deny: ranges(features.deny),
    allow: ranges(features.allow),
    externalAuth: externalAuth && { ...externalAuth, to: loweredCallee(externalAuth.to) },
    basicAuth: basicAuth && { ...basicAuth, users: usersId(basicAuth.users) },
    mirrors: mirrors?.map((mirror) => ({ ...mirror, to: loweredCallee(mirror.to) })),
    errorService: errorService && {
      to: loweredCallee({ backend: errorService.backend, uri: ['/', { from: 'search' }] }),
      statuses: setOf(errorService.statuses),
      ownOnly: errorService.ownOnly,
      headers: errorService.headers,
    },
  };
}

function ranges(networks: Networks | undefined): string | undefined {
  return networks && rangesText(networks);
}

function setOf(keys: readonly (string | number)[]): object {
  return Object.fromEntries(keys.map((key) => [key, true]));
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
  return {
    ...rest,
    echoes: rest.credentials === true && rest.allHeaders !== true,
    origins: setOf(origins.filter((origin) => !isPattern(origin)).map((origin) => origin.toLowerCase())),
    originRegexes: [...origins.filter(isPattern).map(originRegex), ...originRegexes],
    methods: methods?.join(', '),
    headers: headers?.join(', '),
    expose: expose?.join(', '),
  };
}

function originRegex(origin: string): string {
  const wildcards: Readonly<Record<string, string>> = { '*': '[a-z0-9_-]+', '**': '[a-z0-9_.-]+' };
  return `(?i)^${origin.replace(/\*\*?|\W/gu, (sign) => wildcards[sign] ?? `\\${sign}`)}$`;
}
