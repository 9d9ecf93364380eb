import {
  compareText,
  Input,
  joined,
  lastResult,
  ListInput,
  NONE,
  orEqual,
  type Groups,
  type List,
} from '@haptic/collections';
import { MOST_EXCEPTIONS, type ExceptionsOf } from './exceptions.ts';
import type { HandshakeOptions } from './handshake-options.ts';
import type { Assignment, Offer } from './hosts.ts';
import type { HostsBelow } from './rule-hosts.ts';
import { isWildcard, wildcardOf } from './wildcard.ts';

/** The lines of one certificate in the crt-list. */
export interface CrtLines {
  /** The SNI filters of each line. `!a.shop.test` excludes a host from the wildcard on the same line. */
  readonly lines: readonly (readonly string[])[];
  /** The TLS options for each item of `lines`. */
  readonly options: readonly HandshakeOptions[];
}

/** The name of the default certificate. It cannot collide with names derived from Secrets, which contain `_`. */
export const DEFAULT = 'default';

/** Maximum number of hosts on one crt-list line, since HAProxy refuses lines above 64 KiB. */
const HOSTS_OF_A_LINE = 200;
const NO_OPTIONS: HandshakeOptions = Object.freeze({ words: '' });

interface Use {
  readonly certificate: string;
  /** Absent for the default certificate. */
  readonly keyType?: string;
  readonly host: string;
  readonly exceptions: readonly string[];
}

export interface NamedLines extends CrtLines {
  readonly certificate: string;
}

type HostOptions = readonly [host: string, options: HandshakeOptions];

/** The lines of the crt-list. A host with options has lines of its own. */
export class CrtList {
  /** One item for each certificate. */
  readonly certificates: List<NamedLines>;
  readonly #given = new ListInput<HostOptions>();
  readonly #entriesOf = lastResult((options: ReadonlyMap<string, HandshakeOptions>) => [...options]);
  readonly #hasOptions = new Input<boolean>();
  readonly #options: Groups<string, HostOptions>;
  /** All hosts in the crt-list, grouped by the wildcard that covers them. */
  readonly #below: Groups<string, Use>;

  constructor({ assigned, winners }: Assignment, exceptionsOf: ExceptionsOf, ruleHosts: HostsBelow) {
    // A host with rules of its own does not inherit the TLS options of its wildcard.
    const exempt = this.#given
      .flatMap(([host]) => (isWildcard(host) ? ruleHosts(host) : NONE))
      .map((host): HostOptions => [host, NO_OPTIONS]);
    this.#options = this.#given.concat(exempt).groupBy(([host]) => host);
    const own = assigned.map<readonly Use[]>(({ candidate, hosts }, before) => {
      const uses = hosts.map(({ name: host }) => ({
        certificate: candidate.name,
        keyType: candidate.keyType,
        host,
        exceptions: exceptionsOf(host, candidate),
      }));
      return uses.length === 0 ? undefined : orEqual(uses, before);
    });
    const wildcards = own
      .flatMap((uses) => uses.filter(({ host }) => isWildcard(host)))
      .groupBy(({ host }) => host);
    const borrowing = this.#options
      .map((options) => options[0]![0])
      .toSorted(compareText)
      .flatMap((host) => {
        const ofWildcard = wildcards.get(wildcardOf(host));
        const uses = winners.has(host)
          ? this.#otherKeyTypes(host, winners.get(host), ofWildcard)
          : borrowed(host, ofWildcard);
        return uses.map((use): readonly Use[] => [use]);
      });
    const all = own.concat(borrowing);
    this.#below = all.flatMap((uses) => uses).groupBy(({ host }) => wildcardOf(host));
    this.certificates = all
      .map<NamedLines>((uses, before) => orEqual(this.#linesOf(uses), before))
      .groupBy(
        ({ certificate }) => certificate,
        (parts) => [joinedLines(parts)],
      )
      .map((parts) => parts[0]);
  }

  setOptions(byHost: ReadonlyMap<string, HandshakeOptions>): void {
    this.#given.set(this.#entriesOf(byHost));
    this.#hasOptions.set(byHost.size > 0);
  }

  #optionsOf(host: string): HandshakeOptions | undefined {
    return this.#hasOptions.value ? this.#options.get(host)[0]?.[1] : undefined;
  }

  /**
   * The wildcard certificates that a host with a client check needs beside its own: those of other key types. Otherwise a client that
   * offers only such a key type would get the wildcard's line, which lacks the host's CA. A wildcard with options excludes the host instead.
   */
  #otherKeyTypes(host: string, own: readonly Offer[], ofWildcard: readonly Use[]): readonly Use[] {
    if (this.#optionsOf(host)?.ca === undefined || this.#optionsOf(wildcardOf(host))) return NONE;
    return ofWildcard
      .filter(({ keyType }) => !own.some(({ candidate }) => candidate.keyType === keyType))
      .filter(({ exceptions }) => !exceptions.includes(host))
      .map((use) => ({ ...use, host, exceptions: NONE }));
  }

  #linesOf(uses: readonly Use[]): NamedLines {
    const lines: (readonly [hosts: readonly string[], options?: HandshakeOptions | undefined])[] = [];
    const plain: string[] = [];
    for (const use of uses) {
      const special = this.#optionsOf(use.host) ?? this.#optionsOf(wildcardOf(use.host));
      const exceptions = special && isWildcard(use.host) ? this.#hostsBelow(use.host) : use.exceptions;
      if (special === undefined && exceptions.length === 0) plain.push(use.host);
      else lines.push([[use.host, ...exceptions.map((host) => `!${host}`)], special]);
    }
    for (let at = 0; at < plain.length; at += HOSTS_OF_A_LINE)
      lines.push([plain.slice(at, at + HOSTS_OF_A_LINE)]);
    return {
      certificate: uses[0]!.certificate,
      lines: lines.map(([hosts]) => hosts),
      options: lines.map(([, options = NO_OPTIONS]) => options),
    };
  }

  /**
   * The hosts to exclude (`!host`) from a wildcard's crt-list line, because they have their own lines. The list is capped, but always
   * has the hosts that verify client certificates. Otherwise a client could offer only the wildcard certificate's key type, get that
   * line, and so avoid the host's CA.
   */
  #hostsBelow(wildcard: string): readonly string[] {
    return [...new Set(this.#below.get(wildcard).map(({ host }) => host))]
      .filter((host) => host !== wildcard)
      .toSorted()
      .filter((host, index) => index < MOST_EXCEPTIONS || this.#optionsOf(host)?.ca !== undefined);
  }
}

/** The certificates for a host that has TLS options but no certificate: those of its wildcard, or else the default one. */
function borrowed(host: string, ofWildcard: readonly Use[]): readonly Use[] {
  const wide = ofWildcard.filter(({ exceptions }) => !exceptions.includes(host));
  const names = wide.length > 0 ? wide.map(({ certificate }) => certificate) : [DEFAULT];
  return names.map((certificate) => ({ certificate, host, exceptions: NONE }));
}

function joinedLines(parts: readonly NamedLines[]): NamedLines {
  return {
    certificate: parts[0]!.certificate,
    lines: joined(parts.map(({ lines }) => lines)),
    options: joined(parts.map(({ options }) => options)),
  };
}
