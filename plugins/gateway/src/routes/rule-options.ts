import type { KubeObject } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import { backendFeaturesProblem } from '@haptic/routing';
import { namespaceOf } from '../api/common.ts';
import type { RuleSpec } from '../api/route.ts';
import type { Effect } from './filters.ts';

/** Translates a rule's timeouts, retry and session persistence, and selects HTTP/2 to the backends of a GRPCRoute. */
export function optionsOf(rule: RuleSpec, index: number, route: KubeObject): readonly Effect[] {
  return [
    timeoutsOf(rule),
    retryOf(rule),
    persistenceOf(rule, `${route.kind}/${namespaceOf(route)}/${route.metadata.name}/${index}`),
    route.kind === 'GRPCRoute' ? { backend: { protocol: 'http2' } } : {},
  ];
}

function timeoutsOf({ timeouts: { request, backendRequest } = {}, retry }: RuleSpec): Effect {
  const server = backendRequest || (request ?? backendRequest);
  if (server === undefined) return {};
  return { features: { timeouts: retry && request ? { server, request } : { server } } };
}

function retryOf({ retry, timeouts }: RuleSpec): Effect {
  if (retry === undefined) return {};
  const { attempts: retries, codes: statuses, backoff: pause = 0 } = retry;
  const afterTimeout = Boolean(timeouts?.backendRequest);
  const slow = afterTimeout ? (['timeout'] as const) : [];
  const backend = { retry: { retries, on: ['connect', 'reset', ...slow, ...statuses] } } as const;
  // Prefer HAProxy's native retries, which are cheaper but support no back-off and only some statuses.
  if (pause === 0 && backendFeaturesProblem(backend) === undefined) return { backend };
  return {
    features: { backoff: { pause, retries, statuses, afterTimeout } },
    backend: { retry: { retries: 0 } },
  };
}

function persistenceOf({ sessionPersistence }: RuleSpec, ruleName: string): Effect {
  if (sessionPersistence === undefined) return {};
  const { type, cookie, header, absoluteTimeout: maxLife } = sessionPersistence;
  if (type === 'Header' && header)
    return { backend: { cookie: { name: header.name, asHeader: true, ...(maxLife ? { maxLife } : {}) } } };
  if (type !== 'Cookie')
    return { problem: 'sessionPersistence: expected the type Cookie, or Header with header.name' };
  const { name = `session-${sha256(ruleName).slice(0, 8)}`, path, lifetimeType } = cookie;
  const lifetime = maxLife
    ? { maxLife, ...(lifetimeType === 'Permanent' && { maxAgeSeconds: Math.ceil(maxLife / 1000) }) }
    : {};
  return { backend: { cookie: { name, path, httpOnly: true, secure: 'tls', ...lifetime } } };
}
