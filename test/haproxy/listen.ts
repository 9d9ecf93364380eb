import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { onCleanup } from './cleanup.ts';

/** Lets a server listen on a free loopback port until the test ends, and returns the port. */
export async function listen(server: Server, address: '127.0.0.1' | '::1' = '127.0.0.1'): Promise<number> {
  server.listen(0, address);
  await once(server, 'listening');
  onCleanup(() => void server.close());
  return (server.address() as AddressInfo).port;
}
