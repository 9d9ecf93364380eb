import { join } from 'node:path';
import type { Log } from '@haptic/core/contract';
import { z } from 'zod';
import type { Durability } from '../files/durable.ts';
import { LastRecord } from '../files/stored-record.ts';
import { deferredDeleteSchema } from '../runtime/deferred-delete.ts';

/** The persisted state of a HAProxy worker process. */
const workerRecordSchema = z.object({
  pid: z.int(),
  startedAt: z.int(),
  /** The plan that the worker loaded when it started. */
  planId: z.string().nullable(),
  /** The file tree that the worker matches. Null if that is unknown, e.g. after runtime operations whose files are not committed yet. */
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

  /** Persists the record ahead of a change to the worker. @throws when the write fails; the previous record then stays. */
  set(record: WorkerRecord): void {
    this.#file.write(record);
    this.#record = record;
  }

  /**
   * Persists the record after the worker has changed. A failed write is only logged: after an agent restart the outdated record does not
   * match the worker or the files, which just causes one more reload.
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
