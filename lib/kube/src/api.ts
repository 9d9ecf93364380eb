import type { Duplex, Readable } from 'node:stream';
import { unlessAborted, TimeLimit } from '@haptic/core/tools';
import { Cancelled, Retry } from '@haptic/core/contract';
import { request } from 'undici';
import { isApiError, parseRetryAfter, statusError } from './api-error.ts';
import { forwardedConnection } from './port-forward.ts';
import { patiently } from './patiently.ts';
import { remedyOf } from './refusal.ts';
import { CredentialSource } from './kubeconfig/credentials.ts';
import type { KubeConfig } from './kubeconfig/load.ts';
import type { LibraryClient } from './library-client.ts';

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

export interface ApiRequest {
  readonly method?: Method;
  /** Absolute path without the query: `/api/v1/namespaces`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
  /** Timeout in milliseconds for the whole response or, for a stream, for its headers. */
  readonly timeout?: number;
}

export interface ApiAnswer {
  readonly code: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  /** Parsed JSON; undefined for an empty body. */
  readonly body: unknown;
}

const DEFAULT_TIMEOUT_MS = 30_000;

/** Requests to one API server. Bodies are raw JSON, so no field is dropped or converted. */
export class KubeApi {
  readonly server: string;
  readonly #credentials: CredentialSource;
  readonly #config: KubeConfig;
  readonly #closed: AbortController;
  readonly #isPatient: boolean;
  /** Namespace of the kubeconfig's context. */
  readonly namespace: string | undefined;

  /** @param patientTwinOf Only for `patient()`. */
  constructor(config: KubeConfig, patientTwinOf?: KubeApi) {
    this.server = config.server;
    this.namespace = config.namespace;
    this.#config = config;
    this.#credentials = patientTwinOf ? patientTwinOf.#credentials : new CredentialSource(config);
    this.#closed = patientTwinOf ? patientTwinOf.#closed : new AbortController();
    this.#isPatient = patientTwinOf !== undefined;
  }

