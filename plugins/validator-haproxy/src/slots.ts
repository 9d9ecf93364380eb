import { Cancelled, type HookContext } from '@haptic/core/contract';
import { TimeLimit, unlessAborted } from '@haptic/core/tools';
import pLimit from 'p-limit';
import type { Options } from './options.ts';

/**
 * Why a check runs. `request`: for admission, a test or a new configuration. `gate`: a deployment waits for it. `background`: of a
 * deployed plan or a quarantined object. `recheck`: of files that have passed before.
 */
export type Purpose = 'request' | 'gate' | 'background' | 'recheck';

export function purposeOf({ caller, background, recheck }: Omit<HookContext, 'signal'>): Purpose {
  if (recheck === true) return 'recheck';
  if (background === true) return 'background';
  return caller === 'reconcile' ? 'gate' : 'request';
}

type Check<T> = (signal: AbortSignal) => Promise<T>;

/** Bounds the checks that run at the same time. Each purpose has its own slots, so that requests and the render gate never wait for each other. */
export class Slots {
  readonly #slots: Record<Purpose, ReturnType<typeof pLimit>>;
  readonly #patienceMs: number;
  readonly #requests = new Set<Promise<unknown>>();
  /** Ends the running recheck. */
  #giveWay: (() => unknown) | undefined;

  constructor({ concurrency, timeout }: Pick<Options, 'concurrency' | 'timeout'>) {
    this.#slots = {
      request: pLimit(concurrency),
      gate: pLimit(1),
      background: pLimit(1),
      recheck: pLimit(1),
    };
    this.#patienceMs = timeout;
  }

  run<T>(purpose: Purpose, signal: AbortSignal, check: Check<T>): Promise<T> {
    const result = this.#slots[purpose](() =>
      purpose === 'recheck' ? this.#recheck(signal, check) : check(signal),
    );
    if (purpose === 'request') {
      this.#giveWay?.();
      this.#requests.add(result);
      const settled = (): void => void this.#requests.delete(result);
      result.then(settled, settled);
    }
    return result;
  }

  /** Runs between requests, and begins again if one arrives. After the patience it runs beside them, so that it always gets a verdict. */
  async #recheck<T>(signal: AbortSignal, check: Check<T>): Promise<T> {
    using patience = new TimeLimit(this.#patienceMs);
    const waiting = AbortSignal.any([signal, patience.signal]);
    while (!waiting.aborted) {
      try {
        if (this.#requests.size === 0) {
          const giveWay = new AbortController();
          this.#giveWay = () => patience.signal.aborted || giveWay.abort();
          return await check(AbortSignal.any([signal, giveWay.signal]));
        }
        await unlessAborted(Promise.allSettled(this.#requests), waiting);
      } catch (error) {
        if (!(error instanceof Cancelled)) throw error;
      }
    }
    return await check(signal);
  }
}
