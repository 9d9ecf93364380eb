import fastify, { type FastifyInstance } from 'fastify';
import type { Server } from 'node:https';
import type { Socket } from 'node:net';
import { redactText, type Log, type Meter, type MetricDefinition } from '@haptic/core/contract';
import { TimeLimit } from '@haptic/core/tools';
import { sameAuthorities, type Credentials, type FollowedCredentials } from '@haptic/tls';
import { boundRequests } from './bounded-requests.ts';
import { KindLabels } from './kind-labels.ts';
import { redacted, reviewBody, reviewSchema, type ReviewAnswer, type ReviewRequest } from './review.ts';
import { deletionDeadline } from './webhook-configuration.ts';

/** Below `/validate`. A controller of an older release answers 404 there, which admits the deletion. */
export const DELETIONS = '/deletion';

type Answering = (request: ReviewRequest, signal: AbortSignal) => Promise<ReviewAnswer>;

export interface ServerOptions {
  readonly credentials: FollowedCredentials;
  readonly validate: Answering;
  readonly reviewDeletion: Answering;
  /** Time limit for validating one request, in milliseconds. It must be shorter than the API server's webhook timeout. */
  readonly deadline: number;
  readonly log: Log;
  readonly meter: Meter;
}

const REQUESTS: MetricDefinition = {
  name: 'haptic_webhook_requests_total',
  help: 'Admission requests by kind of object and result.',
  labels: ['kind', 'result'],
};
const DURATION: MetricDefinition = {
  name: 'haptic_webhook_duration_seconds',
  help: 'Time from an admission request to its answer.',
};

/** Room for the old and the new object, each up to etcd's size limit, plus the rest of the AdmissionReview. */
const BODY_LIMIT = 8 * 1024 * 1024;

/** Time limit for receiving a request. An API server sends its request at once, so a slower client is not one. */
const REQUEST_TIMEOUT_MS = 10_000;

/** `POST /validate` for API servers, over TLS. */
export function createServer(options: ServerOptions): FastifyInstance<Server> {
  const { credentials, validate, reviewDeletion, deadline, log, meter } = options;
  const kinds = new KindLabels();
  const server = fastify({
    bodyLimit: BODY_LIMIT,
    forceCloseConnections: true,
    logger: false,
    requestTimeout: REQUEST_TIMEOUT_MS,
    https: {
      ...contextOf(credentials.current),
      handshakeTimeout: REQUEST_TIMEOUT_MS,
      // How often Node.js checks for requests that have exceeded their timeout. The default is only every 30 seconds.
      connectionsCheckingInterval: 1_000,
      ...demands(credentials.current),
    },
  });
  // Node.js defaults to 60 seconds here, which would override the shorter request timeout.
  server.server.headersTimeout = REQUEST_TIMEOUT_MS;
  boundRequests(server);
  followCredentials(server, credentials);
  const route = (path: string, ask: Answering, limitMs: number) =>
    server.post(path, async (request, reply) => {
      const review = reviewSchema.safeParse(request.body);
      if (!review.success)
        return reply.code(422).send({ error: 'expected an AdmissionReview of admission.k8s.io/v1' });
      const asked = review.data.request;
      const stop = meter.time(DURATION);
      using limit = new TimeLimit(Math.min(limitMs, announcedTimeout(request.query)));
      const answer = redacted(await ask(asked, limit.signal));
      stop();
      const { kind } = asked.object ?? asked.oldObject ?? { kind: 'unknown' };
      const result = answer.allowed ? 'allowed' : answer.code === 503 ? 'not_judged' : 'denied';
      meter.count(REQUESTS, { kind: kinds.of(kind), result });
      if (!answer.allowed) {
        const object = `${asked.namespace ?? ''}/${asked.name ?? ''}`;
        log.info({ kind, object, result, message: answer.message }, 'did not admit a change');
      }
      return reviewBody(asked.uid, answer);
    });
  route('/validate', validate, deadline);
  route(`/validate${DELETIONS}`, reviewDeletion, deletionDeadline(deadline));
  server.setErrorHandler((error: Error & { readonly statusCode?: number }, _request, reply) => {
    const status = error.statusCode ?? 500;
    if (status >= 500) log.error({ err: error }, 'an admission request failed');
    return reply.code(status).send({ error: redactText(error.message) });
  });
  return server;
}

/** Timeout that the API server announced, minus one second for the answer. Milliseconds. */
function announcedTimeout(query: unknown): number {
  const { timeout } = query as { readonly timeout?: string };
  const seconds = /^(\d{1,2})s$/.exec(timeout ?? '')?.[1];
  return seconds === undefined ? Infinity : Math.max(500, Number(seconds) * 1_000 - 1_000);
}

/** After a CA change, closes the API servers' long-lived connections: idle ones at once, others after their next response. */
function followCredentials(server: FastifyInstance<Server>, credentials: FollowedCredentials): void {
  const trustedBy = new WeakMap<Socket, Credentials>();
  server.server.on('secureConnection', (socket: Socket) => trustedBy.set(socket, credentials.current));
  credentials.onChange((next, before) => {
    server.server.setSecureContext(contextOf(next));
    if (!sameAuthorities(next, before)) server.server.closeIdleConnections();
  });
  server.addHook('onSend', async ({ raw: { socket } }, reply) => {
    const before = trustedBy.get(socket);
    if (before === undefined || !sameAuthorities(before, credentials.current))
      void reply.header('connection', 'close');
  });
}

/** TLS options that require a client certificate, if a client CA is configured. */
function demands({ ca }: Credentials): { readonly requestCert?: true; readonly rejectUnauthorized?: true } {
  return ca === undefined ? {} : { requestCert: true, rejectUnauthorized: true };
}

type TlsContext = Pick<Credentials, 'cert' | 'key' | 'ca'> & { readonly minVersion: 'TLSv1.2' };

function contextOf({ cert, key, ca }: Credentials): TlsContext {
  // Supported API servers speak TLS 1.3, but proxies in front of the webhook may not.
  return { cert, key, ca, minVersion: 'TLSv1.2' };
}
