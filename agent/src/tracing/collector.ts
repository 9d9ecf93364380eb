import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { connect, type ClientHttp2Session, type IncomingHttpHeaders } from 'node:http2';
import { request as secureRequest } from 'node:https';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { ExportOptions } from './environment.ts';
import { delimited, protobuf } from './protobuf.ts';
import { attributes, type Message } from './span.ts';

const GRPC_PATH = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';
/** The statuses after which OTLP allows another attempt. */
const PASSING = { http: [429, 502, 503, 504], grpc: [1, 4, 8, 10, 11, 14, 15] };

/** The collector will never take these spans. Any other error may pass. */
export class SpansRefused extends Error {}

/** A client of OTLP. */
export class Collector {
  readonly #options: ExportOptions;
  #session: ClientHttp2Session | undefined;

  constructor(options: ExportOptions) {
    this.#options = options;
  }

  /** A span as a part of the body for `send`. */
  encode(span: Message): string {
    return this.#options.protocol === 'http/json' ? JSON.stringify(span) : protobuf({ spans: [span] });
  }

  /** @throws SpansRefused, or any Error if the collector is away */
  async send(spans: readonly string[], stop: AbortSignal): Promise<void> {
    const { protocol, timeout, gzip: compresses } = this.#options;
    const plain = this.#body(spans);
    const body = compresses ? await promisify(gzip)(plain) : plain;
    const signal = AbortSignal.any([stop, AbortSignal.timeout(timeout)]);
    await (protocol === 'grpc' ? this.#call(body, signal) : this.#post(body, signal));
  }

  close(): void {
    this.#session?.destroy();
    this.#session = undefined;
  }

  #body(spans: readonly string[]): Buffer {
    const resource = { attributes: attributes(this.#options.resource) };
    const scope = { name: 'haptic' };
    if (this.#options.protocol === 'http/json') {
      const ofScope = `{"scope":${JSON.stringify(scope)},"spans":[${spans.join()}]}`;
      return Buffer.from(
        `{"resourceSpans":[{"resource":${JSON.stringify(resource)},"scopeSpans":[${ofScope}]}]}`,
      );
    }
    const ofScope = delimited(2, protobuf({ scope }) + spans.join(''));
    return Buffer.from(delimited(1, protobuf({ resource }) + ofScope), 'latin1');
  }

  async #post(body: Buffer, signal: AbortSignal): Promise<void> {
    const { url, protocol, tls, gzip: compresses } = this.#options;
    const headers = {
      ...this.#options.headers,
      'content-type': protocol === 'http/json' ? 'application/json' : 'application/x-protobuf',
      ...(compresses && { 'content-encoding': 'gzip' }),
    };
    const call = (url.protocol === 'https:' ? secureRequest : request)(url, {
      method: 'POST',
      headers,
      signal,
      ...tls,
    });
    const [response] = (await once(call.on('error', () => {}).end(body), 'response')) as [IncomingMessage];
    const { statusCode = 0 } = response.on('error', () => {}).resume();
    if (statusCode >= 200 && statusCode < 300) return;
    throw new (PASSING.http.includes(statusCode) ? Error : SpansRefused)(
      `the collector answers ${statusCode}`,
    );
  }

  async #call(body: Buffer, signal: AbortSignal): Promise<void> {
    const { url, tls, headers, gzip: compresses } = this.#options;
    if (this.#session === undefined || this.#session.closed || this.#session.destroyed)
      this.#session = connect(url.origin, tls).on('error', () => {});
    const own = { ':method': 'POST', ':path': GRPC_PATH, 'content-type': 'application/grpc', te: 'trailers' };
    const stream = this.#session.request(
      { ...headers, ...own, ...(compresses && { 'grpc-encoding': 'gzip' }) },
      { signal },
    );
    let answer: IncomingHttpHeaders = {};
    const note = (more: IncomingHttpHeaders): void => void (answer = { ...answer, ...more });
    const head = Buffer.from([Number(compresses), 0, 0, 0, 0]);
    head.writeUInt32BE(body.length, 1);
    stream
      .on('response', note)
      .on('trailers', note)
      .resume()
      .end(Buffer.concat([head, body]));
    await once(stream, 'close').catch((error: unknown) => {
      // The connection may be dead without an error of its own.
      this.close();
      throw error;
    });
    const status = Number(answer['grpc-status'] ?? 14);
    if (status === 0) return;
    throw new (PASSING.grpc.includes(status) ? Error : SpansRefused)(
      `the collector answers gRPC status ${status}`,
    );
  }
}
