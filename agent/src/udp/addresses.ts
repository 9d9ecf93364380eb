import { isIPv4 } from 'node:net';
import type { Endpoint } from './ports.ts';

const MAPPED = Buffer.from('00000000000000000000ffff', 'hex');

/** The 16 bytes of an address. IPv4 is mapped into IPv6. */
function bytesOf(address: string): Buffer {
  if (isIPv4(address)) return Buffer.concat([MAPPED, Buffer.from(address.split('.').map(Number))]);
  // The URL parser turns a dotted end into two groups. It knows no zones.
  const halves = new URL(`http://[${address.split('%')[0]}]`).hostname.slice(1, -1).split('::');
  const [head = '', tail = ''] = halves.map((half) =>
    half.replace(/(\w+):?/g, (_, group: string) => group.padStart(4, '0')),
  );
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex');
}

/** @param ranges The first and the last address of sorted, disjoint ranges, each in 32 upper-case hexadecimal digits. */
export function isWithin(ranges: string, address: string): boolean {
  const wanted = bytesOf(address).toString('hex').toUpperCase();
  let [low, high] = [0, ranges.length / 64 - 1];
  while (low <= high) {
    const middle = (low + high) >> 1;
    if (wanted < ranges.slice(middle * 64, middle * 64 + 32)) high = middle - 1;
    else if (wanted > ranges.slice(middle * 64 + 32, middle * 64 + 64)) low = middle + 1;
    else return true;
  }
  return false;
}

/** The signature of version 2 of the PROXY protocol, and its command PROXY. */
const SIGNATURE = Buffer.from('0d0a0d0a000d0a515549540a21', 'hex');
const [UDP_OVER_IPV4, UDP_OVER_IPV6] = [0x12, 0x22];

/** The header of the PROXY protocol for the datagrams of a client. */
export function proxyHeader(client: Endpoint, own: Endpoint): Buffer {
  const isV4 = isIPv4(client.address);
  const addresses = [client, own].map(({ address }) => bytesOf(address).subarray(isV4 ? MAPPED.length : 0));
  const ports = Buffer.from([client, own].flatMap(({ port }) => [port >> 8, port & 255]));
  const body = Buffer.concat([...addresses, ports]);
  return Buffer.concat([
    SIGNATURE,
    Buffer.from([isV4 ? UDP_OVER_IPV4 : UDP_OVER_IPV6, 0, body.length]),
    body,
  ]);
}
