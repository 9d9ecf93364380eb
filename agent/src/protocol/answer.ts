import { z } from 'zod';
import { tokenSchema } from './apply.ts';

/**
 * The step at which an apply was rejected. `verify`: a plugin refused it. `stage`: the files could not be written. `bind`: an address could
 * not be bound. `reload`: HAProxy refused the files. `no_verdict`: HAProxy did not answer in time, so a retry may succeed. `lkg`: the last
 * known good files for a rollback are missing or damaged.
 */
export const stageSchema = z.enum(['verify', 'stage', 'bind', 'reload', 'no_verdict', 'lkg']);
export type Stage = z.output<typeof stageSchema>;

/** 200: the result of an apply. */
export const applyAnswerSchema = z.object({
  outcome: z.enum(['runtime', 'file_only', 'reload', 'scheduled', 'noop', 'rejected']),
  /** The plan whose files are active on disk; after a rejection, the previous plan. */
  planId: z.string().nullable(),
  generation: z.int().min(0),
  /** Only with `rejected`. */
  stage: stageSchema.optional(),
  /** The error message of HAProxy or of the agent. */
  message: z.string().optional(),
  /** With stage `bind`: the addresses that HAProxy could not bind, as written in `binds`. */
  unbindable: z.array(z.string()).optional(),
  /** True if the new files had been activated and the previous ones were restored. */
  rolledBack: z.boolean().default(false),
  /** True if runtime operations failed and the agent reloaded instead. */
  fellBack: z.boolean().default(false),
  /** Modes, operations or file kinds that this agent version does not know. It fell back to a full reload. */
  skew: z.array(z.string()).default([]),
  durationMs: z.number().min(0),
});
/** The body of a 200. */
export type ApplyAnswer = z.output<typeof applyAnswerSchema>;

/** Body of a 409 response: the request conflicts with the agent's state, and no file was changed. */
export const conflictSchema = z.object({
  /**
   * `prev_mismatch`: other files are in place than expected, plan again. `stale_epoch`: the agent has seen a newer request.
   * `unknown_baseline`: the agent has no plan, send all files and reload. `missing`: send the contents of `paths` and `chunks`.
   */
  reason: z.enum(['prev_mismatch', 'stale_epoch', 'unknown_baseline', 'missing']),
  applied: z.string().nullable(),
  /** The newest fencing token that the agent has seen. */
  token: tokenSchema.nullable(),
  paths: z.array(z.string()).optional(),
  /** With reason `missing`: digests of the plan chunks that the agent lacks. */
  chunks: z.array(z.string()).optional(),
});
/** The body of a 409. */
export type Conflict = z.output<typeof conflictSchema>;

/** Body of all other error responses: 401, 403, 404, 405, 413, 415, 422, 500, 503. */
export const errorAnswerSchema = z.object({
  error: z.string(),
  /** Problems by path in the message: `files.3.digest: expected …`. */
  problems: z.array(z.string()).optional(),
});
/** The body of a response with a status other than 200 and 409. */
export type ErrorAnswer = z.output<typeof errorAnswerSchema>;
