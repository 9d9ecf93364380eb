import type { KubeObject } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import { backendFeaturesProblem, longestDuration } from '@haptic/routing';
import { namespaceOf } from '../api/common.ts';
import type { RuleSpec } from '../api/route.ts';
import type { Effect } from './filters.ts';

const MOST_RETRIES = 100;
/** HAProxy counts the life of a cookie in seconds. */
const SHORTEST_LIFE = 1000;

/** Translates a rule's timeouts, retry and session persistence, and selects HTTP/2 to the backends of a GRPCRoute. */
export function optionsOf(rule: RuleSpec, index: number, route: KubeObject): readonly Effect[] {
  return [
    timeoutsOf(rule),
    retryOf(rule),
    persistenceOf(rule, `${route.kind}/${namespaceOf(route)}/${route.metadata.name}/${index}`),
    route.kind === 'GRPCRoute' ? { backend: { protocol: 'http2' } } : {},
  ];
}

function timeoutsOf({ timeouts: { request, backendRequest } = {} }: RuleSpec): Effect {
  const server = backendRequest || (request ?? backendRequest);
  if (server === undefined) return {};
  return {
    features: {
      timeouts: { server: capped(server), ...(request !== undefined && { request: capped(request) }) },
    },
  };
}

const capped = (time: number): number => Math.min(time, longestDuration);

function retryOf({ retry, timeouts }: RuleSpec): Effect {
  if (retry === undefined) return {};
  const { attempts, codes: statuses, backoff: pause = 0 } = retry;
  const retries = Math.min(attempts, MOST_RETRIES);
  const afterTimeout = Boolean(timeouts?.backendRequest);
  const slow = afterTimeout ? (['timeout'] as const) : [];
  const backend = {
    retry: { retries, on: ['connect', 'reset', ...slow, ...statuses], knownMethods: true },
  } as const;
  // Prefer HAProxy's native retries, which are cheaper but support no back-off and only some statuses.
  if (pause === 0 && backendFeaturesProblem(backend) === undefined) return { backend };
  return {
    features: { backoff: { pause, retries, statuses, afterTimeout } },
    backend: { retry: { retries: 0 } },
  };
}

function persistenceOf({ sessionPersistence }: RuleSpec, ruleName: string): Effect {
  if (sessionPersistence === undefined) return {};
  const { type, name, path, isPermanent, absoluteTimeout, idleTimeout } = sessionPersistence;
  const times = {
    ...(absoluteTimeout ? { maxLife: Math.max(absoluteTimeout, SHORTEST_LIFE) } : {}),
    ...(idleTimeout ? { maxIdle: Math.max(idleTimeout, SHORTEST_LIFE) } : {}),
  };
  if (type === 'Header' && name) return { backend: { cookie: { name, asHeader: true, ...times } } };
  if (type !== 'Cookie')
    return { problem: 'sessionPersistence: expected the type Cookie, or Header with header.name' };
  const cookie = { name: name ?? `session-${sha256(ruleName).slice(0, 8)}`, path, ...times };
  const lifetime = isPermanent && absoluteTimeout ? { maxAgeSeconds: Math.ceil(absoluteTimeout / 1000) } : {};
  return { backend: { cookie: { ...cookie, httpOnly: true, secure: 'tls', ...lifetime } } };
}
