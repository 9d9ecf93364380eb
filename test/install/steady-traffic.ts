import { Agent, request } from 'node:http';
import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { isSoak } from '../support/soak.ts';

export interface Target {
  readonly address: string;
  readonly port?: number;
  readonly host: string;
}

const TICK_MS = 20;
/** Slow answers of a busy machine are no failures. */
const TIMEOUT_MS = 60_000;
/** The traffic stops by itself after this time. */
const LONGEST_MS = 3_600_000;

/**
 * Whether lost requests are a fault of the installation. On a machine with far more work than processors all pods become unready, and
 * then no pod gets requests. The long run is for a quiet machine.
 */
export const isStrict = (): boolean => isSoak || loadavg()[0]! <= 4 * availableParallelism();

/**
 * Sends a fixed number of requests a second, however long the answers take, and records the failed ones. Every second request opens a new
 * connection.
 */
export class SteadyTraffic {
  readonly #target: Target;
  /** The first one uses its connections in turn, so that none is idle for long and holds up a pod that stops. */
  readonly #agents = [
    new Agent({ keepAlive: true, scheduling: 'fifo' }),
    new Agent({ keepAlive: false }),
  ] as const;
  readonly #stopped = new AbortController();
  readonly #running: Promise<void>;
  readonly #open = new Set<Promise<void>>();
  #failures: string[] = [];
  #sent = 0;
  /** How many had been sent at the last call of `takeFailures`. */
  #judged = 0;

  constructor(target: Target, { perSecond }: { readonly perSecond: number }) {
    this.#target = target;
    this.#running = this.#run(perSecond);
  }

  /**
   * Returns the failures since the last call, after the requests in flight have ended.
   * @throws Error if no request was sent since then, so that no test passes without traffic
   */
  async takeFailures(): Promise<readonly string[]> {
    if (this.#sent === this.#judged) throw new Error('no request was sent');
    this.#judged = this.#sent;
    await Promise.all(this.#open);
    const taken = this.#failures;
    this.#failures = [];
    return taken;
  }

  get sent(): number {
    return this.#sent;
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#running;
    await Promise.all(this.#open);
    for (const agent of this.#agents) agent.destroy();
  }

  async #run(perSecond: number): Promise<void> {
    const start = performance.now();
    const { signal } = this.#stopped;
    let last = start;
    let due = 0;
    while (!signal.aborted && last - start < LONGEST_MS) {
      await sleep(TICK_MS, undefined, { signal }).catch(() => undefined);
      const now = performance.now();
      // What this process missed during a long pause is not sent all at once.
      due += (Math.min(now - last, 10 * TICK_MS) / 1000) * perSecond;
      last = now;
      for (; due >= 1; due -= 1) this.#send();
    }
  }

  #send(): void {
    this.#sent += 1;
    const done = this.#record(this.#agents[this.#sent % 2 === 0 ? 0 : 1]);
    this.#open.add(done);
    void done.finally(() => this.#open.delete(done));
  }

  async #record(agent: Agent): Promise<void> {
    const failure = await this.#request(agent);
    if (failure !== undefined) this.#failures.push(`${new Date().toISOString().slice(11)} ${failure}`);
  }

  /** Returns the failure, if any. */
  #request(agent: Agent): Promise<string | undefined> {
    const { address, port, host } = this.#target;
    return new Promise((resolve) => {
      const call = request({ agent, host: address, port, path: '/', headers: { host }, timeout: TIMEOUT_MS });
      call.on('response', (response) => {
        response.on('error', (error) => resolve(`in the answer: ${error.message}`));
        response.on('end', () =>
          resolve(response.statusCode === 200 ? undefined : `status ${response.statusCode}`),
        );
        response.resume();
      });
      call.on('timeout', () => call.destroy(new Error(`no answer within ${TIMEOUT_MS} ms`)));
      call.on('error', (error: NodeJS.ErrnoException) => {
        // The server may close an idle connection while a request is on its way. HTTP clients repeat it on a new one.
        const isStale = call.reusedSocket && ['ECONNRESET', 'EPIPE'].includes(error.code ?? '');
        resolve(isStale ? this.#request(this.#agents[1]) : error.message);
      });
      call.end();
    });
  }
}
