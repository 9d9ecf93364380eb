import { Cancelled, type Log, Retry } from '@haptic/core/contract';
import { messageOf } from '@haptic/core/tools';
import { refusalOf, type ApiError, isApiError } from '@haptic/kube';
import { isUnanswered, ObjectsFailed } from './later.ts';

export interface AttemptsOptions {
  readonly log: Log;
  /** Message to log for a failure. */
  readonly sentence: string;
  readonly failed?: (about: string, error: unknown) => void;
}

/** Writes many objects. A failure of one does not stop the others; the client waits where the server asks for it. */
export class Attempts {
  readonly #options: AttemptsOptions;
  readonly #failureLog: FailureLog;
  #failed: string[] = [];
  #unanswered = false;
  #refusal: ApiError | undefined;

  constructor(parts: AttemptsOptions) {
    this.#options = parts;
    this.#failureLog = new FailureLog(parts.log);
  }

  /** Returns whether it succeeded. @throws Cancelled */
  async make(about: string, work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      this.#failureLog.clear(about);
      return true;
    } catch (error) {
      if (error instanceof Cancelled) throw error;
      const { sentence, failed } = this.#options;
      this.#failureLog.report(about, error, sentence);
      failed?.(about, error);
      this.#failed.push(about);
      this.#unanswered ||= isUnanswered(error);
      this.#refusal ??= refusalOf(error);
      return false;
    }
  }

  /** Ends a pass. @throws ObjectsFailed if something failed in it */
  end(): void {
    const [failed, unanswered, cause] = [this.#failed, this.#unanswered, this.#refusal];
    this.#failed = [];
    this.#unanswered = false;
    this.#refusal = undefined;
    if (failed.length > 0) {
      const words =
        failed.length === 1 ? 'is not written yet' : `and ${failed.length - 1} more are not written yet`;
      throw new ObjectsFailed(`${failed[0]} ${words}`, { unanswered, cause });
    }
  }
}

/** Whether the same request may soon succeed: after a conflict, or with a busy or unreachable server. */
export function isPassing(error: unknown): boolean {
  if (error instanceof Retry) return true;
  const code = (error as { readonly code?: unknown } | null)?.code;
  return typeof code === 'number' && (code === 409 || code === 429 || code >= 500);
}

/** Logs a repeated failure once, until it changes or ends. */
export class FailureLog {
  readonly #log: Log;
  readonly #logged = new Map<string, string>();

  constructor(log: Log) {
    this.#log = log;
  }

  /** @param about Subject of the failure. @param sentence Constant message for the log. */
  report(about: string, error: unknown, sentence: string): void {
    const text = messageOf(error);
    // Treat all conflicts as the same failure, since their messages differ in the resourceVersion.
    const key = isApiError(error, 409) ? 'conflict' : text;
    if (this.#logged.get(about) === key) return;
    this.#logged.set(about, key);
    this.#log[isPassing(error) ? 'warn' : 'error']({ err: error, object: about }, sentence);
  }

  clear(about: string): void {
    this.#logged.delete(about);
  }
}
