import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';

export const LOOPBACK = '127.0.0.1';

/** A loopback port that this process holds until HAProxy listens on it. */
export interface HeldPort {
  readonly port: number;
  readonly server: Server;
}

async function hold(): Promise<HeldPort> {
  const server = createServer((connection) => connection.destroy());
  // With SO_REUSEPORT, which HAProxy sets too, an HAProxy of the same user can bind the port while this process still holds it.
  server.listen({ host: LOOPBACK, port: 0, reusePort: true });
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

/** Reserves free ports for HAProxy. */
export async function holdPorts(count: number): Promise<readonly HeldPort[]> {
  const held: HeldPort[] = [];
  try {
    while (held.length < count) held.push(await hold());
    return held;
  } catch (error) {
    releasePorts(held);
    throw error;
  }
}

export function releasePorts(held: readonly HeldPort[]): void {
  for (const { server } of held) server.close();
}
