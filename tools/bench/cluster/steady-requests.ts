import { EventEmitter, once } from 'node:events';
import type { Sites } from './sites.ts';

/** Sends 200 requests a second to the first site, however long the answers take. */
export class SteadyRequests implements Disposable {
  readonly #answers = new EventEmitter();
  readonly #open = new Set<Promise<void>>();
  readonly #timer: NodeJS.Timeout;
  #failed = 0;

  constructor(sites: Sites) {
    this.#timer = setInterval(() => {
      const request: Promise<void> = sites.answer(0).then((answer) => this.#answered(request, answer));
      this.#open.add(request);
    }, 5);
  }

  async untilAnswerOf(address: string): Promise<void> {
    await once(this.#answers, address, { signal: AbortSignal.timeout(20_000) });
  }

  /** Waits for the open requests, and returns the number of all that failed. */
  async failed(): Promise<number> {
    await Promise.all(this.#open);
    return this.#failed;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #answered(request: Promise<void>, answer: string | number): void {
    this.#open.delete(request);
    if (typeof answer === 'string') this.#answers.emit(answer);
    else this.#failed++;
  }
}
