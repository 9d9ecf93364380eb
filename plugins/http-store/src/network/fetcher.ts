import { TimeLimit } from '@haptic/core/tools';
import { Agent, request, type Dispatcher } from 'undici';
import { AddressRules, HostRules } from '@haptic/tls';
import { guardedConnector, type Lookup } from './connector.ts';
import { FetchFailure, forbidden } from './failure.ts';
import { parseUrl, redacted } from './url.ts';

/** The ETag and Last-Modified values for conditional requests, with the URL that they belong to. */
export interface Validators {
  readonly url: string;
  readonly etag?: string;
  readonly lastModified?: string;
}

export type Fetched =
  | { readonly kind: 'content'; readonly text: string; readonly validators: Validators }
  | { readonly kind: 'unchanged' };

export interface FetchLimits {
  readonly timeoutMs: number;
  /** Maximum size of the response body, in bytes. */
  readonly maxSize: number;
}

export interface FetcherOptions {
  readonly allowHosts: readonly string[];
  readonly allowAddresses: readonly string[];
  readonly userAgent: string;
  readonly lookup?: Lookup | undefined;
}

const MOST_REDIRECTS = 5;
const CONNECT_TIMEOUT_MS = 5_000;
const LONGEST_RETRY_AFTER_S = 3_600;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

export class Fetcher {
  readonly #hosts: HostRules;
  readonly #addresses: AddressRules;
  readonly #options: FetcherOptions;

  constructor(options: FetcherOptions) {
    this.#options = options;
    this.#hosts = new HostRules(options.allowHosts);
    this.#addresses = new AddressRules(options.allowAddresses);
  }

  /**
   * One attempt, redirects included.
   *
   * @param known The ETag and Last-Modified of the body fetched before. If the server answers 304, the result is `unchanged`.
   * @throws FetchFailure for every failure; the signal's reason if it aborts
   */
  async fetch(
    url: URL,
    limits: FetchLimits,
    known: Validators | undefined,
    signal: AbortSignal,
  ): Promise<Fetched> {
    using limit = new TimeLimit(limits.timeoutMs, signal);
    // A new connection for each attempt, so that the address is resolved and checked every time.
    const dispatcher = new Agent({
      allowH2: false,
      connect: guardedConnector(this.#addresses, {
        timeoutMs: CONNECT_TIMEOUT_MS,
        lookup: this.#options.lookup,
      }),
    });
    try {
      return await this.#follow(url, limits, known, { dispatcher, signal: limit.signal });
    } catch (error) {
      signal.throwIfAborted();
      if (limit.expired) throw new FetchFailure(`no complete answer within ${limits.timeoutMs / 1_000} s`);
      throw asFailure(error);
    } finally {
      await dispatcher.destroy();
    }
  }

  async #follow(
    start: URL,
    { maxSize }: FetchLimits,
    known: Validators | undefined,
    using: { readonly dispatcher: Dispatcher; readonly signal: AbortSignal },
  ): Promise<Fetched> {
    let url = start;
    for (let redirects = 0; redirects <= MOST_REDIRECTS; redirects++) {
      this.#check(url);
      const conditions = known?.url === url.href ? conditionsOf(known) : {};
      const answer = await this.#ask(url, conditions, using);
      const { statusCode, headers } = answer;
      if (statusCode === 200) {
        return {
          kind: 'content',
          text: await readText(answer, maxSize),
          validators: validatorsOf(url, headers),
        };
      }
      discard(answer);
      if (statusCode === 304 && Object.keys(conditions).length > 0) return { kind: 'unchanged' };
      if (!REDIRECTS.has(statusCode)) throw refusal(statusCode, headers);
      url = target(url, headers['location']);
    }
    throw new FetchFailure(`more than ${MOST_REDIRECTS} redirects`);
  }

  #check(url: URL): void {
    if (this.#hosts.allows(url.hostname)) return;
    throw forbidden(`the host ${url.hostname} is not in \`allowHosts\` of the plugin http-store`);
  }

  #ask(
    url: URL,
    conditions: Readonly<Record<string, string>>,
    { dispatcher, signal }: { readonly dispatcher: Dispatcher; readonly signal: AbortSignal },
  ): Promise<Dispatcher.ResponseData> {
    return request(url, {
      dispatcher,
      signal,
      headers: {
        'user-agent': this.#options.userAgent,
        // A compressed answer could exceed the allowed size after decompression.
        'accept-encoding': 'identity',
        ...conditions,
      },
    });
  }
}

