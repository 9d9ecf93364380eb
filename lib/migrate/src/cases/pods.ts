import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from 'node:http';
import * as http2 from 'node:http2';
import type { AddressInfo, Server, Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { KeyPair } from './certificates.ts';

/** A request as a pod got it. */
export interface Arrival {
  readonly to: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
}

/** The response header in which a mock pod returns the index of the request it recorded. The body repeats it: `x-arrival 3`. */
export const ARRIVAL = 'x-arrival';

/** Servers on the loopback interface that stand in for the pods of Services and for hosts outside the cluster. */
export class Pods implements Disposable {
  readonly arrivals: Arrival[] = [];
  readonly #certificate: KeyPair;
  readonly #ports = new Map<string, Promise<number>>();
  readonly #open = new DisposableStack();

  constructor(certificate: KeyPair) {
    this.#certificate = certificate;
  }

  /**
   * Starts the mock server with this name if needed, and returns its port. A prefix selects the protocol: `tls-`,
   * `grpc-`, `h2-`.
   */
  port(name: string, tls = name.startsWith('tls-')): Promise<number> {
    const key = `${name} ${tls}`;
    if (!this.#ports.has(key)) this.#ports.set(key, this.#listen(this.#server(name, tls)));
    return this.#ports.get(key)!;
  }

  [Symbol.dispose](): void {
    this.#open.dispose();
  }

  #server(name: string, tls: boolean): Server {
    const server: Server = tls
      ? http2.createSecureServer({ ...this.#certificate, allowHTTP1: true })
      : /^(grpc|h2)-/.test(name)
        ? http2.createServer()
        : createServer({ keepAliveTimeout: 0 });
    return server.on('request', (request: IncomingMessage, response: ServerResponse) => {
      this.#answer(name, request, response).catch(() => response.destroy());
    });
  }

  async #listen(server: Server): Promise<number> {
    server.on('connection', (socket: Socket) => this.#open.defer(() => socket.destroy()));
    this.#open.defer(() => server.close());
    await once(server.listen({ host: '127.0.0.1', port: 0 }), 'listening');
    return (server.address() as AddressInfo).port;
  }

  async #answer(to: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = request.url ?? '';
    const headers = { host: String(request.headers[':authority']), ...request.headers };
    const index = this.arrivals.push({ to, path, headers }) - 1;
    await once(request.resume(), 'end');
    if (/^auth\b/.test(to)) return authenticate(path, response);
    const query = new URLSearchParams(/\?.*/.exec(path)?.[0]);
    if (query.has('sleep')) await delay(Number(query.get('sleep')) * 1000, undefined, { ref: false });
    response.statusCode = Number(query.get('status') ?? 200);
    response.setHeader(ARRIVAL, index);
    response.setHeader('content-type', 'text/plain');
    if (query.has('loc')) response.setHeader('location', query.getAll('loc'));
    if (query.has('cookie')) response.setHeader('set-cookie', query.getAll('cookie'));
    for (const [name = '', ...value] of query.getAll('header').map((header) => header.split(':')))
      response.setHeader(name, value.join(':'));
    response.end(`${ARRIVAL} ${index}\n`.padEnd(Number(query.get('bytes'))));
  }
}

/** A fake authentication service: answers `/401` with status 401, and so on. */
function authenticate(path: string, response: ServerResponse): void {
  const status = Number(/^\/(\d{3})/.exec(path)?.[1] ?? 200);
  response.writeHead(status, { 'x-user': 'jane', 'set-cookie': 'sid=1; Path=/' }).end();
}
