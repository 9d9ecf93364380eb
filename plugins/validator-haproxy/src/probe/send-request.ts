import { request, type ClientRequest, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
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
  return { ...(host !== undefined && { host }), ...Object.fromEntries(own), connection: 'close' };
}

/** Connects without verifying the certificate: it comes from a test fixture, and the server is our own HAProxy on loopback. */
function secure(port: number, { tls, host }: RouteRequest): TLSSocket {
  const name = tls === undefined || tls === true ? host?.replace(/:\d+$/, '') : (tls.sni ?? host);
  return connectTls({
    host: LOOPBACK,
    port,
    // SNI takes no IP addresses.
    servername: name === undefined || /^[\d.]+$|:/.test(name) ? '' : name,
    rejectUnauthorized: false,
    ALPNProtocols: ['http/1.1'],
  });
}

function open(port: number, asked: RouteRequest, signal: AbortSignal): ClientRequest {
  const { method, path, tls } = asked;
  return request({
    host: LOOPBACK,
    port,
    method,
    path,
    headers: headersOf(asked),
    setHost: false,
    signal,
    // Opens a new connection for each request.
    createConnection: () => (tls === undefined ? connect({ host: LOOPBACK, port }) : secure(port, asked)),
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
 * Sends a request on its own connection. A closed connection or a timeout gives an answer without a status.
 *
 * @throws Refused for a request that cannot be sent
 */
export async function sendRequest(port: number, asked: RouteRequest, signal: AbortSignal): Promise<Answer> {
  using limit = new TimeLimit(TIMEOUT_MS, signal);
  return await new Promise((resolve, reject) => {
    let client: ClientRequest;
    try {
      client = open(port, asked, limit.signal);
    } catch (error) {
      reject(new Refused(`${asked.method} ${asked.path} cannot be sent: ${(error as Error).message}`));
      return;
    }
    const answered = (response: IncomingMessage): void => {
      response.destroy();
      resolve(answerOf(response));
    };
    client.on('response', answered).on('upgrade', answered).on('connect', answered);
    client.on('error', () => resolve({}));
    client.end();
  });
}
