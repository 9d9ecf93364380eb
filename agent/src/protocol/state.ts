import { z } from 'zod';
import { applyAnswerSchema } from './answer.ts';
import { digestSchema, storedPlanSchema, tokenSchema } from './apply.ts';

/** `GET /v1/state[?verify=1][&health=1][&plan=0][&files=0][&after=<generation>[&worker=<pid>]&waitMs=<ms>]` */
export const stateSchema = z.object({
  protocol: z.int(),
  agentVersion: z.string(),
  /** Names of the supported operations. */
  ops: z.array(z.string()),
  /**
   * True if the agent supports three additions to apply requests: runtime operations sent ahead of the files (`WITH_PRELUDE`), its state in
   * the response (`withState`), and marking the plan being replaced as `validated`.
   */
  prelude: z.boolean().optional(),
  /** Full version of the running worker; null while HAProxy does not answer. */
  haproxyVersion: z.string().nullable(),
  master: z.object({ pid: z.int() }).nullable(),
  /** `startedAt` in seconds since the Unix epoch. */
  worker: z.object({ pid: z.int(), startedAt: z.int() }).nullable(),
  /** Paths for templates: the folder of the files and the worker socket. */
  paths: z.object({ base: z.string(), workerSocket: z.string() }),
  /** Number of committed applies and ended scheduled reloads. A restart keeps it. */
  generation: z.int().min(0),
  /** The plan whose files are in place. */
  applied: z.string().nullable(),
  /** The plan that the worker loaded when it started; null when an unknown worker runs. */
  running: z.string().nullable(),
  /** True if the worker is known to match the applied plan. If false, the pod needs a full reload. */
  inStep: z.boolean(),
  lkg: z.string().nullable(),
  token: tokenSchema.nullable(),
  /** The stored plan of `applied`; omitted with `plan=0`. */
  plan: storedPlanSchema.nullable().optional(),
  /**
   * Digests of the files in place; omitted with `files=0`. With `verify=1` they are computed from the disk, without missing files.
   */
  files: z.record(z.string(), z.string()).optional(),
  /**
   * With `verify=1`: paths of files that changed on the disk, and differences between the files and the running worker as sentences that
   * begin with `worker: `. Omitted if no file changed and the worker could not be compared, e.g. during an apply.
   */
  drift: z.array(z.string()).optional(),
  /** With `health=1`: counters of the worker since its start; null while the worker does not answer. */
  health: z
    .object({ pid: z.int(), requests: z.number().min(0), serverErrors: z.number().min(0) })
    .nullable()
    .optional(),
  /** A scheduled reload that has not ended yet. `dueMs` is 0 while it runs. */
  pendingReload: z.object({ planId: z.string(), dueMs: z.number() }).nullable(),
  pendingDeletes: z.array(z.string()),
  lastApply: applyAnswerSchema.nullable(),
  /**
   * Fingerprints of the certificate of the agent and of the trusted CAs; omitted without TLS. An old CA can be removed
   * when every agent trusts the new one.
   */
  tls: z.object({ leaf: digestSchema, authorities: z.array(digestSchema) }).optional(),
});
export type AgentState = z.output<typeof stateSchema>;

/** The answer to an apply with `withState`. Agents of earlier releases leave the state out. */
export const answerWithStateSchema = applyAnswerSchema.extend({ state: stateSchema.optional() });
export type AnswerWithState = z.output<typeof answerWithStateSchema>;

const flag = z.enum(['0', '1']).transform((value) => value === '1');
const count = z
  .string()
  .regex(/^\d{1,15}$/, 'expected a whole number')
  .transform(Number);

/** The query of a state request; unknown parameters are ignored. */
export const stateQuerySchema = z.object({
  verify: flag.default(false),
  plan: flag.default(true),
  files: flag.default(true),
  health: flag.default(false),
  /** Long poll: the agent answers when the generation is higher, another worker runs than `worker`, or `waitMs` have passed. */
  after: count.optional(),
  /** Pid of the last known worker; 0: none. */
  worker: count.optional(),
  waitMs: count.default(0),
});
export type StateQuery = z.output<typeof stateQuerySchema>;
