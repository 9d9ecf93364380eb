import { join } from 'node:path';
import type { Log } from '@haptic/core/contract';
import { z } from 'zod';
import type { Durability } from '../files/durable.ts';
import { LastRecord } from '../files/stored-record.ts';
import { deferredDeleteSchema } from '../runtime/deferred-delete.ts';

/** What is known of a worker process. */
const workerRecordSchema = z.object({
  pid: z.int(),
  startedAt: z.int(),
  /** The plan that the worker loaded when it started. */
  planId: z.string().nullable(),
  /** The tree that the worker is in step with. Null: operations changed the worker, and their files are not in place. */
  treeId: z.string().nullable(),
  /** Objects that are still to be deleted from the worker. */
  deferred: z.array(deferredDeleteSchema).default([]),
});
export type WorkerRecord = z.output<typeof workerRecordSchema>;

export class WorkerRecordFile {
  readonly #file: LastRecord<typeof workerRecordSchema>;
  readonly #log: Log;
  #record: WorkerRecord | undefined;

  constructor(baseDir: string, durability: Durability, log: Log) {
    const path = join(baseDir, 'worker.json');
    this.#log = log;
    this.#file = new LastRecord({ path, schema: workerRecordSchema, durability, log });
    this.#record = this.#file.read();
  }

  get value(): WorkerRecord | undefined {
    return this.#record;
  }

  /** Stores what is about to happen. @throws when it cannot be written; then the former record stays. */
  set(record: WorkerRecord): void {
    this.#file.write(record);
    this.#record = record;
  }

  /**
   * Stores what has happened already. A full disk is only logged: after a restart the older record on the disk names another worker or
   * another tree, and the files are loaded once more.
   */
  learn(record: WorkerRecord): void {
    this.#record = record;
    try {
      this.#file.write(record);
    } catch (error) {
      this.#log.error({ err: error }, 'cannot store what the worker runs');
    }
  }
}
