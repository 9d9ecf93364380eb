import type { FastifyInstance } from 'fastify';
import type { Server } from 'node:https';
import { Transform, type TransformCallback } from 'node:stream';

const MAX_CONNECTIONS = 512;
/** Maximum number of fully received requests that await a response. */
const MAX_PENDING = 256;
/** Limit for the total size of all request bodies in flight. A parsed body takes several times its size. */
const MAX_BYTES = 64 * 1024 * 1024;

/** Bounds the memory for requests, so that slow or large ones cannot block API servers. */
export function boundRequests(server: FastifyInstance<Server>): void {
  const bodies = new Bodies();
  let pending = 0;
  server.server.maxConnections = MAX_CONNECTIONS;
  server.addHook('preParsing', async (_request, reply, payload) => {
    const body = bodies.open();
    reply.raw.once('close', () => bodies.release(body));
    payload.once('error', (error) => body.destroy(error));
    return payload.pipe(body);
  });
  server.addHook('preValidation', async (_request, reply) => {
    if (pending >= MAX_PENDING) throw tooMany();
    pending += 1;
    reply.raw.once('close', () => (pending -= 1));
  });
}

/** Counts the received bytes, not the `content-length`: a client that sends nothing takes no memory. */
class Body extends Transform {
  /** Read by fastify, which compares it with `content-length`. */
  receivedEncodedLength = 0;
  readonly #onData: () => void;

  constructor(onData: () => void) {
    super();
    this.#onData = onData;
  }

  override _transform(chunk: Buffer, _encoding: string, done: TransformCallback): void {
    this.receivedEncodedLength += chunk.length;
    this.#onData();
    done(null, chunk);
  }
}

class Bodies {
  readonly #open = new Set<Body>();

  open(): Body {
    const body = new Body(() => this.#makeRoom());
    this.#open.add(body);
    return body;
  }

  release(body: Body): void {
    this.#open.delete(body);
  }

  /** Refuses the largest incomplete body, so that small requests always pass. */
  #makeRoom(): void {
    const size = ({ receivedEncodedLength }: Body): number => receivedEncodedLength;
    const total = [...this.#open].reduce((sum, body) => sum + size(body), 0);
    if (total <= MAX_BYTES) return;
    const incomplete = [...this.#open].filter(({ writableFinished }) => !writableFinished);
    const largest = incomplete.toSorted((one, other) => size(other) - size(one))[0];
    if (largest === undefined) return;
    this.release(largest);
    largest.destroy(tooMany());
  }
}

function tooMany(): Error {
  return Object.assign(new Error('too many requests at once, try again'), { statusCode: 503 });
}
