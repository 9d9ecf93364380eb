import type { FastifyReply, FastifyRequest } from 'fastify';

const LOOPBACK = /^(?:::ffff:)?127\.|^::1$/;
const OWN_NAMES = /^(?:localhost|127\.0\.0\.1|\[::1\])(?::\d+)?$/;

/**
 * Allows only requests from this machine, such as `kubectl port-forward`. The Host header is checked too, against DNS
 * rebinding.
 */
export async function loopbackOnly(request: FastifyRequest, reply: FastifyReply): Promise<unknown> {
  const { remoteAddress = '', localAddress = '' } = request.socket;
  const isOurs = LOOPBACK.test(remoteAddress) && LOOPBACK.test(localAddress);
  if (isOurs && OWN_NAMES.test(request.headers.host ?? '')) return undefined;
  return reply.code(403).send({
    error: 'debugging is for the loopback interface: use `kubectl port-forward` and http://localhost',
  });
}
