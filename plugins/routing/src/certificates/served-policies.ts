import type { MapEntry } from '../model/map-entry.ts';
import { mergedUses, type UsedBackend } from '../backends/used-backend.ts';
import { wordsOf, type HandshakeOptions } from './handshake-options.ts';
import type { HostPolicies, HostPolicy } from './host-policies.ts';

/** The per-host TLS policies in the form that templates render. */
export interface ServedPolicies {
  /** Entries of `tls-hosts.map`. */
  readonly entries: readonly MapEntry[];
  readonly options: ReadonlyMap<string, HandshakeOptions>;
  /** Undefined if no host is passed through. */
  readonly passthrough: readonly UsedBackend[] | undefined;
  readonly checksClients: boolean;
}

export function servedPolicies(
  policies: HostPolicies,
  hosts: readonly string[],
  minVersion: string,
): ServedPolicies {
  const served = hosts.map((host) => [host, policies.get(host)!] as const);
  const options = new Map<string, HandshakeOptions>();
  for (const [host, { keywords, clients }] of served) {
    if (keywords.size === 0 && clients?.ca === undefined) continue;
    options.set(host, { words: wordsOf(keywords, minVersion), ca: clients?.ca, crl: clients?.crl });
  }
  const passed = served.flatMap(([, { passthrough }]) => passthrough ?? []);
  const uses = passed.flatMap(({ backend }) => backend ?? []);
  const backends = Array.from(Map.groupBy(uses, ({ name }) => name).values(), mergedUses);
  return {
    // `*.shop.test` gets the key `~.shop.test`, as in `hosts.map`. So a client that sends this key literally as its host, and thereby
    // reaches the wildcard's routes, gets the wildcard's TLS policy too.
    entries: served.flatMap(([host, policy]) => {
      const own = { key: host.replace('*', '~'), value: valueOf(policy), objects: policy.objects };
      const pages = policy.clients?.pages ?? [];
      return [
        own,
        ...pages.map(([status, value]) => ({ ...own, key: `${own.key}/Page${status}`, value })),
      ].map((entry) => Object.freeze(entry));
    }),
    options,
    passthrough: passed.length === 0 ? undefined : backends,
    checksClients: served.some(([, { clients }]) => clients !== undefined),
  };
}

function valueOf({ passthrough, clients }: HostPolicy): string {
  if (passthrough !== undefined)
    return `passthrough|${passthrough.backend?.name ?? '-'}${passthrough.servesPlain ? '|plain' : ''}`;
  if (clients === undefined) return 'open';
  const { verify, flags = [], subject = '', errorPage = '' } = clients;
  return [verify, flags.join(), Buffer.from(subject).toString('base64'), errorPage].join('|');
}
