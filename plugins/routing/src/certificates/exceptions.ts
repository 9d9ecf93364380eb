import { NONE, type Input } from '../incremental/index.ts';
import type { Candidate } from './candidate.ts';
import type { Assignment, MayServe } from './hosts.ts';
import type { HostsBelow } from './rule-hosts.ts';
import { isWildcard, wildcardOf } from './wildcard.ts';

/** HAProxy prefers a certificate of an earlier key type, even if only the later one is for the exact host. */
const PREFERRED = ['ec', 'rsa'];
/** HAProxy refuses a line with more than 2048 words. */
export const MOST_EXCEPTIONS = 1000;

/** Finds the hosts below a wildcard that must not get its certificate. */
export type ExceptionsOf = (wildcard: string, candidate: Candidate) => readonly string[];

/** Excepts hosts whose own certificates have a less preferred key type, and hosts for which tenancy forbids the certificate. */
export function exceptionsIn(
  { winners }: Assignment,
  tenancy: Input<MayServe | undefined>,
  ruleHosts: HostsBelow,
): ExceptionsOf {
  /** By wildcard: the hosts below it, with the best rank of their own certificates. */
  const ranked = winners
    .map((offers) => ({
      host: offers[0]!.host,
      rank: Math.min(...offers.map(({ candidate }) => rankOf(candidate))),
    }))
    .groupBy(({ host }) => wildcardOf(host));
  return (wildcard, candidate) => {
    if (!isWildcard(wildcard)) return NONE;
    const [below, own, mayServe] = [ranked.get(wildcard), rankOf(candidate), tenancy.value];
    const outranked = below.filter(({ rank }) => rank > own).map(({ host }) => host);
    const forbidden = mayServe
      ? [...below.map(({ host }) => host), ...ruleHosts(wildcard)].filter(
          (host) => !mayServe(host, candidate.claim.object.namespace),
        )
      : NONE;
    return [...new Set([...outranked, ...forbidden])]
      .filter((host) => !isWildcard(host))
      .sort()
      .slice(0, MOST_EXCEPTIONS);
  };
}

function rankOf({ keyType }: Candidate): number {
  const rank = PREFERRED.indexOf(keyType);
  return rank < 0 ? PREFERRED.length : rank;
}
