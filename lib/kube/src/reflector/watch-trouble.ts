import { Outage, Retry, type Clock, type Log } from '@haptic/core/contract';
import { ApiError, isApiError } from '../api-error.ts';
import { refusalOf } from '../refusal.ts';

/** A watch counts as healthy once it has stayed open for this many milliseconds. */
export const STABLE = 5_000;

export interface WatchTroubleOptions {
  readonly path: string;
  readonly clock: Clock;
  readonly log: Log;
}

/** Logs an outage of a watch once when it begins and once when it ends, and keeps any 401 or 403 for health checks. */
export class WatchTrouble {
  readonly #options: WatchTroubleOptions;
  readonly #outage: Outage;
  #refusal: ApiError | undefined;

  constructor(options: WatchTroubleOptions) {
    this.#options = options;
    this.#outage = new Outage(options.clock);
  }

  /** The current authentication or RBAC error, if any. */
  get refusal(): ApiError | undefined {
    return this.#refusal;
  }

  failed(error: unknown, figures: { readonly failures: number; readonly waitMs: number }): void {
    const { log, path } = this.#options;
    const refusal = refusalOf(error);
    if (refusal !== undefined) this.#refusal = refusal;
    else if (isApiError(error, 404)) this.#refusal = undefined;
    if (!isExpected(error)) {
      log.error({ path, error, ...figures }, 'the watch failed because of a bug');
      return;
    }
    const fields = { path, error: error.message, ...figures };
    // Isolated connection failures are normal, so warn only from the second failure on.
    const isEveryday = figures.failures < 2 || isApiError(error, 404);
    if (isEveryday || !this.#outage.isNews(reasonOf(error))) log.debug(fields, 'the watch continues');
    else log.warn(fields, 'the watch fails repeatedly');
  }

  /** @param signal Aborts when the watch ends. */
  opened(signal: AbortSignal): void {
    this.#refusal = undefined;
    if (!this.#outage.isTold) return;
    // Count the watch as recovered only after it has stayed open for a while.
    this.#options.clock.sleep(STABLE, signal).then(
      () => this.works(),
      () => undefined,
    );
  }

  works(): void {
    const { log, path } = this.#options;
    this.#outage.logEnd(log, { path }, 'the watch works again');
  }
}

/** Whether a server or the network failed; anything else is a bug. */
function isExpected(error: unknown): error is Error {
  return error instanceof Retry || error instanceof ApiError || error instanceof SyntaxError;
}

function reasonOf(error: Error): string {
  return error instanceof ApiError ? String(error.code) : error.name;
}
