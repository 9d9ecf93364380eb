import fastify, { type FastifyInstance } from 'fastify';
import type { Log } from '@haptic/core/contract';

export interface ServerOptions {
  readonly contentType: string;
  readonly scrape: () => Promise<string>;
  readonly log: Log;
}

/** Answers `/metrics` only. */
export function createServer({ contentType, scrape, log }: ServerOptions): FastifyInstance {
  // Prometheus keeps its connection open, which must not delay the stop.
  const server = fastify({ forceCloseConnections: true, logger: false });
  server.get('/metrics', async (_request, reply) => reply.type(contentType).send(await scrape()));
  server.setNotFoundHandler((request, reply) =>
    reply.code(404).send({ error: `no such page: ${request.url}; there is /metrics` }),
  );
  server.setErrorHandler((error: Error, _request, reply) => {
    log.error({ err: error }, 'a scrape failed');
    return reply.code(500).send({ error: 'the scrape failed; the log says why' });
  });
  return server;
}
