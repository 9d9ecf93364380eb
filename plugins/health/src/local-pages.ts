import type { AddressInfo } from 'node:net';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { LocalPages } from '@haptic/core/contract';
import { loopbackOnly } from './loopback-only.ts';

const BODY_LIMIT = 16 * 1024 * 1024;

/** Serves the pages of other plugins, which may add them when the server already listens. */
export function localPages(server: FastifyInstance): LocalPages {
  const folders = new Map<string, Parameters<LocalPages['add']>[1]>();
  const folderOf = ({ params }: FastifyRequest) =>
    folders.get((params as { readonly folder: string }).folder);
  void server.register(async (pages) => {
    // Accept only JSON bodies, which browsers do not send cross-site without CORS. This prevents CSRF.
    pages.removeAllContentTypeParsers();
    pages.addContentTypeParser('application/json', { parseAs: 'string' }, (_request, body, done) =>
      done(null, body),
    );
    pages.setErrorHandler((error: Error & { statusCode?: number }, _request, reply) => {
      if (error.statusCode === undefined) throw error;
      return reply.code(error.statusCode).send({ error: error.message });
    });
    pages.addHook('onRequest', async (request, reply) => {
      if (folderOf(request) !== undefined) return await loopbackOnly(request, reply);
      reply.callNotFound();
      return reply;
    });
    for (const url of ['/:folder', '/:folder/*']) {
      pages.route({
        method: ['GET', 'POST'],
        url,
        bodyLimit: BODY_LIMIT,
        handler: async (request, reply) => {
          const answer = await folderOf(request)!(standardRequest(request, reply));
          return reply
            .code(answer.status)
            .headers(Object.fromEntries(answer.headers))
            .send(Buffer.from(await answer.arrayBuffer()));
        },
      });
    }
  });
  return {
    add(name, answer) {
      folders.set(name, answer);
      return `http://localhost:${(server.server.address() as AddressInfo).port}/${name}/`;
    },
  };
}

function standardRequest({ method, url, body }: FastifyRequest, reply: FastifyReply): Request {
  const gone = new AbortController();
  reply.raw.once('close', () => gone.abort());
  return new Request(new URL(url, 'http://localhost'), {
    method,
    signal: gone.signal,
    ...(typeof body === 'string' && { body }),
  });
}
