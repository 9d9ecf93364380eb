import { Agent, request, type ClientRequest, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { Refused, type ProbeAnswer, type RouteRequest } from '@haptic/core/contract';
import { TimeLimit } from '@haptic/core/tools';
import { LOOPBACK } from './held-ports.ts';

type Answer = Omit<ProbeAnswer, 'backends'>;

/** The header in which the stand-in server repeats the target of the request. */
export const FORWARDED_HEADER = 'x-stand-in-got';

/** Request timeout. Longer than HAProxy's three attempts to connect to a server that refuses connections. */
const TIMEOUT_MS = 8000;

function headersOf({ host, headers }: RouteRequest): Readonly<Record<string, string | string[]>> {
  const own = Object.entries(headers).map(([name, value]) => {
    return [name, typeof value === 'string' ? value : [...value]] as const;
  });
  return { ...(host !== undefined && { host }), ...Object.fromEntries(own) };
}

function serverName({ tls, host }: RouteRequest): string | undefined {
  return tls === undefined || tls === true ? host?.replace(/:\d+$/, '') : (tls.sni ?? host);
}

/** Connects without verifying the certificate: it comes from a test fixture, and the server is our own HAProxy on loopback. */
function secure(port: number, asked: RouteRequest): TLSSocket {
  const name = serverName(asked);
  return connectTls({
    host: LOOPBACK,
    port,
    // SNI takes no IP addresses.
    servername: name === undefined || /^[\d.]+$|:/.test(name) ? '' : name,
    rejectUnauthorized: false,
    ALPNProtocols: ['http/1.1'],
  });
}

function connection(port: number, asked: RouteRequest): Socket {
  return asked.tls === undefined ? connect({ host: LOOPBACK, port }) : secure(port, asked);
}

const MOST_KEPT = 16;

/** Keeps the connections of the latest listeners and server names open. The end of the test HAProxy closes them. */
export class KeptConnections {
  readonly #agents = new Map<string, Agent>();

  agentFor(port: number, asked: RouteRequest): Agent {
    const key = `${port} ${asked.tls === undefined ? '' : `tls ${serverName(asked)}`}`;
    const agent =
      this.#agents.get(key) ??
      Object.assign(new Agent({ keepAlive: true }), { createConnection: () => connection(port, asked) });
    this.#agents.delete(key);
    this.#agents.set(key, agent);
    if (this.#agents.size > MOST_KEPT) {
      const [oldestKey, oldest] = this.#agents.entries().next().value!;
      this.#agents.delete(oldestKey);
      // A request that still runs ends first.
      oldest.maxFreeSockets = 0;
      for (const socket of Object.values(oldest.freeSockets).flat()) socket?.destroy();
    }
    return agent;
  }
}

function open(port: number, asked: RouteRequest, signal: AbortSignal, agent?: Agent): ClientRequest {
  const { method, path } = asked;
  return request({
    host: LOOPBACK,
    port,
    method,
    path,
    headers: { ...headersOf(asked), connection: agent ? 'keep-alive' : 'close' },
    setHost: false,
    signal,
    ...(agent ? { agent } : { createConnection: () => connection(port, asked) }),
  });
}

function answerOf({ statusCode, headers: all }: IncomingMessage): Answer {
  const headers = Object.fromEntries(
    Object.entries(all).map(([name, value]) => [name, [value].flat().join(', ')]),
  );
  const { location, [FORWARDED_HEADER]: forwarded } = headers;
  return {
    headers,
    ...(forwarded !== undefined && { forwarded }),
    ...(statusCode !== undefined && { status: statusCode }),
    ...(location !== undefined && { location }),
  };
}

/**
 * Sends a request, on its own connection unless `kept` is given. A closed connection or a timeout gives an answer without a status.
 *
 * @throws Refused for a request that cannot be sent
 */
export async function sendRequest(
  port: number,
  asked: RouteRequest,
  signal: AbortSignal,
  kept?: KeptConnections,
): Promise<Answer> {
  using limit = new TimeLimit(TIMEOUT_MS, signal);
  return await new Promise((resolve, reject) => {
    let client: ClientRequest;
    try {
      client = open(port, asked, limit.signal, kept?.agentFor(port, asked));
    } catch (error) {
      reject(new Refused(`${asked.method} ${asked.path} cannot be sent: ${(error as Error).message}`));
      return;
    }
    const answered = (response: IncomingMessage): void => {
      response.destroy();
      resolve(answerOf(response));
    };
    const drained = (response: IncomingMessage): void => {
      response.resume().on('close', () => resolve(answerOf(response)));
    };
    client
      .on('response', kept ? drained : answered)
      .on('upgrade', answered)
      .on('connect', answered);
    // HAProxy may have closed a kept connection because of the request before.
    client.on('error', () =>
      resolve(client.reusedSocket && !limit.signal.aborted ? sendRequest(port, asked, signal) : {}),
    );
    client.end();
  });
}
