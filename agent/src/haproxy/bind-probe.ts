import { createServer } from 'node:net';

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** An address that HAProxy could not bind. */
export interface BindProblem {
  /** As written in the configuration. */
  readonly address: string;
  readonly message: string;
}

/**
 * The TCP endpoint of a bind address in HAProxy's notation. Undefined for addresses that another process cannot try: other families,
 * inherited descriptors, port ranges, variables.
 */
export function endpointOf(address: string): Endpoint | undefined {
  const match = /^(?:ipv4@|ipv6@)?(\*|\[[0-9a-fA-F:.]+\]|[0-9.]*|::):(\d{1,5})$/.exec(address);
  if (match === null) return undefined;
  const port = Number(match[2]);
  if (port === 0 || port > 65_535) return undefined;
  const host = match[1] ?? '';
  if (host === '' || host === '*') return { host: address.startsWith('ipv6@') ? '::' : '0.0.0.0', port };
  return { host: host.replace(/^\[|\]$/g, ''), port };
}

/**
 * Tries to bind the wanted addresses that the running HAProxy does not hold. When HAProxy itself fails to bind an address, it pauses
 * all listeners for two seconds, and `haproxy -c` does not find the problem.
 */
export async function probeBinds(wanted: readonly string[], held: readonly string[]): Promise<BindProblem[]> {
  const own = held.map(endpointOf).filter((endpoint) => endpoint !== undefined);
  const problems: BindProblem[] = [];
  for (const address of wanted) {
    const endpoint = endpointOf(address);
    if (endpoint === undefined || own.some((other) => overlaps(endpoint, other))) continue;
    const reason = await tryBind(endpoint);
    if (reason !== undefined) problems.push({ address, message: `cannot bind ${address}: ${reason}` });
  }
  return problems;
}

/** HAProxy can bind an address that overlaps with its own listener, since its sockets share ports (SO_REUSEPORT). */
function overlaps(a: Endpoint, b: Endpoint): boolean {
  return a.port === b.port && (a.host === b.host || wildcards.has(a.host) || wildcards.has(b.host));
}

const wildcards = new Set(['0.0.0.0', '::']);

function tryBind({ host, port }: Endpoint): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => {
      // Ignore EACCES: HAProxy's container may be allowed to bind privileged ports even if the agent's is not.
      resolve(error.code === 'EACCES' ? undefined : reasonOf(error));
    });
    server.listen({ host, port, ipv6Only: host.includes(':'), exclusive: true }, () => {
      server.close(() => resolve(undefined));
    });
  });
}

function reasonOf(error: NodeJS.ErrnoException): string {
  if (error.code === 'EADDRINUSE') return 'another process holds the address';
  if (error.code === 'EADDRNOTAVAIL') return 'this machine does not have the address';
  return error.message;
}
