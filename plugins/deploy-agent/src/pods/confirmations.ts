import type { Clock } from '@haptic/core/contract';
import type { Order } from './order.ts';

/** Minimum interval between two "plan is validated" messages to a pod, milliseconds. */
const PACE_MS = 1_000;

export interface ConfirmationOptions {
  readonly clock: Clock;
  /** Tells the pod that its plan is validated, if it still runs that plan. Returns false if the agent does not respond. */
  readonly send: (order: Order, signal: AbortSignal) => Promise<boolean>;
}

interface Pending {
  readonly order: Order;
  readonly signal: AbortSignal;
  readonly notBefore: number;
}

/** Tells one pod that its plan passed validation after the deployment. Only the newest confirmation is kept, until the pod has received it. */
export class Confirmations {
  readonly #options: ConfirmationOptions;
  #pending: Pending | undefined;
  #isRunning = false;
  #last = Number.NEGATIVE_INFINITY;

  constructor(options: ConfirmationOptions) {
    this.#options = options;
  }

  /** Id of the validated plan that the pod may not have been told about yet. */
  get planId(): string | undefined {
    return this.#pending?.signal.aborted === false ? this.#pending.order.rendered.plan.id : undefined;
  }

  /** Queues a "plan is validated" message to the pod. @param waits Delays it by a second, so that the next apply can carry it instead. */
  add(order: Order, signal: AbortSignal, waits = false): void {
    this.#pending = { order, signal, notBefore: this.#options.clock.now() + (waits ? PACE_MS : 0) };
    this.resume();
  }

  /** Retries a pending confirmation. Called when the agent is reachable again. */
  resume(): void {
    if (this.#isRunning || this.#pending === undefined) return;
    this.#isRunning = true;
    void this.#run();
  }

  async #run(): Promise<void> {
    const { clock, send } = this.#options;
    try {
      for (let pending = this.#pending; pending !== undefined; pending = this.#pending) {
        const { signal, notBefore } = pending;
        const wait = Math.max(notBefore, this.#last + PACE_MS) - clock.now();
        // After sleeping, read `#pending` again: a newer confirmation may have replaced it.
        if (wait > 0 && !signal.aborted) {
          await clock.sleep(wait, signal).catch(() => {});
          continue;
        }
        const isDone = signal.aborted || (await this.#send(pending, send));
        if (!isDone) return;
        if (this.#pending === pending) this.#pending = undefined;
      }
    } finally {
      this.#isRunning = false;
    }
  }

  async #send({ order, signal }: Pending, send: ConfirmationOptions['send']): Promise<boolean> {
    this.#last = this.#options.clock.now();
    try {
      return await send(order, signal);
    } catch {
      // False keeps the confirmation for a retry, which is safe: `send` first checks that the pod still runs the plan. An abort drops it.
      return signal.aborted;
    }
  }
}
