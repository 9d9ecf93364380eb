import { join } from 'node:path';
import type { Log } from '@haptic/core/contract';
import { z } from 'zod';
import type { Durability } from '../files/durable.ts';
import { LastRecord } from '../files/stored-record.ts';
import {
  applyAnswerSchema,
  tokenSchema,
  type ApplyAnswer,
  type ApplyRequest,
  type Conflict,
  type Token,
} from '../protocol/index.ts';

const fenceRecordSchema = z.object({
  token: tokenSchema,
  planId: z.string(),
  answer: applyAnswerSchema.nullable(),
  /** The result of the apply or scheduled reload that ended last. Unlike `answer`, it need not belong to the request with `token`. */
  latest: applyAnswerSchema.nullable(),
  generation: z.int(),
});
type FenceRecord = z.output<typeof fenceRecordSchema>;

/** The fields of an apply request that the fencing check reads. */
type Fenced = Pick<ApplyRequest, 'token' | 'planId' | 'expect'> & { readonly mode?: string };

/** `pass`: the request may write. `repeat`: it was carried out before, with this answer. */
export type FenceDecision =
  | { readonly kind: 'pass' }
  | { readonly kind: 'repeat'; readonly answer: ApplyAnswer }
  | { readonly kind: 'conflict'; readonly reason: Conflict['reason'] };

/** Refuses requests that are older than the newest one. Stores that request and its answer, so that a restart keeps both. */
export class Fence {
  readonly #file: LastRecord<typeof fenceRecordSchema>;
  #record: FenceRecord | undefined;

  constructor(baseDir: string, durability: Durability, log?: Log) {
    const path = join(baseDir, 'fence.json');
    this.#file = new LastRecord({ path, schema: fenceRecordSchema, durability, log });
    this.#record = this.#file.read();
  }

  get token(): Token | null {
    return this.#record?.token ?? null;
  }

  /** Number of committed applies. */
  get generation(): number {
    return this.#record?.generation ?? 0;
  }

  get lastAnswer(): ApplyAnswer | null {
    return this.#record?.latest ?? null;
  }

  /** Decides whether a request may write. A repeated request without a stored answer was interrupted and may run again. */
  judge(request: Fenced, applied: string | null): FenceDecision {
    const last = this.#record;
    if (last !== undefined) {
      const order = compareTokens(request.token, last.token);
      const repeated = isSame(request, last);
      if (repeated && last.answer !== null) return { kind: 'repeat', answer: last.answer };
      if (order < 0 || (order === 0 && !repeated)) return { kind: 'conflict', reason: 'stale_epoch' };
      // A retry may find either the old or the new plan on disk, depending on where the first attempt stopped.
      if (repeated && (applied === request.planId || request.mode === 'revert_lkg')) return { kind: 'pass' };
    }
    if (request.expect === applied) return { kind: 'pass' };
    return { kind: 'conflict', reason: applied === null ? 'unknown_baseline' : 'prev_mismatch' };
  }

  /** Stores the request as the newest one, so that older requests are refused. */
  enter(request: Fenced): void {
    this.#write(this.#entered(request));
  }

  /**
   * Records the request as the newest one, in memory only. That is enough while only its runtime operations have run and no file is
   * written: after an agent restart, a reload undoes them.
   */
  enterInMemory(request: Fenced): void {
    this.#record = this.#entered(request);
  }

  #entered({ token, planId }: Fenced): FenceRecord {
    return { token, planId, answer: null, latest: this.lastAnswer, generation: this.generation };
  }

  /** Stores the answer to a request. A retry of the newest request gets this stored answer. */
  answered(request: Pick<ApplyRequest, 'token' | 'planId'>, answer: ApplyAnswer): void {
    const last = this.#record;
    if (last !== undefined) this.#keep(last, answer, isSame(request, last));
  }

  /** Stores the result of a delayed reload. If the newest request was waiting for that reload, a retry of it now gets this result. */
  loadEnded(planId: string | null, answer: ApplyAnswer): void {
    const last = this.#record;
    if (last === undefined) return;
    this.#keep(last, answer, planId === last.planId && last.answer?.outcome === 'scheduled');
  }

  #keep(last: FenceRecord, answer: ApplyAnswer, isForRepeat: boolean): void {
    const repeated = isForRepeat ? answer : last.answer;
    // Update the in-memory record first, so that the answer is remembered even if a full disk fails the write.
    this.#record = { ...last, answer: repeated, latest: answer, generation: answer.generation };
    this.#write(this.#record);
  }

  #write(record: FenceRecord): void {
    this.#file.write(record);
    this.#record = record;
  }
}

function isSame(
  a: Pick<ApplyRequest, 'token' | 'planId'>,
  b: Pick<FenceRecord, 'token' | 'planId'>,
): boolean {
  return compareTokens(a.token, b.token) === 0 && a.planId === b.planId;
}

function compareTokens(a: Token, b: Token): number {
  return a.epoch - b.epoch || a.seq - b.seq;
}
