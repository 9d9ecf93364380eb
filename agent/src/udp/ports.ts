import { isIP } from 'node:net';
import { z } from 'zod';

const endpoint = z.object({
  address: z.string().refine((text) => isIP(text) !== 0, 'expected an IP address'),
  port: z.int().min(1).max(65_535),
});
export type Endpoint = z.output<typeof endpoint>;

/** The datagrams of a target without servers are dropped. */
const target = z.object({
  weight: z.number().min(0),
  servers: z.array(endpoint),
  proxyProtocol: z.boolean().optional(),
});
export type UdpTarget = z.output<typeof target>;

/** The rendered file that lists the UDP ports. */
export const PORTS_FILE = 'files/udp.json';
export const portsSchema = z.array(
  endpoint.extend({
    targets: z.array(target),
    /** Replaces `targets`, and serves only the clients in these ranges of addresses. */
    guarded: z.object({ clients: z.string().regex(/^[\dA-F]*$/), targets: z.array(target) }).optional(),
  }),
);

export function keyOf({ address, port }: Endpoint): string {
  return `${address}:${port}`;
}

/** The multiples of this number modulo 1 spread evenly, so even a few clients are split among the targets by weight. */
const GOLDEN_RATIO = 0.618_033_988_749_895;

/** The server for the n-th client. */
export function chooseServer(targets: readonly UdpTarget[], turn: number): Endpoint | undefined {
  let at = ((turn * GOLDEN_RATIO) % 1) * targets.reduce((sum, { weight }) => sum + weight, 0);
  for (const { weight, servers } of targets) {
    if (at < weight) return servers[Math.floor((at / weight) * servers.length)];
    at -= weight;
  }
  return undefined;
}
