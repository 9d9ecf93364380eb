import type { KubeObject } from '@haptic/core/contract';
import { sha256 } from '@haptic/core/tools';
import { hostKey, parseHost } from '@haptic/routing';
import { namespaceOf } from '../api/common.ts';
import type { Port } from '../gateways/gateway.ts';
import { listenerFor } from '../gateways/hosts.ts';
import { isUsable, type GatewayListener } from '../gateways/listener.ts';
import type { Certificate } from '../reading/certificates.ts';

/** HAProxy limits the length of a line, and a tenant's certificate may have thousands of names. */
const NAMES_PER_LINE = 100;

export interface CrtLine {
  readonly name: string;
  readonly secret: KubeObject;
  readonly filters: readonly string[];
}

/** The crt-list for a port's HTTPS or TLS listeners. A server name always gets the certificate of the listener that matches it. */
export function crtList(port: Port, protocol: 'HTTPS' | 'TLS'): readonly CrtLine[] {
  const listeners = [...port.listeners.values()].filter(
    (listener) => listener.protocol === protocol && isUsable(listener),
  );
  // The listener without a hostname comes first, because HAProxy uses the first line for unknown server names.
  const isNamed = ({ hostname }: GatewayListener): number => Number(hostname.kind !== 'any');
  return listeners.toSorted((a, b) => isNamed(a) - isNamed(b)).flatMap((listener) => linesOf(listener, port));
}

function linesOf(listener: GatewayListener, port: Port): readonly CrtLine[] {
  const taken = new Set<string>();
  return listener.certificates.flatMap((certificate) => {
    const { secret, keyType } = certificate;
    // Skip duplicates: with two crt-list lines for one name and key type, every renewal would need a reload.
    const names = namesOf(certificate, listener, port).filter((name) => !taken.has(`${keyType} ${name}`));
    for (const name of names) taken.add(`${keyType} ${name}`);
    const name = `_gateway_${namespaceOf(secret)}_${sha256(secret.metadata.name).slice(0, 16)}`;
    const lines = Map.groupBy(names, (_, index) => Math.floor(index / NAMES_PER_LINE)).values();
    return Array.from(lines, (some) => ({
      name,
      secret,
      filters: [...some, ...exceptions(some, keyType, port).slice(0, NAMES_PER_LINE)],
    }));
  });
}

/**
 * The SNI filters for a certificate: the listener's hostname, and the certificate's own names that this listener serves. The latter are
 * needed because a listener's `*.a.test` matches `x.y.a.test`, but the same wildcard in a crt-list does not.
 */
function namesOf({ names }: Certificate, listener: GatewayListener, port: Port): readonly string[] {
  const own = names.filter((name) => {
    const host = parseHost(name, 'suffix');
    return host && listenerFor(port, host) === listener;
  });
  return [...new Set([hostKey(listener.hostname), ...own])];
}

/**
 * Filters such as `!a.shop.test` for the crt-list line of `*.shop.test`, where the listener of that exact host has a certificate of another
 * key type. Without them HAProxy might serve the wildcard certificate for that host.
 */
function exceptions(names: readonly string[], keyType: string, { listeners }: Port): readonly string[] {
  if (!names.some((name) => name.startsWith('*.'))) return [];
  return [...listeners]
    .filter(([key, { hostname }]) => hostname.kind === 'exact' && names.includes(key.replace(/^[^.]+/, '*')))
    .filter(([, { certificates }]) => certificates.some((certificate) => certificate.keyType !== keyType))
    .map(([key]) => `!${key}`);
}
