import { z } from 'zod';
import { applyRequestSchema } from './apply.ts';

/** Content type of a two-line apply request: first the runtime operations (the prelude), then the complete request. */
export const WITH_PRELUDE = 'application/x-ndjson';

/**
 * The runtime operations of an apply, sent while the controller still computes the digests and patches of its files. The agent may run them
 * at once. The complete request repeats them, so the result is the same when the agent ignores the prelude.
 */
export const preludeSchema = applyRequestSchema
  .pick({ planId: true, token: true, expect: true, ops: true })
  .extend({
    /** By path, the files that the operations load into the worker. */
    texts: z.record(z.string(), z.string()),
    /** Upper bound of the apply's disk writes, so that the agent can check for free space first. */
    writes: z.object({ files: z.int().min(0), bytes: z.int().min(0) }),
  });
export type Prelude = z.output<typeof preludeSchema>;
