import type { KubeObject } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import { joined, lastResult, orEqual, perObject } from '@haptic/collections';
import { hostKey, keyTypeRank, MOST_EXCEPTIONS, parseHost } from '@haptic/routing';
import { namespaceOf } from '../api/common.ts';
import type { Port } from '../gateways/gateway.ts';
import { listenerFor } from '../gateways/hosts.ts';
import { isUsable, type GatewayListener } from '../gateways/listener.ts';
import type { Certificate } from '../reading/certificates.ts';

/** HAProxy limits the length of a line, and a tenant's certificate may have thousands of names. */
const NAMES_PER_LINE = 100;

export interface CrtFile {
  readonly name: string;
  readonly secret: KubeObject;
}

export interface CrtLine extends CrtFile {
  /** The same object in all lines of a Secret. */
  readonly file: CrtFile;
  readonly keyType: string;
  readonly filters: readonly string[];
  /** Such as `ssl-min-ver TLSv1.3`. */
  readonly options: string;
}

export type CrtOptions = (listener: GatewayListener, secret: KubeObject) => string;

const fileOf = perObject((secret: KubeObject): CrtFile =>
  Object.freeze({
    name: `_gateway_${namespaceOf(secret)}_${sha256(secret.metadata.name).slice(0, 16)}`,
    secret,
  }),
);

const known = new WeakMap<GatewayListener, readonly CrtLine[]>();

/** The crt-list for a port's HTTPS or TLS listeners. A server name always gets the certificate of the listener that matches it. */
export function crtList(
  port: Port,
  protocol: 'HTTPS' | 'TLS',
  optionsOf: CrtOptions = () => '',
): readonly CrtLine[] {
  const lists: (readonly CrtLine[])[] = [];
  for (const listener of port.listeners.values()) {
    if (listener.protocol !== protocol || !isUsable(listener)) continue;
    const { kind } = listener.hostname;
    // The lines of an exact hostname do not depend on the other listeners.
    if (kind !== 'exact' || !known.has(listener))
      known.set(listener, orEqual(linesOf(listener, port), known.get(listener)));
    const lines = known.get(listener)!.map((line) => withOptions(line, optionsOf(listener, line.secret)));
    // The listener without a hostname comes first, because HAProxy uses the first line for unknown server names.
    if (kind === 'any') lists.unshift(lines);
    else lists.push(lines);
  }
  return withExceptions(joined(lists));
}

const variantOf = perObject((line: CrtLine) =>
  lastResult((options: string) => Object.freeze({ ...line, options })),
);
const withOptions = (line: CrtLine, options: string): CrtLine =>
  options === '' ? line : variantOf(line)(options);

function linesOf(listener: GatewayListener, port: Port): readonly CrtLine[] {
  const taken = new Set<string>();
  const hasName = ({ names }: Certificate): boolean => names.includes(hostKey(listener.hostname));
  // Of the certificates that have the listener's hostname, none may lose it to one that lacks it.
  const isClaimed = listener.certificates.some(hasName);
  return listener.certificates.flatMap((certificate) => {
    const { secret, keyType } = certificate;
    const own = [
      ...(!isClaimed || hasName(certificate) ? [hostKey(listener.hostname)] : []),
      ...namesOf(certificate, listener, port),
    ];
    // Skip duplicates: with two crt-list lines for one name and key type, every renewal would need a reload.
    const names = [...new Set(own)].filter((name) => !taken.has(`${keyType} ${name}`));
    for (const name of names) taken.add(`${keyType} ${name}`);
    const file = fileOf(secret);
    const lines = Map.groupBy(names, (_, index) => Math.floor(index / NAMES_PER_LINE)).values();
    return Array.from(lines, (filters) => Object.freeze({ ...file, file, keyType, filters, options: '' }));
  });
}

/**
 * The certificate's own names that this listener serves. They are needed beside the listener's hostname, because its `*.a.test` matches
 * `x.y.a.test`, but the same wildcard in a crt-list does not.
 */
function namesOf({ names }: Certificate, listener: GatewayListener, port: Port): readonly string[] {
  return names.filter((name) => {
    const host = parseHost(name, 'suffix');
    return host && listenerFor(port, host) === listener;
  });
}

const isWildcard = (name: string): boolean => name.startsWith('*.');

/**
 * Adds filters such as `!a.shop.test` to the line of `*.shop.test`, where that host has only certificates of other key types. Without them
 * HAProxy, which prefers EC to RSA, would serve the wildcard's certificate for that host.
 */
function withExceptions(lines: readonly CrtLine[]): readonly CrtLine[] {
  const wild = new Set(lines.filter(({ filters }) => filters.some(isWildcard)));
  if (wild.size === 0 || lines.every(({ keyType }) => keyType === lines[0]!.keyType)) return lines;
  const ranks = new Map<string, number>();
  for (const { filters, keyType } of lines)
    for (const name of filters) ranks.set(name, Math.min(ranks.get(name) ?? Infinity, keyTypeRank(keyType)));
  const below = Map.groupBy(
    ranks.keys().filter((name) => !name.startsWith('*')),
    (name) => name.replace(/^[^.]+/, '*'),
  );
  return lines.map((line) => {
    if (!wild.has(line)) return line;
    const outranked = line.filters
      .flatMap((name) => below.get(name) ?? [])
      .filter((name) => ranks.get(name)! > keyTypeRank(line.keyType));
    const exceptions = outranked.slice(0, MOST_EXCEPTIONS).map((name) => `!${name}`);
    return exceptions.length === 0 ? line : { ...line, filters: [...line.filters, ...exceptions] };
  });
}
