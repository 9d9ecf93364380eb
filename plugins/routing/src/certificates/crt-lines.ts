import { MOST_EXCEPTIONS, type ExceptionsOf } from './exceptions.ts';
import type { HandshakeOptions } from './handshake-options.ts';
import type { Assigned } from './hosts.ts';
import { wildcardOf } from './wildcard.ts';

/** The lines of one certificate in the crt-list. */
export interface CrtLines {
  /** Its hosts, by line. `!a.shop.test` excepts a host from the wildcard of the same line. */
  readonly lines: (readonly string[])[];
  /** By line. */
  readonly options: HandshakeOptions[];
}

/** The name of the default certificate. Those of Secrets hold a `_`. */
export const DEFAULT = 'default';

/** HAProxy refuses lines above 64 KiB. */
const HOSTS_OF_A_LINE = 200;
const NO_OPTIONS: HandshakeOptions = Object.freeze({ words: '' });

interface Use {
  readonly certificate: string;
  readonly host: string;
  readonly exceptions: readonly string[];
}

/** The lines of the crt-list, by the name of the certificate. A host with options has lines of its own. */
export function crtLines(
  assigned: readonly Assigned[],
  exceptionsOf: ExceptionsOf,
  hostOptions: ReadonlyMap<string, HandshakeOptions>,
  ruleHosts: () => Iterable<string>,
): ReadonlyMap<string, CrtLines> {
  const options = withHostsBelow(hostOptions, ruleHosts);
  const groups = assigned.map(({ candidate, hosts }) =>
    hosts.map(({ name: host }): Use => {
      return { certificate: candidate.name, host, exceptions: exceptionsOf(host, candidate) };
    }),
  );
  if (options.size > 0) groups.push(...borrowed(groups.flat(), options).map((use) => [use]));
  const found = new Map<string, CrtLines>();
  for (const uses of groups) {
    if (uses[0] === undefined) continue;
    const own = found.get(uses[0].certificate) ?? { lines: [], options: [] };
    found.set(uses[0].certificate, own);
    const plain: string[] = [];
    for (const use of uses) {
      const special =
        options.size === 0 ? undefined : (options.get(use.host) ?? options.get(wildcardOf(use.host)));
      const exceptions =
        special && use.host.startsWith('*') ? hostsBelow(use.host, groups, options) : use.exceptions;
      if (special === undefined && exceptions.length === 0) plain.push(use.host);
      else add(own, [use.host, ...exceptions.map((host) => `!${host}`)], special);
    }
    for (let at = 0; at < plain.length; at += HOSTS_OF_A_LINE)
      add(own, plain.slice(at, at + HOSTS_OF_A_LINE));
  }
  return found;
}

function add(to: CrtLines, hosts: readonly string[], options = NO_OPTIONS): void {
  to.lines.push(hosts);
  to.options.push(options);
}

/** The options of a wildcard are not for hosts with rules of their own. */
function withHostsBelow(
  options: ReadonlyMap<string, HandshakeOptions>,
  ruleHosts: () => Iterable<string>,
): ReadonlyMap<string, HandshakeOptions> {
  if (!options.keys().some((host) => host.startsWith('*'))) return options;
  const below = [...ruleHosts()].filter((host) => !options.has(host) && options.has(wildcardOf(host)));
  return new Map([...options, ...below.map((host) => [host, NO_OPTIONS] as const)]);
}

/** Hosts with options but no certificate of their own repeat that of their wildcard, or the default certificate. */
function borrowed(uses: readonly Use[], options: ReadonlyMap<string, HandshakeOptions>): readonly Use[] {
  const byHost = Map.groupBy(uses, ({ host }) => host);
  return [...options.keys()].toSorted().flatMap((host) => {
    if (byHost.has(host)) return [];
    const wide = byHost.get(wildcardOf(host))?.filter(({ exceptions }) => !exceptions.includes(host)) ?? [];
    const names = wide.length > 0 ? wide.map(({ certificate }) => certificate) : [DEFAULT];
    return names.map((certificate) => ({ certificate, host, exceptions: [] }));
  });
}

/**
 * The hosts with lines of their own below a wildcard. A client can choose the wildcard's line by the key types that it offers, and
 * would be checked against the wrong authorities. So hosts that check clients are never left out.
 */
function hostsBelow(
  wildcard: string,
  groups: readonly (readonly Use[])[],
  options: ReadonlyMap<string, HandshakeOptions>,
): readonly string[] {
  const hosts = new Set(groups.flat().map(({ host }) => host));
  return [...hosts]
    .filter((host) => host !== wildcard && wildcardOf(host) === wildcard)
    .toSorted()
    .filter((host, index) => index < MOST_EXCEPTIONS || options.get(host)?.ca !== undefined);
}
