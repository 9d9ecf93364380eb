import { pemFor } from '../../../test/agent/certificates.ts';
import type { World } from '../../../test/agent/world.ts';

const BODY = 'balance roundrobin\n';

const name = (index: number): string => `b${index}`;

const route = { body: BODY, servers: { s: { port: 1 } } };

/** This many backends, each with a host and its certificate. */
export async function benchWorld(size: number): Promise<World> {
  const pem = await pemFor('bench.test');
  const names = Array.from({ length: size }, (_, index) => name(index));
  return {
    backends: Object.fromEntries(names.map((backend) => [backend, route])),
    hosts: Object.fromEntries(names.map((backend) => [`${backend}.test`, backend])),
    // All hosts share one key pair, in different files: creating thousands would take longer than the bench.
    certificates: Object.fromEntries(names.map((backend) => [backend, pemOf(pem, backend)])),
    crtLines: names.map((backend) => ({ certificate: backend, options: '', sni: [`${backend}.test`] })),
  };
}

/** Makes each file different: OpenSSL ignores text between the PEM blocks. */
export function pemOf(pem: string, comment: string): string {
  return `${pem}# ${comment}\n`;
}
