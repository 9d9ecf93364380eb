import { BlockList, isIP } from 'node:net';
import ipaddr from 'ipaddr.js';

/** All public addresses of IPv6 are in this range. */
const GLOBAL_V6 = ipaddr.IPv6.parseCIDR('2000::/3');

function listOf(v4: Iterable<readonly [string, number]>, v6: Iterable<readonly [string, number]>): BlockList {
  const list = new BlockList();
  for (const [address, prefix] of v4) list.addSubnet(address, prefix, 'ipv4');
  for (const [address, prefix] of v6) list.addSubnet(address, prefix, 'ipv6');
  return list;
}

/** `10.0.0.0/8`, `fd00::/8` or a single address; undefined for other text. */
export function parseCidr(text: string): readonly [address: string, prefix: number] | undefined {
  const [address = '', length, ...more] = text.split('/');
  const family = isIP(address);
  if (family === 0 || more.length > 0 || address.includes('%')) return undefined;
  const longest = family === 4 ? 32 : 128;
  if (length === undefined) return [address, longest];
  const prefix = /^\d{1,3}$/.test(length) ? Number(length) : Infinity;
  return prefix <= longest ? [address, prefix] : undefined;
}

/** Allows connections to public addresses, which are in no special-purpose range, and to those in `allowAddresses`. */
export class AddressRules {
  readonly #allowed: BlockList;

  constructor(allowed: readonly string[]) {
    const cidrs = allowed.map((text) => parseCidr(text)!);
    this.#allowed = listOf(
      cidrs.filter(([address]) => isIP(address) === 4),
      cidrs.filter(([address]) => isIP(address) === 6),
    );
  }

  allows(text: string): boolean {
    const address = text.replace(/%.*$/, '');
    const family = isIP(address);
    if (family === 0) return false;
    if (family === 4)
      return this.#allowed.check(address, 'ipv4') || ipaddr.IPv4.parse(address).range() === 'unicast';
    // The URL parser turns a dotted end into groups. ipaddr.js would read `::1.2.3.4` as `::ffff:1.2.3.4`.
    const v6 = ipaddr.IPv6.parse(new URL(`http://[${address}]`).hostname.slice(1, -1));
    if (v6.isIPv4MappedAddress()) return this.allows(v6.toIPv4Address().toString());
    return this.#allowed.check(address, 'ipv6') || (v6.match(GLOBAL_V6) && v6.range() === 'unicast');
  }
}
