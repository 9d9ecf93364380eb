import { setImmediate as nextTurn } from 'node:timers/promises';
import { backoff } from '@haptic/core/tools';
import { SpansRefused, type Collector } from './collector.ts';
import type { ExportOptions } from './environment.ts';
import type { Message } from './span.ts';

export type SpanResult = 'exported' | 'dropped' | 'failed';

interface QueueOptions extends Pick<ExportOptions, 'delay' | 'queueSize' | 'batchSize'> {
  readonly collector: Pick<Collector, 'encode' | 'send' | 'close'>;
  readonly ended: (result: SpanResult, count: number) => void;
  readonly failed: (error: unknown) => void;
}

const PAUSES = { first: 1_000, most: 30_000 };
/** So many spans are encoded before records are read again. */
const SPANS_IN_A_TURN = 64;
const CLOSING_MS = 1_000;

/** Sends spans in batches, one at a time. A batch waits while the collector is away, and spans that find the queue full are dropped. */
export class SpanQueue {
  readonly #options: QueueOptions;
  readonly #waiting: (() => Message | undefined)[] = [];
  readonly #stop = new AbortController();
  #batch: string[] = [];
  #sending: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #failures = 0;

  constructor(options: QueueOptions) {
    this.#options = options;
  }

  /** Whether `add` may be called. A span that does not fit counts as dropped. */
  admits(): boolean {
    const hasRoom = this.#waiting.length < this.#options.queueSize;
    if (!hasRoom) this.#options.ended('dropped', 1);
    return hasRoom;
  }

  /** @param span Is called when the span is sent. */
  add(span: () => Message | undefined): void {
    this.#waiting.push(span);
    this.#schedule();
  }

  /** Tries for a moment to send what waits. */
  async close(): Promise<void> {
    const timer = setTimeout(() => this.#stop.abort(), CLOSING_MS);
    while (this.#failures === 0 && !this.#isEmpty() && !this.#stop.signal.aborted) await this.#send();
    this.#stop.abort();
    await this.#sending;
    clearTimeout(timer);
    clearTimeout(this.#timer);
    this.#options.collector.close();
  }

  #isEmpty(): boolean {
    return this.#waiting.length + this.#batch.length === 0;
  }

  #schedule(): void {
    if (this.#sending !== undefined || this.#isEmpty() || this.#stop.signal.aborted) return;
    const { batchSize, delay } = this.#options;
    if (this.#failures === 0 && this.#waiting.length >= batchSize) return void this.#send();
    this.#timer ??= setTimeout(
      () => void this.#send(),
      this.#failures > 0 ? backoff(this.#failures, PAUSES) : delay,
    );
  }

  #send(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    return (this.#sending ??= this.#sendBatch().finally(() => {
      this.#sending = undefined;
      this.#schedule();
    }));
  }

  async #sendBatch(): Promise<void> {
    const { collector, batchSize, ended, failed } = this.#options;
    try {
      for (const [at, make] of this.#waiting.splice(0, batchSize - this.#batch.length).entries()) {
        if (at % SPANS_IN_A_TURN === 0) await nextTurn();
        const span = make();
        if (span === undefined) ended('failed', 1);
        else this.#batch.push(collector.encode(span));
      }
      if (this.#batch.length > 0) await collector.send(this.#batch, this.#stop.signal);
      ended('exported', this.#batch.length);
    } catch (error) {
      failed(error);
      if (!(error instanceof SpansRefused)) return void this.#failures++;
      ended('failed', this.#batch.length);
    }
    this.#batch = [];
    this.#failures = 0;
  }
}
