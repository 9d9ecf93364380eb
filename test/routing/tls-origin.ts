import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { KeyPair } from '../cluster/certificates.ts';
import { onCleanup } from '../haproxy/cleanup.ts';

/** Starts a server that ends TLS itself, and returns its port. */
export async function tlsOrigin(pair: KeyPair): Promise<number> {
  const server = createServer(pair, (_request, response) => response.end()).listen(0, '127.0.0.1');
  onCleanup(async () => {
    server.closeAllConnections();
    await server[Symbol.asyncDispose]();
  });
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}
