import { describeRef } from '@haptic/core/contract';
import type { MapEntry } from '../map-entry.ts';
import type { RouteWarning } from '../service.ts';
import { compareClaims, warned, type Candidate } from './candidate.ts';
import type { SecureHost } from './claim.ts';
import { wildcardOf } from './wildcard.ts';

export interface Assigned {
  readonly candidate: Candidate;
  /** Hosts for which this claim brings the certificate. */
  readonly hosts: readonly SecureHost[];
  /** All hosts of the claim that have its certificate, also those for which another claim with the same Secret brings it. */
  readonly secured: readonly SecureHost[];
}

/** Whether tenancy lets a namespace bring the certificate of a host. */
export type MayServe = (host: string, namespace: string) => boolean;

/**
 * Gives each host one certificate of each key type. If several objects name different Secrets for a host, the oldest object decides.
 */
export function assignHosts(
  candidates: readonly Candidate[],
  mayServe: MayServe,
  warnings: RouteWarning[],
): readonly Assigned[] {
  /** By key type and host. */
  const winners = new Map<string, Map<string, Candidate>>();
  for (const candidate of candidates) {
    const { claim, keyType, hosts } = candidate;
    const byHost = winners.get(keyType) ?? new Map<string, Candidate>();
    winners.set(keyType, byHost);
    for (const { name } of hosts) {
      const other = byHost.get(name);
      const isFirst = other === undefined || compareClaims(candidate, other) < 0;
      if (isFirst && mayServe(name, claim.object.namespace)) byHost.set(name, candidate);
    }
  }
  return candidates.map((candidate) => {
    const { keyType, hosts } = candidate;
    const winnerOf = ({ name }: SecureHost): Candidate | undefined => winners.get(keyType)!.get(name);
    if (hosts.every((host) => winnerOf(host) === candidate)) return { candidate, hosts, secured: hosts };
    const isSecured = (host: SecureHost): boolean => winnerOf(host)?.name === candidate.name;
    const lost = candidate.hosts.find((host) => !isSecured(host));
    if (lost !== undefined)
      warnings.push(shadowed(candidate, lost, winnerOf(lost)), ...contested(candidate, lost, winnerOf(lost)));
    return {
      candidate,
      hosts: candidate.hosts.filter((host) => winnerOf(host) === candidate),
      secured: candidate.hosts.filter(isSecured),
    };
  });
}

function shadowed(candidate: Candidate, { name }: SecureHost, winner: Candidate | undefined): RouteWarning {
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
  { claim: { object } }: Candidate,
  { name }: SecureHost,
  winner: Candidate | undefined,
): readonly RouteWarning[] {
  if (winner === undefined || describeRef(winner.claim.object) === describeRef(object)) return [];
  const message = `it is served for ${name}, for which ${describeRef(object)} names another certificate`;
  return [warned(winner.claim, 'CertificateContested', message).warning];
}

/**
 * The hosts of rules that have a certificate, with the value `yes`. Hosts without one below such a wildcard have the value `no`.
 *
 * @param ruleHosts All hosts with rules, such as `a.shop.test`.
 */
export function secureHosts(
  assigned: readonly Assigned[],
  ruleHosts: () => Iterable<string>,
): readonly MapEntry[] {
  const entries = new Map<string, MapEntry>();
  let hasWildcard = false;
  for (const one of assigned) {
    for (const entry of entriesOf(one)) {
      hasWildcard ||= entry.key.startsWith('*');
      if (!entries.has(entry.key)) entries.set(entry.key, entry);
    }
  }
  if (!hasWildcard) return [...entries.values()];
  for (const key of ruleHosts()) {
    if (entries.has(key)) continue;
    const wildcard = entries.get(wildcardOf(key));
    if (wildcard !== undefined) entries.set(key, { ...wildcard, key, value: 'no' });
  }
  return [...entries.values()];
}

/** The renderer checks an entry once while it is the same object. */
const known = new WeakMap<Assigned['secured'], readonly MapEntry[]>();

function entriesOf({ candidate, secured }: Assigned): readonly MapEntry[] {
  let entries = known.get(secured);
  if (entries === undefined) {
    const objects = [candidate.claim.object];
    entries = secured.flatMap(({ rules }) =>
      rules.map((key) => Object.freeze({ key, value: 'yes', objects })),
    );
    known.set(secured, entries);
  }
  return entries;
}
