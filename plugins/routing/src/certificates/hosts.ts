import { describeRef } from '@haptic/core/contract';
import { joined, NONE, type Groups, type Input, type List } from '@haptic/collections';
import type { RouteWarning } from '../service.ts';
import { compareClaims, warned, type CertificateCandidate } from './candidate.ts';
import type { SecureHost } from './claim.ts';
import type { NamespacesOn } from './rule-hosts.ts';
import { isWildcard } from './wildcard.ts';

export interface Assigned {
  readonly candidate: CertificateCandidate;
  /** The hosts for which this certificate was chosen. */
  readonly hosts: readonly SecureHost[];
  readonly warnings: readonly RouteWarning[];
}

/** A certificate for one host. */
export interface Offer {
  readonly host: string;
  readonly candidate: CertificateCandidate;
}

export interface Assignment {
  readonly assigned: List<Assigned>;
  /** The certificates that are served, by host. */
  readonly winners: Groups<string, Offer>;
}

/** Whether the setting `tenancy.hosts` lets a namespace supply the certificate for a host. */
export type MayServe = (host: string, namespace: string) => boolean;

/**
 * Gives each host one certificate of each key type. If several objects name different Secrets for a host, the oldest object decides;
 * namespaces with routes for the host come first. Only its namespace may add further key types: HAProxy prefers ECDSA, so a younger
 * ECDSA certificate displaces an older RSA one.
 */
export function assignHosts(
  candidates: List<CertificateCandidate>,
  mayServe: Input<MayServe | undefined>,
  namespacesOn: Input<NamespacesOn>,
): Assignment {
  const offers = candidates
    .flatMap((candidate) => offersOf(candidate, candidate.hosts))
    .filter(({ host, candidate }) => mayServe.value?.(host, namespaceOf(candidate)) !== false);
  // A grouping of its own: a reducer sees one chunk at a time, so it cannot know which namespace has the oldest offer.
  const rivals = offers.groupBy(({ host }) => host, oldestOfEachNamespace);
  const supplierOf = (host: string): string | undefined => {
    const namespaces = rivals.get(host).map(({ candidate }) => namespaceOf(candidate));
    const users = namespaces.length > 1 ? namespacesOn.value(host) : NONE;
    return namespaces.find((namespace) => users.includes(namespace)) ?? namespaces[0];
  };
  const stranded = (candidate: CertificateCandidate): readonly SecureHost[] =>
    candidate.hosts.some(({ name }) => isWildcard(name))
      ? strandedHosts(candidate, supplierOf, namespacesOn.value)
      : NONE;
  const fallbacks = candidates.flatMap((candidate) => offersOf(candidate, stranded(candidate)));
  const rescued = fallbacks.groupBy(({ host }) => host);
  const winners = offers
    .filter(({ host, candidate }) => supplierOf(host) === namespaceOf(candidate) && !rescued.has(host))
    .concat(fallbacks)
    .groupBy(({ host }) => host, oldestByKeyType);
  const assigned = candidates.map((candidate) =>
    assign(candidate, joined([candidate.hosts, stranded(candidate)]), winners),
  );
  return { winners, assigned };
}

/**
 * The rule hosts below the candidate's wildcards that would get no certificate, or that of a namespace without routes for them. The
 * candidate is served for them by name.
 */
function strandedHosts(
  candidate: CertificateCandidate,
  supplierOf: (host: string) => string | undefined,
  namespacesOn: NamespacesOn,
): readonly SecureHost[] {
  const namespace = namespaceOf(candidate);
  const isStranded = (host: string, wildcard: string): boolean => {
    const supplier = supplierOf(host) ?? supplierOf(wildcard);
    if (supplier === namespace) return false;
    const users = namespacesOn(host);
    return users.includes(namespace) && (supplier === undefined || !users.includes(supplier));
  };
  return candidate.hosts
    .filter(({ name }) => isWildcard(name))
    .flatMap(({ name, rules }) => rules.filter((host) => !isWildcard(host) && isStranded(host, name)))
    .map((name) => ({ name, rules: [name] }));
}

function oldestOfEachNamespace(offers: readonly Offer[]): readonly Offer[] {
  const byAge = offers.toSorted((a, b) => compareClaims(a.candidate, b.candidate));
  return [...Map.groupBy(byAge, ({ candidate }) => namespaceOf(candidate)).values()].map(
    ([oldest]) => oldest!,
  );
}

function offersOf(candidate: CertificateCandidate, hosts: readonly SecureHost[]): readonly Offer[] {
  return hosts.map(({ name }) => ({ host: name, candidate }));
}

function namespaceOf({ claim }: CertificateCandidate): string {
  return claim.object.namespace;
}

function oldestOf(offers: readonly Offer[]): Offer | undefined {
  return offers.toSorted((a, b) => compareClaims(a.candidate, b.candidate))[0];
}

function oldestByKeyType(offers: readonly Offer[]): readonly Offer[] {
  const byKeyType = new Map<string, Offer>();
  for (const offer of offers) {
    const { candidate } = offer;
    const other = byKeyType.get(candidate.keyType);
    if (other === undefined || compareClaims(candidate, other.candidate) < 0)
      byKeyType.set(candidate.keyType, offer);
  }
  return [...byKeyType.keys()].sort().map((keyType) => byKeyType.get(keyType)!);
}

function assign(
  candidate: CertificateCandidate,
  hosts: readonly SecureHost[],
  winners: Assignment['winners'],
): Assigned {
  const { keyType } = candidate;
  const winnerOf = ({ name }: SecureHost): CertificateCandidate | undefined => {
    const served = winners.get(name);
    // A younger winner of this key type did not beat the candidate: the oldest offer did, by deciding the namespace.
    const winner = served.find(
      (offer) => offer.candidate.keyType === keyType && compareClaims(offer.candidate, candidate) <= 0,
    );
    return (winner ?? oldestOf(served))?.candidate;
  };
  if (hosts.every((host) => winnerOf(host) === candidate)) return { candidate, hosts, warnings: NONE };
  // Losing to another claim that names the same Secret changes nothing for clients.
  const lost = hosts.find((host) => winnerOf(host)?.name !== candidate.name);
  return {
    candidate,
    hosts: hosts.filter((host) => winnerOf(host) === candidate),
    warnings: lost
      ? [shadowed(candidate, lost, winnerOf(lost)), ...contested(candidate, lost, winnerOf(lost))]
      : NONE,
  };
}

function shadowed(
  candidate: CertificateCandidate,
  { name }: SecureHost,
  winner: CertificateCandidate | undefined,
): RouteWarning {
  if (winner === undefined) {
    const message = `it is not served for ${name}: the host belongs to another namespace, which had it first`;
    return warned(candidate.claim, 'HostOwned', message).warning;
  }
  const { object, secret } = winner.claim;
  const message =
    `it is not served for ${name}, which has the certificate of ${object.kind} ${object.namespace}/${object.name} ` +
    `(Secret ${secret?.namespace}/${secret?.name})`;
  return warned(candidate.claim, 'CertificateShadowed', message).warning;
}

function contested(
  { claim: { object } }: CertificateCandidate,
  { name }: SecureHost,
  winner: CertificateCandidate | undefined,
): readonly RouteWarning[] {
  if (winner === undefined || describeRef(winner.claim.object) === describeRef(object)) return [];
  const message = `it is served for ${name}, for which ${describeRef(object)} names another certificate`;
  return [warned(winner.claim, 'CertificateContested', message).warning];
}
