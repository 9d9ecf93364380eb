import { describeRef, type ObjectRef } from '@haptic/core/contract';
import { backendName, backendProblem } from '../backends/backend.ts';
import { compareAge, compareObjects } from '../match/precedence.ts';
import { prepareRoute, type PreparedRoute } from '../match/prepared-route.ts';
import type { Route } from '../model/route.ts';
import type { RouteWarning } from '../service.ts';
import type { UsedBackend } from '../backends/used-backend.ts';
import { checkHostTls, type ClientCheck } from './handshake-options.ts';
import type { HostTls } from './host-tls.ts';
import { hostName, isOnSharedListener } from './rule-hosts.ts';

/** How connections for one host are handled. */
export interface HostPolicy {
  readonly objects: ObjectRef[];
  readonly keywords: Map<string, string>;
  clients?: ClientCheck;
  passthrough?: { readonly backend: UsedBackend | undefined; readonly servesPlain?: boolean };
}

/** By host: `shop.test` or `*.shop.test`. */
export type HostPolicies = ReadonlyMap<string, Readonly<HostPolicy>>;

/**
 * Merges the TLS options that objects request for each host. They affect the whole host, so only the namespace with the
 * host's oldest rule may set them. Otherwise another namespace could hijack all connections through passthrough.
 */
export function hostPolicies(
  wanted: readonly HostTls[],
  routes: readonly Route[],
  warnings: RouteWarning[],
): HostPolicies {
  const oldest = oldestRoutes(new Set(wanted.flatMap(({ hosts }) => hosts)), routes);
  const policies = new Map<string, HostPolicy>();
  for (const one of wanted.toSorted((a, b) => compareObjects(a.object, a.age, b.object, b.age))) {
    const { object } = one;
    warnings.push(...checkHostTls(one).warnings);
    for (const host of one.hosts) {
      const owner = oldest.get(host)?.route.origin.object.namespace;
      const ignore = (why: string): void => {
        warnings.push({
          object,
          reason: 'TlsOptionIgnored',
          message: `TLS options for ${host} are ignored: ${why}`,
        });
      };
      if (host === '*') ignore('they need a rule with a host');
      else if (owner === object.namespace) {
        const policy = policies.get(host) ?? { objects: [], keywords: new Map<string, string>() };
        policies.set(host, policy);
        const lost = merge(policy, one);
        if (lost.length > 0)
          ignore(`${describeRef(policy.objects[0]!)} is older and decides ${lost.join(', ')}`);
      } else if (owner !== undefined) ignore(`namespace ${owner} had the host first`);
    }
  }
  return policies;
}

function oldestRoutes(
  hosts: ReadonlySet<string>,
  routes: readonly Route[],
): ReadonlyMap<string, PreparedRoute> {
  const oldest = new Map<string, PreparedRoute>();
  for (const route of routes) {
    const host = hostName(route.host);
    if (!hosts.has(host) || !isOnSharedListener(route)) continue;
    const [prepared, other] = [prepareRoute(route), oldest.get(host)];
    if ('problem' in prepared) continue;
    if (other === undefined || compareAge(prepared, other) < 0) oldest.set(host, prepared);
  }
  return oldest;
}

/** Adds the TLS options that no older object has set. Returns the names of the options that conflict. */
function merge(policy: HostPolicy, wanted: HostTls): readonly string[] {
  const { keywords, clients } = checkHostTls(wanted);
  const lost: string[] = [];
  policy.objects.push(wanted.object);
  for (const [keyword, value] of keywords) {
    if (!policy.keywords.has(keyword)) policy.keywords.set(keyword, value);
    else if (policy.keywords.get(keyword) !== value) lost.push(keyword);
  }
  // HAProxy cannot check clients of a connection that it does not decrypt.
  if (clients !== undefined && policy.passthrough === undefined) policy.clients ??= clients;
  if (wanted.passthrough !== undefined) {
    const backend = passthroughBackend(wanted);
    if (policy.clients === undefined) policy.passthrough ??= { ...wanted.passthrough, backend };
    if (policy.passthrough?.backend?.name !== backend?.name) lost.push('passthrough');
  }
  return lost;
}

const backends = new WeakMap<HostTls, UsedBackend>();

function passthroughBackend(wanted: HostTls): UsedBackend | undefined {
  const backend = wanted.passthrough?.backend;
  if (backend === undefined || backendProblem(backend) !== undefined) return undefined;
  if (!backends.has(wanted)) {
    // Ignore server options derived from the Service: `appProtocol: https` would encrypt passthrough traffic twice.
    const { namespace, service, port, serverKeywords = [] } = backend;
    const ref = { namespace, service, port, serverKeywords, profile: 'passthrough' };
    backends.set(wanted, { name: backendName(ref), ref, objects: [wanted.object] });
  }
  return backends.get(wanted);
}