function conditionsOf({ etag, lastModified }: Validators): Record<string, string> {
  return {
    ...(etag !== undefined && { 'if-none-match': etag }),
    ...(lastModified !== undefined && { 'if-modified-since': lastModified }),
  };
}

/** Maximum length of an ETag or Last-Modified value to send back, since servers may refuse long headers. */
const LONGEST_VALIDATOR = 1_024;

function validatorsOf(url: URL, headers: Dispatcher.ResponseData['headers']): Validators {
  const { etag, 'last-modified': lastModified } = headers;
  return {
    url: url.href,
    ...(isShort(etag) && { etag }),
    ...(isShort(lastModified) && { lastModified }),
  };
}

function isShort(header: string | string[] | undefined): header is string {
  return typeof header === 'string' && header.length <= LONGEST_VALIDATOR;
}

function target(from: URL, location: string | string[] | undefined): URL {
  const to = typeof location === 'string' ? URL.parse(location, from.href) : null;
  if (to === null) throw new FetchFailure('a redirect without a usable location');
  let url: URL;
  try {
    url = parseUrl(to.href);
  } catch (error) {
    throw forbidden(`a redirect that is not followed: ${(error as Error).message}`);
  }
  if (from.protocol === 'https:' && url.protocol === 'http:') {
    throw forbidden(`a redirect from https to ${redacted(url)} is not followed`);
  }
  return url;
}

function refusal(status: number, headers: Dispatcher.ResponseData['headers']): FetchFailure {
  const seconds = secondsOf(headers['retry-after']);
  const wait = seconds > 0 ? Math.min(seconds, LONGEST_RETRY_AFTER_S) * 1_000 : undefined;
  return new FetchFailure(`the server answered ${status}`, { retryAfterMs: wait });
}

/** `Retry-After` is a number of seconds or a date. */
function secondsOf(retryAfter: string | string[] | undefined): number {
  if (typeof retryAfter !== 'string') return NaN;
  return /^\d+$/.test(retryAfter) ? Number(retryAfter) : (Date.parse(retryAfter) - Date.now()) / 1_000;
}

/** Discards the body; the dispatcher closes the connection. */
function discard({ body }: Dispatcher.ResponseData): void {
  body.on('error', () => {});
  body.destroy();
}

function asFailure(error: unknown): FetchFailure {
  if (error instanceof FetchFailure) return error;
  if (error instanceof Error && error.cause instanceof FetchFailure) return error.cause;
  const message = error instanceof AggregateError ? error.errors.map(String).join('; ') : String(error);
  return new FetchFailure(message, { cause: error });
}

const decoder = new TextDecoder('utf-8', { fatal: true });

function one(header: string | string[] | undefined): string | undefined {
  return Array.isArray(header) ? header.join(', ') : header;
}

/**
 * Refuses a response that is compressed or announces too large a body. Also refuses one with neither `Content-Length` nor chunked encoding,
 * since its truncation could not be detected.
 */
function checkFraming(headers: Dispatcher.ResponseData['headers'], maxSize: number): void {
  const encoding = one(headers['content-encoding'])?.toLowerCase() ?? 'identity';
  if (encoding !== 'identity') throw new FetchFailure(`the answer is encoded (${encoding})`);
  const length = one(headers['content-length']);
  const chunked = one(headers['transfer-encoding'])?.toLowerCase().includes('chunked') === true;
  if (length === undefined && !chunked) {
    throw new FetchFailure('the answer has neither a length nor chunks, so it may be truncated');
  }
  if (Number(length ?? 0) > maxSize) throw tooLarge(maxSize);
}

function tooLarge(maxSize: number): FetchFailure {
  return new FetchFailure(`the answer is larger than ${maxSize} bytes`);
}

/** Reads the text of an answer, up to the allowed size. @throws FetchFailure */
async function readText(
  { headers, body }: Pick<Dispatcher.ResponseData, 'headers' | 'body'>,
  maxSize: number,
): Promise<string> {
  checkFraming(headers, maxSize);
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of body as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > maxSize) throw tooLarge(maxSize);
    chunks.push(chunk);
  }
  try {
    return decoder.decode(Buffer.concat(chunks, size));
  } catch (error) {
    throw new FetchFailure('the answer is no UTF-8', { cause: error });
  }
}
