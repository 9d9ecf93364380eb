import type { Candidate } from './candidate.ts';
import type { Assigned, MayServe } from './hosts.ts';
import { wildcardOf } from './wildcard.ts';

/** HAProxy prefers a certificate of an earlier key type, even if only the later one is for the exact host. */
const PREFERRED = ['ec', 'rsa'];
/** HAProxy refuses a line with more than 2048 words. */
export const MOST_EXCEPTIONS = 1000;

/** Finds the hosts below a wildcard that must not get its certificate. */
export type ExceptionsOf = (wildcard: string, candidate: Candidate) => readonly string[];

/**
 * Excepts hosts whose own certificates have a less preferred key type, and hosts for which tenancy forbids the certificate.
 *
 * @param ruleHosts All hosts with rules, such as `a.shop.test`.
 */
export function exceptionsIn(
  assigned: readonly Assigned[],
  mayServe: MayServe,
  ruleHosts: () => Iterable<string>,
): ExceptionsOf {
  if (!assigned.some(({ hosts }) => hosts.some(({ name }) => name.startsWith('*')))) return () => [];
  const names = assigned.flatMap(({ candidate, hosts }) => {
    return hosts.map(({ name }) => ({ name, rank: rankOf(candidate) }));
  });
  /** By wildcard: the hosts below it, with the best rank of their own certificates. */
  const below = new Map<string, Map<string, number>>();
  for (const { name } of names) if (name.startsWith('*')) below.set(name, new Map());
  const hostsBeside = (host: string): Map<string, number> | undefined =>
    host.startsWith('*') ? undefined : below.get(wildcardOf(host));
  for (const { name, rank } of names) {
    const hosts = hostsBeside(name);
    hosts?.set(name, Math.min(rank, hosts.get(name) ?? rank));
  }
  for (const host of ruleHosts()) {
    const hosts = hostsBeside(host);
    // Hosts without a certificate of their own get that of the wildcard.
    if (hosts?.has(host) === false) hosts.set(host, -1);
  }
  return (wildcard, candidate) =>
    [...(below.get(wildcard) ?? [])]
      .filter(([host, rank]) => {
        return rank > rankOf(candidate) || !mayServe(host, candidate.claim.object.namespace);
      })
      .map(([host]) => host)
      .toSorted()
      .slice(0, MOST_EXCEPTIONS);
}

function rankOf({ keyType }: Candidate): number {
  const rank = PREFERRED.indexOf(keyType);
  return rank < 0 ? PREFERRED.length : rank;
}
