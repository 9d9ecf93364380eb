import { frozenRecord } from '@haptic/core/tools';
import { backendName } from '../backend.ts';
import { encodeText } from '../condition.ts';
import { digest } from '../digest.ts';
import { NONE } from '../incremental/index.ts';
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
  const text = encoded(lowered(features));
  const id = digest(text);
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
  if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null);
  if (Array.isArray(value)) return `[${value.map(encoded).join()}]`;
  let members = '';
  for (const name in value) {
    const member = (value as Record<string, unknown>)[name];
    if (member !== undefined) members += `${members && ','}${encoded(name)}:${encoded(member)}`;
  }
  return `{${members}}`;
}

/** Precomputes values for the Lua code, and drops those that the route's map value already has. */
function lowered(features: Features): Partial<Record<keyof Features, unknown>> {
  const { cors, rules, fallback, limits, externalAuth, basicAuth, mirrors, errorService } = features;
  const replaced: Partial<Record<keyof Features, unknown>> = {
    maxBody: undefined,
    backoff: features.backoff && { ...features.backoff, statuses: setOf(features.backoff.statuses) },
    timeouts: undefined,
    hsts: undefined,
    cors: cors && loweredCors(cors),
    rules: rules?.map(loweredRule),
    plainBackend: features.plainBackend && backendName(features.plainBackend),
    fallback: fallback && backendName(fallback),
    limits: limits?.exempt ? { ...limits, exempt: ranges(limits.exempt) } : limits,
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
  const result: typeof replaced = { ...features };
  for (const name of Object.keys(features) as (keyof Features)[])
    if (name in replaced) result[name] = replaced[name];
  return result;
}

function ranges(networks: Networks | undefined): string | undefined {
  return networks && rangesText(networks);
}

function setOf(keys: readonly (string | number)[]): object {
  return frozenRecord(keys.map((key) => [String(key), true]));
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
    origins: setOf(origins.filter((origin) => !isPattern(origin)).map((origin) => origin.toLowerCase())),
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
