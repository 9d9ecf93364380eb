import { z } from 'zod';
import { tokenSchema } from './apply.ts';

/**
 * Where an apply was rejected. `reload`: HAProxy refused the files. `no_verdict`: HAProxy did not answer in time, so a repeat may
 * succeed. `bind`: HAProxy could not bind an address.
 */
export const stageSchema = z.enum(['verify', 'stage', 'bind', 'reload', 'no_verdict', 'lkg']);
export type Stage = z.output<typeof stageSchema>;

/** 200: the result of an apply. */
export const applyAnswerSchema = z.object({
  outcome: z.enum(['runtime', 'file_only', 'reload', 'scheduled', 'noop', 'rejected']),
  /** The plan whose files are in place; after a rejection the former one. */
  planId: z.string().nullable(),
  generation: z.int().min(0),
  /** Only with `rejected`. */
  stage: stageSchema.optional(),
  /** The error message of HAProxy or of the agent. */
  message: z.string().optional(),
  /** With stage `bind`: the addresses that HAProxy could not bind, as written in `binds`. */
  unbindable: z.array(z.string()).optional(),
  /** The files had been put in place, and the former ones were put back. */
  rolledBack: z.boolean().default(false),
  /** Operations failed, and a reload replaced them. */
  fellBack: z.boolean().default(false),
  /** Names in the request that this agent does not know; it reloaded everything instead. */
  skew: z.array(z.string()).default([]),
  durationMs: z.number().min(0),
});
/** The body of a 200. */
export type ApplyAnswer = z.output<typeof applyAnswerSchema>;

/** 409: the files are unchanged. */
export const conflictSchema = z.object({
  /**
   * `prev_mismatch`: other files are in place than expected, plan again. `stale_epoch`: the agent has seen a newer request.
   * `unknown_baseline`: the agent has no plan, send all files and reload. `missing`: send the contents of `paths` and `chunks`.
   */
  reason: z.enum(['prev_mismatch', 'stale_epoch', 'unknown_baseline', 'missing']),
  applied: z.string().nullable(),
  /** The newest token seen. */
  token: tokenSchema.nullable(),
  paths: z.array(z.string()).optional(),
  /** Digests of chunks of the plan. */
  chunks: z.array(z.string()).optional(),
});
/** The body of a 409. */
export type Conflict = z.output<typeof conflictSchema>;

/** Every other status: 401, 403, 404, 405, 413, 415, 422, 500, 503. */
export const errorAnswerSchema = z.object({
  error: z.string(),
  /** Problems by path in the message: `files.3.digest: expected …`. */
  problems: z.array(z.string()).optional(),
});
/** The body of any other status. */
export type ErrorAnswer = z.output<typeof errorAnswerSchema>;
