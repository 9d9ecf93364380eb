import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { connect, createServer as createHttp2Server, type IncomingHttpHeaders } from 'node:http2';
import type { Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { crc32 } from 'node:zlib';
import { listen } from '../haproxy/listen.ts';
import { noise } from '../random.ts';

export type Fields = readonly (readonly [name: string, value: string])[];

export interface Message {
  readonly headers: Fields;
  /** The lengths of the parts in which the body is written. */
  readonly parts: readonly number[];
  readonly declaresLength: boolean;
}

export interface Exchange {
  readonly protocol: 'HTTP/1.1' | 'HTTP/2';
  readonly host: string;
  readonly method: string;
  readonly target: string;
  readonly request: Message;
  readonly response: Message & { readonly status: number };
}

export interface Received {
  readonly headers: Fields;
  /** Length and checksum. */
  readonly body: string;
}

export interface Outcome {
  /** Absent unless the server got the whole request. */
  readonly server?: (Received & { readonly method: string; readonly target: string }) | undefined;
  readonly client: Received & { readonly status: number };
}

const maxHeaderSize = 2 ** 17;
const total = (parts: readonly number[]): number => parts.reduce((sum, length) => sum + length, 0);
const summary = (body: Buffer): string => `${body.length} ${crc32(body)}`;
const pairs = (flat: readonly string[]): Fields =>
  flat.flatMap((name, at) => (at % 2 ? [] : [[name, flat[at + 1]!] as const]));

function fieldsOf({ headers, parts, declaresLength }: Message): string[] {
  return [...headers.flat(), ...(declaresLength ? ['content-length', String(total(parts))] : [])];
}

function write(stream: Writable, { parts }: Message): void {
  for (const length of parts) stream.write(noise(length));
  stream.end();
}

/** A server, and a function that performs one exchange with it through a proxy. Calls must not overlap. */
export async function exchanger() {
  let current: { readonly exchange: Exchange; server?: Outcome['server'] };
  const server = createServer({ maxHeaderSize }, (incoming, response) => {
    const own = current;
    const answer = (body: Buffer): void => {
      own.server = {
        method: incoming.method!,
        target: incoming.url!,
        headers: pairs(incoming.rawHeaders),
        body: summary(body),
      };
      write(
        response.writeHead(own.exchange.response.status, fieldsOf(own.exchange.response)),
        own.exchange.response,
      );
    };
    buffer(incoming).then(answer, () => response.destroy());
  });
  const perform = async (port: number, exchange: Exchange): Promise<Outcome> => {
    current = { exchange };
    const client = await (exchange.protocol === 'HTTP/2' ? overHttp2 : overHttp1)(port, exchange);
    return { client, server: current.server };
  };
  return { port: await listen(server), perform };
}

function overHttp1(
  port: number,
  { host, method, target: path, request: message }: Exchange,
): Promise<Outcome['client']> {
  const framing =
    message.declaresLength || message.parts.length === 0 ? [] : ['transfer-encoding', 'chunked'];
  const headers = ['host', host, ...fieldsOf(message), ...framing];
  const sent = request({ host: '127.0.0.1', port, method, path, headers, maxHeaderSize, agent: false });
  return new Promise((resolve, reject) => {
    sent.on('error', reject).on('response', (response) => {
      const head = { status: response.statusCode!, headers: pairs(response.rawHeaders) };
      // A proxy that refuses a body may reset the connection while the client still sends.
      if (head.status === 413) resolve({ ...head, body: '' });
      buffer(response).then((body) => resolve({ ...head, body: summary(body) }), reject);
    });
    write(sent, message);
  });
}

async function overHttp2(
  port: number,
  { host, method, target, request: message }: Exchange,
): Promise<Outcome['client']> {
  const session = connect(`http://127.0.0.1:${port}`).on('error', () => undefined);
  try {
    const head = [
      ':method',
      method,
      ':scheme',
      'http',
      ':authority',
      host,
      ':path',
      target,
      ...fieldsOf(message),
    ];
    const stream = session
      .request(head, { endStream: message.parts.length === 0 })
      .on('error', () => undefined);
    if (message.parts.length > 0) write(stream, message);
    const [fields, , raw] = (await once(stream, 'response')) as [IncomingHttpHeaders, number, string[]];
    const status = Number(fields[':status']);
    return {
      status,
      headers: pairs(raw).slice(1),
      body: status === 413 ? '' : summary(await buffer(stream)),
    };
  } finally {
    session.destroy();
  }
}

/** A server that answers with the bytes of the request as they arrive. With HTTP/2 it ends as gRPC does. */
export function mirroringServer(protocol: Exchange['protocol']): Promise<number> {
  if (protocol === 'HTTP/1.1')
    return listen(
      createServer((incoming, response) => void incoming.on('error', () => undefined).pipe(response)),
    );
  const server = createHttp2Server().on('stream', (stream) => {
    stream.on('error', () => undefined).on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream
      .once('data', () => stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true }))
      .pipe(stream);
  });
  return listen(server.on('sessionError', () => undefined));
}

export interface Conversation {
  readonly protocol: Exchange['protocol'];
  readonly host: string;
  readonly type: string;
  /** The lengths of the messages. Each is sent when the one before has come back. */
  readonly messages: readonly number[];
}

/** Talks to a mirroring server. Returns the status, the number of answered messages, and whether the response was complete. */
export async function converse(
  port: number,
  { protocol, host, type, messages }: Conversation,
): Promise<string> {
  const session =
    protocol === 'HTTP/2' ? connect(`http://127.0.0.1:${port}`).on('error', () => undefined) : undefined;
  const headers = { 'content-type': type, te: 'trailers' };
  const stream = session?.request({
    ':method': 'POST',
    ':authority': host,
    ':path': '/Echo/Each',
    ...headers,
  });
  const sent =
    stream ??
    request({ host: '127.0.0.1', port, method: 'POST', headers: { host, ...headers }, agent: false });
  let [status, answered, missing, isComplete, isStalled] = [0, 0, 0, false, false];
  const next = (): void =>
    void (answered < messages.length ? sent.write(noise((missing = messages[answered]!))) : sent.end());
  const read = (code: number, body: Readable): void => {
    status = code;
    body
      .on('error', () => undefined)
      .on('data', ({ length }: Buffer) => {
        if (status !== 200 || (missing -= length) > 0) return;
        answered += 1;
        next();
      });
  };
  await new Promise((resolve) => {
    (sent as Writable).on('error', () => undefined).on('close', resolve);
    if (stream) {
      stream.on('response', (fields) => read(fields[':status']!, stream));
      stream.on('end', () =>
        resolve((isComplete = status === 200 && answered === messages.length && !stream.rstCode)),
      );
    } else
      sent.on('response', (response) =>
        read(
          response.statusCode,
          response.on('end', () => resolve((isComplete = status === 200))),
        ),
      );
    setTimeout(() => resolve((isStalled = true)), 20_000).unref();
    next();
  });
  (session ?? sent).destroy();
  return `${status}, ${answered} answered, ${isComplete ? 'complete' : isStalled ? 'stalled' : 'ended'}`;
}
