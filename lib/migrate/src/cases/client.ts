import { once } from 'node:events';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import * as https from 'node:https';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import type { CaseRequest } from './case-table.ts';
import { ARRIVAL, type Arrival } from './pods.ts';
import type { Site } from './site.ts';

export interface Answer {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: string;
  /** The request as the pod received it; undefined if HAProxy itself answered. */
  readonly arrival: Arrival | undefined;
}

type Response = Omit<Answer, 'arrival'>;
type Target = https.RequestOptions & {
  readonly headers: Record<string, string>;
  readonly signal: AbortSignal;
};

const TIMEOUT_MS = 60_000;
/** The client pauses after this many body bytes. HAProxy may refuse the body and close, and writing on would lose its response. */
const LARGE_BODY = 16_384;
const REFUSAL_MS = 500;

/** Sends the request of a test case `times` times. @throws Error if an answer is missing */
export async function send(
  site: Site,
  request: CaseRequest & { readonly host: string },
  signal: AbortSignal,
): Promise<Answer[]> {
  const agent = new (request.tls ? https : http).Agent({ keepAlive: true });
  const target = await targetOf(site, request);
  const one = async (): Promise<Answer> => {
    const limited = { ...target, agent, signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]) };
    const response = await (request.http === '2' ? overHttp2 : overHttp1)(limited, request);
    const index = response.headers[ARRIVAL] ?? response.body.split(ARRIVAL)[1];
    return { ...response, arrival: site.pods.arrivals[Number(index)] };
  };
  const length = request.times ?? 1;
  try {
    if (request.parallel) return await Promise.all(Array.from({ length }, one));
    const answers: Answer[] = [];
    while (answers.length < length) answers.push(await one());
    return answers;
  } finally {
    agent.destroy();
  }
}

async function targetOf(
  { ports, authority }: Site,
  request: CaseRequest & { readonly host: string },
): Promise<Omit<Target, 'signal'>> {
  const [method, path] = request.r.split(' ');
  const { host, body, cert } = request;
  const framing = request.chunked
    ? request.http !== '2' && { 'transfer-encoding': 'chunked' }
    : { 'content-length': String(body) };
  return {
    host: '127.0.0.1',
    port: request.tls ? ports.https : ports.http,
    localAddress: request.from,
    method,
    path,
    headers: {
      host,
      ...(body !== undefined && framing),
      ...Object.fromEntries(new Headers(request.headers)),
    },
    servername: host.replace(/:\d+$/, ''),
    // Skip verification: HAProxy serves a self-signed certificate for hosts that have none of their own.
    rejectUnauthorized: false,
    ...(cert !== undefined && (await authority.issue([cert.replace(/^CN=/, '')]))),
  };
}

async function overHttp1(target: Target, { tls, body = 0 }: CaseRequest): Promise<Response> {
  const request = (tls ? https : http).request(target).on('error', () => undefined);
  const answered = once(request, 'response') as Promise<[http.IncomingMessage]>;
  const bytes = Buffer.alloc(body, 'x');
  if (body <= LARGE_BODY) request.end(bytes);
  else {
    request.write(bytes.subarray(0, LARGE_BODY));
    if (!(await Promise.race([answered, delay(REFUSAL_MS)]))) request.end(bytes.subarray(LARGE_BODY));
  }
  const [response] = await answered;
  return read(response.statusCode, response.headers, response);
}

/** A POST over HTTP/2 is a gRPC call, unless it names another content type. */
async function overHttp2(
  { path, method, headers: all, ...target }: Target,
  { tls, body }: CaseRequest,
): Promise<Response> {
  const host = all['host'];
  const headers = Object.fromEntries(Object.entries(all).filter(([name]) => name !== 'host'));
  const session = http2.connect(
    `${tls ? 'https' : 'http'}://127.0.0.1:${target.port}`,
    target as http2.SecureClientSessionOptions,
  );
  session.on('error', () => undefined);
  try {
    const grpc = method === 'POST' && { 'content-type': 'application/grpc', te: 'trailers' };
    const stream = session.request({
      ':method': method,
      ':path': path ?? '/',
      ':authority': host,
      ...grpc,
      ...headers,
    });
    stream.end(body === undefined ? undefined : Buffer.alloc(body, 'x'));
    const [response] = (await once(stream, 'response', { signal: target.signal })) as [
      http.IncomingHttpHeaders,
    ];
    return await read(response[':status'], response, stream);
  } finally {
    session.destroy();
  }
}

async function read(status: unknown, headers: http.IncomingHttpHeaders, body: Readable): Promise<Response> {
  return { status: Number(status), headers, body: await text(body) };
}