  /** This client for work in the background: a request that gets 429 waits for `Retry-After` and is sent again. */
  patient(): KubeApi {
    return new KubeApi(this.#config, this);
  }

  /**
   * Returns the parsed body of a successful answer; undefined if it is empty.
   * @throws ApiError if the server refuses
   * @throws Retry without a complete answer
   * @throws Cancelled if the signal aborts or the client is closed
   */
  async json(call: ApiRequest): Promise<unknown> {
    return (await this.answer(call)).body;
  }

  /** Like `json`, with status and headers. */
  async answer(call: ApiRequest): Promise<ApiAnswer> {
    if (!this.#isPatient) return await this.#answer(call);
    const ends = AbortSignal.any([this.#closed.signal, ...(call.signal ? [call.signal] : [])]);
    return await patiently(() => this.#answer(call), ends);
  }

  async #answer(call: ApiRequest): Promise<ApiAnswer> {
    using deadline = this.#deadline(call);
    return await guard(call, deadline, async () => {
      const { statusCode, headers, body } = await this.#send(call, deadline.signal);
      const text = await body.text();
      if (statusCode >= 400) throw this.#refusal(call, statusCode, headers, text);
      return { code: statusCode, headers, body: text === '' ? undefined : (JSON.parse(text) as unknown) };
    });
  }

  /** Returns the open body of a successful answer. Destroying it ends the request. Throws like `json`. */
  async stream(call: ApiRequest): Promise<Readable> {
    using deadline = this.#deadline(call);
    return await guard(call, deadline, async () => {
      // The timeout covers only the response headers. The caller's and the client's signals also abort the body.
      const signal = AbortSignal.any([deadline.signal, ...deadline.sources]);
      const { statusCode, headers, body } = await this.#send(call, signal);
      if (statusCode >= 400) throw this.#refusal(call, statusCode, headers, await body.text());
      return body;
    });
  }

  /** A connection to a port on the loopback interface of a pod, as with `kubectl port-forward`. Throws like `json`. */
  async portForward(namespace: string, pod: string, port: number): Promise<Duplex> {
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}/portforward`;
    using deadline = this.#deadline({ path });
    const credentials = await unlessAborted(this.#credentials.current(), deadline.signal);
    try {
      return await forwardedConnection(`${this.server}${path}?ports=${port}`, credentials, deadline.signal);
    } catch (error) {
      // A failed WebSocket handshake hides the reason. Repeat it as plain HTTP to get the error; a 400 means that
      // access is allowed.
      for (const method of ['GET', 'POST'] as const) {
        await this.json({ method, path }).catch((refusal: unknown) => {
          if (!isApiError(refusal, 400)) throw refusal;
        });
      }
      throw error;
    }
  }

  /** The clients of `@kubernetes/client-node` on this connection. The first call imports the library. */
  async client(): Promise<LibraryClient> {
    const { libraryClient } = await import('./library-client.ts');
    const { signal } = this.#closed;
    const credentials = async () => {
      if (signal.aborted) throw new Cancelled('the connection is closed');
      return await unlessAborted(this.#credentials.current(), signal);
    };
    return libraryClient({ server: this.server, namespace: this.namespace, credentials });
  }

  /** Ends all running requests and watches, and refuses new ones. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.#credentials.close();
  }

  #deadline({ signal, timeout = DEFAULT_TIMEOUT_MS }: ApiRequest): TimeLimit {
    return new TimeLimit(timeout, this.#closed.signal, ...(signal ? [signal] : []));
  }

  async #send(call: ApiRequest, signal: AbortSignal) {
    // Stop waiting for credentials when the request is aborted: an exec credential plugin may outlast the request's timeout.
    const { headers, dispatcher } = await unlessAborted(this.#credentials.current(), signal);
    const url = new URL(this.server + call.path);
    for (const [name, value] of Object.entries(call.query ?? {})) {
      if (value !== undefined) url.searchParams.set(name, value);
    }
    const answer = await request(url, {
      method: call.method ?? 'GET',
      dispatcher,
      signal,
      // Disable undici's timeouts: the deadline limits ordinary calls, and watches stay open.
      headersTimeout: 0,
      bodyTimeout: 0,
      headers: {
        accept: 'application/json',
        'user-agent': 'haptic',
        ...(call.body === undefined ? {} : { 'content-type': call.contentType ?? 'application/json' }),
        ...headers,
        ...call.headers,
      },
      ...(call.body === undefined ? {} : { body: JSON.stringify(call.body) }),
    });
    if (answer.statusCode === 401) this.#credentials.rejected();
    return answer;
  }

  #refusal(call: ApiRequest, code: number, headers: ApiAnswer['headers'], text: string): Error {
    const header = headers['retry-after'];
    const retryAfter = parseRetryAfter(typeof header === 'string' ? header : undefined, Date.now());
    const error = statusError(statusOf(text), code, `${call.method ?? 'GET'} ${call.path}`, retryAfter);
    error.message += remedyOf(error, this.server);
    return error;
  }
}

/** Turns a failure into ApiError, Cancelled or Retry, by what ended the call. */
async function guard<T>(call: ApiRequest, deadline: TimeLimit, work: () => Promise<T>): Promise<T> {
  const name = `${call.method ?? 'GET'} ${call.path}`;
  try {
    deadline.signal.throwIfAborted();
    return await work();
  } catch (error) {
    if (deadline.sources.some(({ aborted }) => aborted))
      throw new Cancelled(`${name} was cancelled`, { cause: error });
    if (deadline.expired) throw new Retry(`${name}: no answer in time`, { cause: error });
    if (error instanceof Error && error.name === 'ApiError') throw error;
    throw new Retry(`${name}: ${networkWords(error)}`, { cause: error });
  }
}

function networkWords(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.message === '' && 'code' in error ? String(error.code) : error.message;
}

/** A proxy answers with a page instead of a `Status`: its first characters become the message. */
function statusOf(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return { message: text.slice(0, 200) };
  }
}
