/**
 * A signal that aborts after a time or with one of `sources`, until it is disposed. Use it instead of `AbortSignal.timeout`: Node.js 24
 * never frees the result of `AbortSignal.any([timeout, …])` once that result is passed to `AbortSignal.any` again.
 */
export class TimeLimit implements Disposable {
  readonly #controller = new AbortController();
  readonly #abort = (): void => this.#controller.abort(this.sources.find(({ aborted }) => aborted)?.reason);
  readonly #timer: NodeJS.Timeout;
  readonly sources: readonly AbortSignal[];
  readonly signal: AbortSignal = this.#controller.signal;
  expired = false;

  constructor(ms: number, ...sources: readonly AbortSignal[]) {
    this.sources = sources;
    this.#timer = setTimeout(() => {
      this.expired = true;
      this.#controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
    }, ms);
    for (const source of sources) source.addEventListener('abort', this.#abort);
    if (sources.some(({ aborted }) => aborted)) this.#abort();
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    for (const source of this.sources) source.removeEventListener('abort', this.#abort);
  }
}
