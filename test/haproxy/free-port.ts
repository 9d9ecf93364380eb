import { once } from 'node:events';
import { createServer } from 'node:net';
import { uniqueNumber } from '../random.ts';

const given = new Set<number>();

/** Test files that run at the same time choose from different ports: a chosen one is often bound only seconds later. */
const WORKERS = 16;
const worker = Number(process.env['VITEST_POOL_ID'] ?? 0) % WORKERS;

/**
 * Returns a free TCP port of the loopback address. It is below the range for outgoing connections, so that no client takes it before
 * HAProxy binds it.
 */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < 100; attempt += 1) {
    const port = uniqueNumber(12_000 / WORKERS, 32_000 / WORKERS) * WORKERS + worker;
    if (given.has(port) || !(await canBind(port))) continue;
    given.add(port);
    return port;
  }
  throw new Error('found no free port in 100 attempts');
}

/** Lets `freePort` return the ports of earlier test files again. */
export function releasePorts(): void {
  given.clear();
}

async function canBind(port: number): Promise<boolean> {
  const server = createServer();
  try {
    server.listen({ port, host: '127.0.0.1', exclusive: true });
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    await new Promise((resolve) => void server.close(resolve));
  }
}
