import type { Log, Outcome } from '@haptic/core/contract';
import { messageOf } from '@haptic/core/tools';
import type { PodSession } from '../pods/pod-session.ts';
import type { Waves } from './waves.ts';

export function unreachable(pod: string, reasons: readonly string[], error: unknown): Outcome {
  const message = messageOf(error);
  return { pod, result: 'unreachable', reasons, message, durationMs: 0 };
}

/** The outcome for a pod whose deployment is postponed. */
export function queued(pod: string, reasons: readonly string[], message?: string): Outcome {
  return { pod, result: 'held', reasons, ...(message !== undefined && { message }), durationMs: 0 };
}

/** Reverts pods that run a plan which failed validation after it was deployed. */
export class RollBacks {
  readonly #waves: Waves;
  readonly #log: Log;
  readonly #overdue = new Set<PodSession>();

  constructor(waves: Waves, log: Log) {
    this.#waves = waves;
    this.#log = log;
  }

  /**
   * Returns a pod from `plan` to its last known good files once a reload slot is free. Does nothing and returns undefined if the pod has
   * another plan, or if its HAProxy has loaded `plan`, which proves it valid.
   */
  async revert(session: PodSession, plan: string, signal: AbortSignal): Promise<Outcome | undefined> {
    const { id, name } = session;
    const { lane } = this.#waves;
    try {
      if (!(await session.carries(plan, signal))) return undefined;
      await lane.take(id, AbortSignal.any([signal, session.left]));
      try {
        await session.answersNow(signal);
        return await session.revert(plan, signal);
      } finally {
        lane.free(id);
        this.#waves.recheck();
      }
    } catch (error) {
      signal.throwIfAborted();
      return unreachable(name, ['revert_lkg'], error);
    }
  }

  /** Reverts a pod whose agent was unreachable when its plan was rolled back elsewhere. Runs once at a time for each pod. */
  async revertOverdue(session: PodSession, signal: AbortSignal): Promise<void> {
    const { name, overdue, stops } = session;
    if (overdue === undefined || stops || this.#overdue.has(session)) return;
    this.#overdue.add(session);
    try {
      const outcome = await this.revert(session, overdue, signal);
      if (outcome === undefined) return;
      const { result, message } = outcome;
      this.#log.warn({ pod: name, planId: overdue, result, reason: message }, 'rolled a pod back');
    } finally {
      this.#overdue.delete(session);
    }
  }
}
