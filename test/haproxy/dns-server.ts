import { startNameServer } from '../../lib/migrate/src/cases/name-server.ts';
import { onCleanup } from './cleanup.ts';

/** A DNS server on a loopback port that answers questions for an IPv4 address with the result of `address`. */
export async function dnsServer(address: () => string): Promise<number> {
  const socket = await startNameServer(address);
  onCleanup(() => void socket.close());
  return socket.address().port;
}
