import { joined, NONE, type Input, type List } from '@haptic/collections';
import type { MapEntry } from '../model/map-entry.ts';
import type { CertificateCandidate } from './candidate.ts';
import type { CertificateClaim } from './claim.ts';
import type { MayServe } from './hosts.ts';
import type { HostsBelow, NamespacesOn } from './rule-hosts.ts';
import { isWildcard, wildcardOf } from './wildcard.ts';

/** Map entries that say which hosts have a certificate (`yes`). A host without one under a `yes` wildcard gets `no`. */
export function secureHosts(
  candidates: List<CertificateCandidate>,
  claims: List<CertificateClaim>,
  mayServe: Input<MayServe | undefined>,
  namespacesOn: Input<NamespacesOn>,
  ruleHosts: HostsBelow,
): List<MapEntry> {
  const byHost = candidates
    .flatMap((candidate) => entriesOf(candidate, mayServe.value, namespacesOn.value))
    .concat(
      claims.flatMap((claim) =>
        claim.httpsHosts
          ? entriesOf({ claim, hosts: claim.httpsHosts }, mayServe.value, namespacesOn.value)
          : NONE,
      ),
    )
    .groupBy(({ key }) => key);
  const secure = byHost.map((entries) => entries[0]);
  const insecure = secure
    .flatMap(({ key }) => (isWildcard(key) ? ruleHosts(key) : NONE))
    .map<MapEntry>((key) => {
      const [wildcard] = byHost.has(key) ? NONE : byHost.get(wildcardOf(key));
      return wildcard && Object.freeze({ ...wildcard, key, value: 'no' });
    });
  return secure.concat(insecure);
}

/**
 * The hosts for which an object asks for https, as far as tenancy lets it. It does not matter whether its certificate is the one served:
 * if that lost, the host has the winner's.
 */
function entriesOf(
  { claim: { object }, hosts }: Pick<CertificateCandidate, 'claim' | 'hosts'>,
  mayServe: MayServe | undefined,
  namespacesOn: NamespacesOn,
): readonly MapEntry[] {
  const objects = [object];
  const routed = hosts.map(({ name, rules, hasWiderRoute }) =>
    hasWiderRoute && fallsThrough(name, object.namespace, namespacesOn) ? [...rules, name] : rules,
  );
  return joined(routed)
    .filter((host) => mayServe?.(host, object.namespace) !== false)
    .map((key) => Object.freeze({ key, value: 'yes', objects }));
}

/** Whether requests for a host can reach the wider routes of a namespace. They cannot if only other namespaces have rules for the host. */
function fallsThrough(host: string, namespace: string, namespacesOn: NamespacesOn): boolean {
  const exact = namespacesOn(host);
  const owners = exact.length > 0 ? exact : namespacesOn(wildcardOf(host));
  return owners.length === 0 || owners.includes(namespace);
}
