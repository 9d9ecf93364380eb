import ipaddr from 'ipaddr.js';

const OCTET = '(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)';
const IPV4 = new RegExp(`^(?:${OCTET}\\.){3}${OCTET}$`);

export interface Prefix {
  readonly family: 4 | 6;
  readonly address: ipaddr.IPv4 | ipaddr.IPv6;
  readonly length: number;
}

/** The URL parser decides what is valid: ipaddr.js also takes zones and octal numbers, and reads `::1.2.3.4` as `::ffff:1.2.3.4`. */
function normalIpv6(text: string): string | undefined {
  return /^[\da-f:.]{2,45}$/i.test(text) ? URL.parse(`http://[${text}]`)?.hostname.slice(1, -1) : undefined;
}

export function isIp(text: string): boolean {
  return IPV4.test(text) || normalIpv6(text) !== undefined;
}

/** An address, or an address and a prefix length. Undefined for anything else. */
export function readPrefix(text: string): Prefix | undefined {
  const [, written = '', suffix] = /^([^/]*)(?:\/(0|[1-9]\d{0,2}))?$/.exec(text) ?? [];
  const [family, bits, normal] = IPV4.test(written)
    ? ([4, 32, written] as const)
    : ([6, 128, normalIpv6(written)] as const);
  const length = Number(suffix ?? bits);
  if (normal === undefined || length > bits) return undefined;
  return { family, address: (family === 4 ? ipaddr.IPv4 : ipaddr.IPv6).parse(normal), length };
}

export function isWithin(inner: Prefix, outer: Prefix): boolean {
  if (inner.family !== outer.family || inner.length < outer.length) return false;
  return inner.address.match(outer.address, outer.length);
}
