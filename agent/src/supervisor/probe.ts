import { once } from 'node:events';
import { createServer } from 'node:http';
import { Refused } from '@haptic/core/contract';
import { Readiness } from '../haproxy/readiness.ts';

/**
 * Answers `/readyz` as the agent does, but also while no agent runs.
 * @throws Refused if the address cannot be bound
 */
export async function serveProbe(
  { host, port }: { readonly host: string; readonly port: number },
  workerSocket: string,
): Promise<Disposable> {
  const readiness = new Readiness(workerSocket, () => performance.now());
  /** Concurrent requests share one question, since HAProxy's socket takes few connections. */
  let asking: Promise<string | undefined> | undefined;
  const server = createServer((request, response) => {
    if (request.url !== '/readyz') return void response.writeHead(404).end('expected /readyz\n');
    asking ??= readiness
      .unreadyReason()
      .catch(String)
      .finally(() => (asking = undefined));
    void asking.then((reason) =>
      reason === undefined ? response.end('ok\n') : response.writeHead(503).end(`not ready: ${reason}\n`),
    );
  });
  await once(server.listen(port, host), 'listening').catch((error: unknown) => {
    throw new Refused([{ where: `${host}:${port}`, message: `cannot listen: ${(error as Error).message}` }]);
  });
  return { [Symbol.dispose]: () => server.close().closeAllConnections() };
}
