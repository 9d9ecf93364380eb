import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { StandIn } from '@haptic/core/contract';
import { SESSION, type Sample } from './samples.ts';

/** The header in which HAProxy tells the stand-in pod the backend that it stands for. */
export const BACKEND_HEADER = 'x-sample-backend';
const ECHO = 'x-sample-echo';

/** What a client and a pod saw of one request. The status 0 stands for no answer. */
export interface Seen {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  /** Empty if the answer is a pod's. */
  readonly body: string;
  readonly pod?: {
    readonly service: string;
    readonly line: string;
    readonly headers: http.IncomingHttpHeaders;
  };
}

export interface Ports {
  readonly http: number;
  readonly https: number;
}

/** One server for all pods. It returns the request. As an auth service, it lets those pass that have credentials. */
export async function startPod(): Promise<StandIn & Disposable> {
  const server = http.createServer({ requireHostHeader: false, keepAliveTimeout: 0 }, (request, response) => {
    const { [BACKEND_HEADER]: backend, ...headers } = request.resume().headers;
    if (headers['haptic-calls']) {
      const isKnown = headers.authorization !== undefined || headers.cookie === SESSION;
      return void response.writeHead(isKnown ? 200 : 401, { 'x-user': 'sample' }).end();
    }
    const [namespace, name, port] = String(backend).split('_');
    const pod = {
      service: `${namespace}/${name}:${port}`,
      line: `${request.method} ${request.url}`,
      headers,
    };
    response.writeHead(200, { [ECHO]: '1' }).end(JSON.stringify(pod));
  });
  await once(server.listen({ host: '127.0.0.1', port: 0 }), 'listening');
  const { address, port } = server.address() as AddressInfo;
  return { address, port, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

const AT_ONCE = 8;
const TIMEOUT_MS = 10_000;

/** Sends all samples, those of one host in order over kept connections. */
export async function sendAll(
  samples: readonly Sample[],
  ports: Ports,
  signal: AbortSignal,
): Promise<ReadonlyMap<Sample, Seen>> {
  const seen = new Map<Sample, Seen>();
  const hosts = Map.groupBy(samples, ({ host }) => host).values();
  const work = async (): Promise<void> => {
    for (const ofHost of hosts) {
      // The certificates are made for this run.
      const agents = [
        new http.Agent({ keepAlive: true }),
        new https.Agent({ keepAlive: true, rejectUnauthorized: false }),
      ];
      try {
        for (const sample of ofHost) {
          signal.throwIfAborted();
          seen.set(sample, await send(sample, ports, agents[Number(sample.tls)]!).catch(() => NO_ANSWER));
        }
      } finally {
        for (const agent of agents) agent.destroy();
      }
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return seen;
}

const NO_ANSWER: Seen = { status: 0, headers: {}, body: '' };

async function send(
  { tls, method, host, path, headers, from }: Sample,
  ports: Ports,
  agent: http.Agent,
): Promise<Seen> {
  const request = (tls ? https : http).request({
    // A body is only announced, so its connection cannot be used again.
    agent: 'content-length' in headers ? false : agent,
    rejectUnauthorized: false,
    host: '127.0.0.1',
    port: tls ? ports.https : ports.http,
    servername: host,
    method,
    path,
    headers: { host, 'x-forwarded-for': from, ...headers },
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  request.on('error', () => undefined).end();
  const [response] = (await once(request, 'response')) as [http.IncomingMessage];
  const [body, { [ECHO]: isEcho, ...rest }] = [await text(response), response.headers];
  const answer = { status: response.statusCode!, headers: rest };
  return isEcho
    ? { ...answer, body: '', pod: JSON.parse(body) as NonNullable<Seen['pod']> }
    : { ...answer, body };
}
