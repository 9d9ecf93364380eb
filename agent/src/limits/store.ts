import { existsSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Log, Meter } from '@haptic/core/contract';
import type { Redis, RedisOptions } from 'iovalkey';
import { KEYS_DROPPED, STORE_UP } from './definitions.ts';
import type { Bucket, Levels } from './question.ts';
import { COUNT_SCRIPT } from './store-script.ts';

export interface StoreOptions {
  readonly url: string;
  readonly prefix: string;
  /** Milliseconds. */
  readonly timeout: number;
  readonly keysPerNamespace: number;
  /** A folder that may have the files `password`, `ca.crt`, `tls.crt` and `tls.key`. Each connection reads them anew. */
  readonly secret: string | undefined;
  readonly log: Log;
  readonly meter: Meter;
}

type Client = Redis & { count(key: string, ...values: (string | number)[]): Promise<[number, ...string[]]> };

const PROBE_EVERY_MS = 1_000;
const CONNECT_MS = 3_000;
const OVERDUE_MS = 2_000;
/** A probe writes, so a store that has become a replica counts as away. */
const PROBE: Bucket = { id: 'probe', interval: 1, burst: 1e9, isShared: true };

/**
 * Valkey or Redis. While an answer is overdue, no request waits for the store. After an error, or an answer that never comes, none does
 * until a probe has passed on a new connection.
 */
export class Store {
  readonly #options: StoreOptions;
  readonly #closing = new AbortController();
  /** Only while the connection works. */
  #client: Client | undefined;
  /** The newest answer that is overdue. Answers come in order. */
  #overdue: Promise<unknown> | undefined;
  #lastFailure: string | undefined;

  constructor(options: StoreOptions) {
    this.#options = options;
    options.meter.gauge(STORE_UP, 0);
    void this.#watch();
  }

  get isUp(): boolean {
    return this.#client !== undefined && this.#overdue === undefined;
  }

  /** Puts a request into all buckets, or into none if one is full. Undefined if the store is away. */
  async take(group: string, buckets: readonly Bucket[]): Promise<Levels | undefined> {
    const client = this.#client;
    if (client === undefined || this.#overdue) return undefined;
    const answer = this.#count(client, group, buckets);
    try {
      return await within(this.#options.timeout, answer);
    } catch (error) {
      if (client !== this.#client) return undefined;
      if (error instanceof NoAnswer) void this.#awaitOverdue(client, answer);
      else this.#fail(client, error);
      return undefined;
    }
  }

  close(): void {
    this.#closing.abort();
    this.#client?.disconnect();
    this.#client = undefined;
    this.#options.meter.remove(STORE_UP, {});
  }

  async #count(client: Client, group: string, buckets: readonly Bucket[]): Promise<Levels> {
    const { prefix, keysPerNamespace, meter } = this.#options;
    // The questions of one batch take one write.
    if (client.stream.writableCorked === 0) {
      client.stream.cork();
      process.nextTick(() => client.stream.uncork());
    }
    const values = buckets.flatMap(({ id, interval, burst }) => [id, interval, burst]);
    const answer = client.count(`${prefix}:${group}`, keysPerNamespace, Math.random(), ...values);
    const [dropped, ...levels] = await answer;
    if (dropped > 0) meter.count(KEYS_DROPPED, { place: 'store' }, dropped);
    return levels.map(Number);
  }

  /** A new connection would take a second, in which each pod admits the whole rate. */
  async #awaitOverdue(client: Client, answer: Promise<unknown>): Promise<void> {
    this.#overdue = answer;
    this.#options.meter.gauge(STORE_UP, 0);
    try {
      await within(OVERDUE_MS, answer);
      // A store that stays slow is away.
      if (answer === this.#overdue) await this.#probe(client);
    } catch (error) {
      if (client === this.#client) this.#fail(client, error);
    }
    if (client !== this.#client || answer !== this.#overdue) return;
    this.#overdue = undefined;
    this.#options.meter.gauge(STORE_UP, 1);
  }

  #probe(client: Client): Promise<Levels> {
    return within(this.#options.timeout, this.#count(client, 'probe', [PROBE]));
  }

  async #watch(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      await (this.#client ? this.take('probe', [PROBE]) : this.#connect());
      await sleep(PROBE_EVERY_MS, undefined, { signal }).catch(() => {});
    }
  }

  async #connect(): Promise<void> {
    let client: Client | undefined;
    /** It says more than the "Connection is closed" of a command. */
    let cause: unknown;
    try {
      // Most agents never need the library and its memory.
      const library = await import('iovalkey');
      client = new library.Redis(clientOptions(this.#options)) as Client;
      client.on('error', (error) => (cause ??= error));
      client.defineCommand('count', { numberOfKeys: 1, lua: COUNT_SCRIPT });
      await within(CONNECT_MS, client.connect());
      await this.#probe(client);
      if (cause !== undefined) return this.#fail(client, cause);
      if (this.#closing.signal.aborted) return client.disconnect();
      [this.#client, this.#lastFailure] = [client, undefined];
      this.#options.meter.gauge(STORE_UP, 1);
      this.#options.log.info({ url: this.#options.url }, 'shared limits count in the store');
    } catch (error) {
      this.#fail(client, cause ?? error);
    }
  }

  #fail(client: Client | undefined, error: unknown): void {
    const { log, meter, url } = this.#options;
    client?.disconnect();
    [this.#client, this.#overdue] = [undefined, undefined];
    if (this.#closing.signal.aborted) return;
    meter.gauge(STORE_UP, 0);
    // Only the message: the error of a command has its arguments, such as the password.
    const why = error instanceof Error ? error.message : String(error);
    if (why !== this.#lastFailure)
      log.warn({ url, why }, 'the store of shared limits fails; this pod counts for itself');
    this.#lastFailure = why;
  }
}

function clientOptions({ url, secret }: StoreOptions): RedisOptions {
  const { protocol, username, hostname, port, pathname } = new URL(url);
  const host = hostname.replaceAll(/[[\]]/g, '');
  const file = (name: string): string | undefined =>
    secret !== undefined && existsSync(join(secret, name))
      ? readFileSync(join(secret, name), 'utf8')
      : undefined;
  const password = file('password')?.replace(/\r?\n$/, '');
  const tls = { ca: file('ca.crt'), cert: file('tls.crt'), key: file('tls.key') };
  return {
    host,
    port: Number(port || 6379),
    family: 0,
    db: Number(pathname.slice(1)),
    ...(username && { username }),
    ...(password && { password }),
    ...(['rediss:', 'valkeys:'].includes(protocol)
      ? { tls: { ...tls, ...(!isIP(host) && { servername: host }) } }
      : {}),
    lazyConnect: true,
    enableOfflineQueue: false,
    enableReadyCheck: false,
    retryStrategy: () => null,
    disconnectTimeout: 100,
  };
}

class NoAnswer extends Error {}

/** An answer that arrived while the agent was busy still counts: sockets are read between timers and immediates. */
function within<T>(milliseconds: number, answer: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => reject(new NoAnswer(`no answer within ${milliseconds} ms`));
    const timer = setTimeout(() => setImmediate(giveUp), milliseconds);
    void answer.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
