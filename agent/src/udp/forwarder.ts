import { readFile } from 'node:fs/promises';
import type { Log } from '@haptic/core/contract';
import { FlowPool, type FlowLimits } from './flow-pool.ts';
import { keyOf, portsSchema } from './ports.ts';
import { UdpListener } from './udp-listener.ts';

const LIMITS: FlowLimits = { idleMs: 60_000, flows: 8_192 };
const RETRY_MS = 2_000;

/** Keeps one UDP listener open for each port that the rendered ports file lists. */
export class UdpForwarder {
  readonly #file: string;
  readonly #log: Log;
  readonly #pool: FlowPool;
  readonly #listeners = new Map<string, UdpListener>();
  #text: string | undefined;
  #problem = '';
  #queue = Promise.resolve();
  #retry: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(file: string, log: Log, limits = LIMITS) {
    this.#file = file;
    this.#log = log;
    this.#pool = new FlowPool(limits);
  }

  /** Syncs the listeners with the ports file. Failures are logged once and retried; an invalid file changes nothing. */
  update(): Promise<void> {
    this.#queue = this.#queue.then(() => this.#update());
    return this.#queue;
  }

  async #update(): Promise<void> {
    clearTimeout(this.#retry);
    if (this.#isClosed) return;
    const problem = (await this.#follow().catch((error: Error) => [error.message])).join('; ');
    if (problem !== '') {
      if (problem !== this.#problem) this.#log.error({ why: problem }, 'cannot forward UDP');
      this.#retry = setTimeout(() => void this.update(), RETRY_MS);
    }
    this.#problem = problem;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.update();
    await this.#keepOnly(new Set());
  }

  /** Returns the reasons why ports could not be bound. */
  async #follow(): Promise<readonly string[]> {
    const text = await readFile(this.#file, 'utf8').catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return '[]';
      throw error;
    });
    if (text === this.#text && this.#problem === '') return [];
    const ports = portsSchema.parse(JSON.parse(text));
    await this.#keepOnly(new Set(ports.map(keyOf)));
    const problems: string[] = [];
    for (const port of ports) {
      try {
        const listener = this.#listeners.get(keyOf(port)) ?? (await UdpListener.open(port, this.#pool));
        this.#listeners.set(keyOf(port), listener);
        listener.setTargets(port.guarded?.targets ?? port.targets, port.guarded?.clients);
      } catch (error) {
        problems.push((error as Error).message);
      }
    }
    this.#text = text;
    return problems;
  }

  async #keepOnly(keys: ReadonlySet<string>): Promise<void> {
    for (const [key, listener] of this.#listeners) {
      if (keys.has(key)) continue;
      this.#listeners.delete(key);
      await listener.close();
    }
  }
}
