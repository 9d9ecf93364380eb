import { encodeText } from '../condition.ts';
import { orBefore, perObject } from '../incremental/index.ts';
import { callOf, type Call } from './callee.ts';
import { flagsOf } from './flags.ts';
import type { Callee, Features } from './model.ts';
import { programOf, type Program } from './program.ts';
import { featuresProblem } from './schema.ts';
import { longestDuration } from './value-schemas.ts';

/** The compiled form of features. It does not depend on the route, so routes can share it. */
export interface CompiledFeatures {
  readonly features: Features;
  readonly program: Program;
  readonly protects: boolean;
  /** Letters that switch on groups of frontend rules for the route's requests. The template library `features` has an ACL for each. */
  readonly flags: string;
  /**
   * Part of the route's map value:
   * `<id in features.map>|<body limit>|<HSTS>|<server timeout>|<tunnel timeout>|<request timeout>`.
   */
  readonly fields: string;
  /** Appended to `namespace/kind/name` to form the key of the route's rate and connection counters. Undefined if it needs none. */
  readonly counters: string | undefined;
  readonly replacesPrefix: boolean;
  /** Servers that HAProxy calls besides the route's targets, such as auth services and mirrors. */
  readonly calls: readonly (Call & { readonly role: string })[];
}

type Result = CompiledFeatures | { readonly problem: string };

/** Limits a route's encoded features to about 1 MB, because each HAProxy thread parses them on first use. */
const mostParts = 80;

/** Whether the features restrict access. The host then refuses ambiguous paths, such as with `%2F`, that could bypass them. */
export function protects({ closed, limits, deny, allow, externalAuth, basicAuth, rules }: Features): boolean {
  return (
    (closed ?? limits ?? deny ?? allow ?? externalAuth ?? basicAuth) !== undefined ||
    rules?.some(({ action }) => action.kind === 'respond' && action.status >= 400) === true
  );
}

/** A cache of recent small results, since many objects have equal features. */
const byContent = new Map<string, Result>();

/** Validates a route's features (auth, rewrites, …) and encodes them for HAProxy's maps. Undefined if none is set. */
export const compileFeatures = perObject((features: Features): Result | undefined => {
  if (Object.keys(features).length === 0) return undefined;
  const content = JSON.stringify(features);
  const result = byContent.get(content) ?? compile(features);
  if (byContent.size >= 256) byContent.clear();
  if (content.length < 8192) byContent.set(content, result);
  return result;
});

function compile(features: Features): Result {
  const problem = featuresProblem(features);
  if (problem !== undefined) return { problem };
  const program = programOf(features);
  if (program.entries.length > mostParts) return { problem: 'its features take more than 1 MB together' };
  const { maxBody, hsts, limits, basicAuth, rewrites } = features;
  const calls = callsOf(features);
  return {
    features,
    program,
    protects: protects(features),
    flags: flagsOf(features),
    fields: [
      program.id,
      maxBody?.bytes,
      hsts === '' ? '-' : hsts && encodeText(hsts),
      timesText(features),
    ].join('|'),
    counters: limits || basicAuth || calls.length > 0 ? ratesKey(features) : undefined,
    replacesPrefix: rewrites?.some(({ kind }) => kind === 'prefix') === true,
    calls,
  };
}

function timesText({ timeouts: { server, tunnel, request } = {} }: Features): string {
  const attempt =
    server === undefined || request === undefined
      ? (server ?? request)
      : Math.min(timeout(server), timeout(request));
  return `${timeText(attempt)}|${timeText(tunnel)}|${timeText(request)}`;
}

function timeText(milliseconds: number | undefined): number | '' {
  return milliseconds === undefined ? '' : timeout(milliseconds);
}

/** A key for the rate limit buckets, so that rules of one object with different rates do not share them. */
function ratesKey({ limits }: Features): string {
  return (limits?.rates ?? [])
    .map(({ requests, period, burst }) => `/${requests}-${period}-${burst}`)
    .join('');
}

function timeout(milliseconds: number): number {
  // At most half of HAProxy's longest time-out: it compares times by their signed difference, which must not overflow.
  return Math.min(milliseconds || Infinity, longestDuration >> 1);
}

function callsOf({
  externalAuth,
  mirrors = [],
  fallback,
  plainBackend,
  errorService,
}: Features): CompiledFeatures['calls'] {
  const calls: CompiledFeatures['calls'][number][] = [];
  const add = (role: string, callee: Callee): void => void calls.push({ ...callOf(callee)!, role });
  if (externalAuth) add('auth service', externalAuth.to);
  if (fallback) add('fallback', { backend: fallback });
  if (plainBackend) add('Service', { backend: plainBackend });
  if (errorService) add('error service', errorService);
  for (const { to } of mirrors) add('mirror', to);
  return orBefore(calls);
}
