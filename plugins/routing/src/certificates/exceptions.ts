import { NONE, type Input } from '@haptic/collections';
import type { CertificateCandidate } from './candidate.ts';
import type { Assignment, MayServe } from './hosts.ts';
import type { HostsBelow } from './rule-hosts.ts';
import { isWildcard, wildcardOf } from './wildcard.ts';

/** Key types in HAProxy's order of preference. It picks an EC wildcard certificate even over an exact RSA one. */
const PREFERRED = ['ec', 'rsa'];
/** Maximum number of negative SNI filters on a crt-list line, since HAProxy refuses more than 2048 words. */
export const MOST_EXCEPTIONS = 1000;

/** Finds the hosts below a wildcard that must not get its certificate. */
export type ExceptionsOf = (wildcard: string, candidate: CertificateCandidate) => readonly string[];

/**
 * Finds the hosts to exclude from a wildcard certificate: those whose own certificate would lose to it by key type (HAProxy prefers EC
 * to RSA), and those that the wildcard's namespace may not serve.
 */
export function exceptionsIn(
  { winners }: Assignment,
  tenancy: Input<MayServe | undefined>,
  ruleHosts: HostsBelow,
): ExceptionsOf {
  /** For each wildcard, the hosts that it covers, each with the most preferred key type among its own certificates. */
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

const rankOf = ({ keyType }: CertificateCandidate): number => keyTypeRank(keyType);

/** The lower the rank, the more HAProxy prefers the key type. */
export function keyTypeRank(keyType: string): number {
  const rank = PREFERRED.indexOf(keyType);
  return rank < 0 ? PREFERRED.length : rank;
}
