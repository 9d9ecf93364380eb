import { joined, NONE, type Input, type List } from '../incremental/index.ts';
import type { MapEntry } from '../map-entry.ts';
import type { Candidate } from './candidate.ts';
import type { MayServe } from './hosts.ts';
import type { HostsBelow } from './rule-hosts.ts';
import { isWildcard, wildcardOf } from './wildcard.ts';

/** Map entries that say which hosts have a certificate (`yes`). A host without one under a `yes` wildcard gets `no`. */
export function secureHosts(
  candidates: List<Candidate>,
  mayServe: Input<MayServe | undefined>,
  ruleHosts: HostsBelow,
): List<MapEntry> {
  const byHost = candidates
    .flatMap((candidate) => entriesOf(candidate, mayServe.value))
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
  { claim: { object }, hosts }: Candidate,
  mayServe: MayServe | undefined,
): readonly MapEntry[] {
  const objects = [object];
  return joined(hosts.map(({ rules }) => rules))
    .filter((host) => mayServe?.(host, object.namespace) !== false)
    .map((key) => Object.freeze({ key, value: 'yes', objects }));
}
