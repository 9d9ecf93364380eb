import { Pool, type Dispatcher } from 'undici';
import { connectionMismatch, hasCode } from '@haptic/agent/protocol';
import { clientTlsOptions, type FollowedCredentials } from '@haptic/tls';

export interface AgentTls {
  readonly credentials: FollowedCredentials;
  /** The DNS name that the certificate of an agent must have, at any address. */
  readonly agentName: string;
}

export interface ConnectionTarget {
  readonly url?: string | undefined;
  readonly socketPath?: string | undefined;
  readonly tls?: AgentTls | undefined;
}

export interface AgentResponse {
  readonly status: number;
  readonly body: unknown;
}

/** How long running requests may take after the certificates were replaced, milliseconds. */
const GRACE_MS = 10_000;

/** The connections to one agent. After a change of certificates new requests use new connections. */
export class AgentConnections {
  readonly #target: ConnectionTarget;
  readonly #maxResponseSize: number;
  readonly #replaced = new Map<Pool, NodeJS.Timeout>();
  readonly #stopFollowing: () => void;
  #pool: Pool;

  constructor(target: ConnectionTarget, maxResponseSize: number) {
    this.#target = target;
    this.#maxResponseSize = maxResponseSize;
    this.#pool = this.#newPool();
    this.#stopFollowing = target.tls?.credentials.onChange(() => this.#renew()) ?? (() => {});
  }

  /**
   * Repeats a request once if the connection was closed, which every server does with idle connections, and an agent
   * after a change of its trusted CAs. All requests to an agent can be repeated safely.
   */
  async request(options: Dispatcher.RequestOptions): Promise<AgentResponse> {
    const pool = this.#pool;
    try {
      return await ask(pool, options);
    } catch (error) {
      const isClosed = hasCode(error, ENDED) || (pool !== this.#pool && hasCode(error, CLOSED_BY_US));
      if (!isClosed) this.#giveUp(error);
      return await ask(this.#pool, options).catch((again: unknown) => this.#giveUp(again));
    }
  }

  /** Adds the likely cause. A server that refuses the certificate of a client closes the connection without a reason. */
  #giveUp(error: unknown): never {
    const { url, tls } = this.#target;
    const mismatch = url === undefined ? undefined : connectionMismatch(error, tls !== undefined);
    if (mismatch !== undefined) throw new Error(`${url} ${MISMATCHES[mismatch]}`, { cause: error });
    if (tls === undefined || !hasCode(error, ENDED)) throw error;
    const message = 'the agent ended the connection; if it refused the certificate, its log says why';
    throw new Error(message, { cause: error });
  }

  async close(): Promise<void> {
    this.#stopFollowing();
    const replaced = [...this.#replaced];
    for (const [, timer] of replaced) clearTimeout(timer);
    await Promise.all([this.#pool, ...replaced.map(([pool]) => pool)].map((pool) => pool.destroy()));
  }

  #newPool(): Pool {
    const { url = 'http://agent', socketPath, tls } = this.#target;
    return new Pool(url, {
      ...(socketPath !== undefined && { socketPath }),
      connect: {
        timeout: 5_000,
        ...(tls !== undefined && clientTlsOptions(tls.credentials.current, tls.agentName)),
        // Disable TLS session resumption, so that every connection verifies the agent's certificate.
        maxCachedSessions: 0,
      },
      maxResponseSize: this.#maxResponseSize,
      // Room for a long poll, an apply and further state requests at the same time.
      connections: 4,
      pipelining: 1,
      allowH2: false,
    });
  }

  #renew(): void {
    const former = this.#pool;
    this.#pool = this.#newPool();
    const end = (): void => {
      this.#replaced.delete(former);
      former.destroy().catch(() => {});
    };
    this.#replaced.set(former, setTimeout(end, GRACE_MS));
    former
      .close()
      .catch(() => {})
      .finally(() => {
        clearTimeout(this.#replaced.get(former));
        this.#replaced.delete(former);
      });
  }
}

async function ask(pool: Pool, options: Dispatcher.RequestOptions): Promise<AgentResponse> {
  const response = await pool.request(options);
  return { status: response.statusCode, body: await response.body.json() };
}

const MISMATCHES = {
  expects_tls:
    'ended the connection without an answer to plain HTTP: an agent with certificates expects https there, write https:// in the `url` of the pod and set the option `tls`',
  speaks_no_tls:
    'speaks no TLS: the agent there has no certificates, start it with --tls-cert, --tls-key and --tls-ca, or write http:// in the `url` of the pod where that is a loopback address and give its `tokenFile`',
} as const;

const ENDED = ['UND_ERR_SOCKET', 'ECONNRESET'];
const CLOSED_BY_US = ['UND_ERR_DESTROYED', 'UND_ERR_CLOSED'];
