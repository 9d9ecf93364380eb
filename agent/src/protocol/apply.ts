import { z } from 'zod';

/** Version of the messages. Both sides ignore unknown fields; an agent lists unknown modes, operations and file kinds in `skew`. */
export const PROTOCOL_VERSION = 2;

/** Limits of an agent. Sizes in bytes. */
export const LIMITS = {
  body: 64 * 1024 * 1024,
  files: 65_536,
  ops: 1_000,
  /** Highest leader epoch accepted. An absurdly high one would lock out all later controllers. */
  epoch: 2 ** 40,
  /** Length of a file's relative path. A single segment has at most 255 bytes. */
  path: 1_024,
  /** Size, after decompression, of a stored plan that a controller reads back from an agent. */
  plan: 64 * 1024 * 1024,
  /** Longest wait of a long poll, milliseconds. */
  wait: 60_000,
} as const;

/** Lower-case hex SHA-256. */
export const digestSchema = z.string().regex(/^[0-9a-f]{64}$/, 'expected a SHA-256 digest in lower-case hex');

const base64 = z.base64('expected base64');

const planIdSchema = z.string().min(1).max(128);

/**
 * A fencing token, which orders the writes of all controllers. A lower epoch is stale, `seq` rises strictly within an
 * epoch, and a request with the same token and plan is a repeat, which gets the stored answer.
 */
export const tokenSchema = z.object({ epoch: z.int().min(0), seq: z.int().min(0) });
/** The token of a request, or the newest token that an agent has seen. */
export type Token = z.output<typeof tokenSchema>;

/** The fencing token of a request, with an upper limit on the epoch. Stored and reported tokens have none, so that they always parse. */
const requestTokenSchema = tokenSchema.extend({
  epoch: tokenSchema.shape.epoch.max(LIMITS.epoch, `expected an epoch of at most ${LIMITS.epoch}`),
});

/** The parts of the new file in order: `[offset, length]` in the file with the digest `from`, or new bytes in base64. */
const patchSchema = z.object({
  from: digestSchema,
  parts: z.array(
    z.union([z.tuple([z.int().min(0), z.int().min(0)]), base64], 'expected [offset, length] or base64'),
  ),
});
/** A file as its difference from another file. */
export type FilePatch = z.output<typeof patchSchema>;

/**
 * A serialised render plan, split into chunks so that an apply sends only the changed ones. The agent does not interpret them: it stores
 * them, and returns them with its state to a controller that does not know the plan.
 */
export const storedPlanSchema = z.object({
  /** Digests of the chunks in their order. */
  chunks: z.array(digestSchema).max(LIMITS.files),
  /** The contents of the chunks in base64, by digest. */
  data: z.record(z.string(), base64),
});
export type StoredPlan = z.output<typeof storedPlanSchema>;

/** The plan in an apply request. With `delta`, `[index, count]` refers to a range of the previous plan's chunks. */
const sentPlanSchema = z.object({
  chunks: z
    .array(
      z.union(
        [digestSchema, z.tuple([z.int().min(0), z.int().min(1)])],
        'expected a digest or [index, count]',
      ),
    )
    .max(LIMITS.files),
  /** The contents of only those chunks that the agent lacks. */
  data: storedPlanSchema.shape.data,
});

/** One file of the desired set. */
const applyFileSchema = z.object({
  /** Relative to the file tree, canonical: no empty, `.` or `..` parts. */
  path: z.string().min(1),
  digest: digestSchema,
  size: z.int().min(0),
  /** A `FileKind` of the contract; an unknown one turns the apply into a reload. */
  kind: z.string(),
  reloadOnChange: z.boolean(),
  /** The content of a text file. Omitted when the agent has it. Since protocol 2. */
  text: z.string().optional(),
  /** The content of any file in base64. */
  content: base64.optional(),
  /** The difference from a file that the agent should have. The agent requests the content when the patch does not apply. */
  patch: patchSchema.optional(),
});
export type ApplyFile = z.output<typeof applyFileSchema>;

/** A change of the running worker, which the agent translates into commands of HAProxy. */
const opSchema = z.looseObject({ op: z.string() });
/** An operation that this agent may or may not know; see `operationSchema`. */
export type Op = z.output<typeof opSchema>;

/** `POST /v1/apply` */
export const applyRequestSchema = z.object({
  /** Id of the plan that `files` belong to; with mode `revert_lkg`, of the plan to roll back. */
  planId: planIdSchema,
  /** The config digest embedded in `haproxy.cfg`, by which the agent verifies what a worker has loaded. */
  textId: z.string().max(128),
  token: requestTokenSchema,
  /** Precondition: the plan that the agent must currently have, or null for none. A mismatch is answered with 409. */
  expect: planIdSchema.nullable(),
  /**
   * `auto`: write the files and run `ops`, without a reload. `reload`: write the files and reload. `revert_lkg`: go back to the last known
   * good files; `files` is ignored. An unknown mode is treated as `reload`.
   */
  mode: z.string(),
  /** The complete set with `haproxy.cfg`; with `delta` only files that differ from the set of `expect`. */
  files: z.array(applyFileSchema).max(LIMITS.files),
  /** Present if `files` lists only the changes since the plan `expect`. */
  delta: z
    .object({
      /** Paths that are in the set of `expect` but not in the new one. */
      removed: z.array(z.string()).max(LIMITS.files),
      /** Digest of the complete new set, to detect a difference between the two sides; see `fileSetDigest`. */
      digest: digestSchema,
    })
    .optional(),
  ops: z.array(opSchema).max(LIMITS.ops).default([]),
  /** Endpoint changes that the agent makes through the runtime API right away if the rate limit delays the reload. */
  inPlaceOps: z.array(opSchema).max(LIMITS.ops).default([]),
  /** Every address that the new configuration binds. Before a reload the agent tests the new ones. */
  binds: z
    .array(z.object({ address: z.string() }))
    .max(4_096)
    .default([]),
  /**
   * Id of a plan that passed validation. The agent marks it last known good if it is this request's plan (`planId`), the one being replaced
   * (`expect`) or one that earlier requests named in `checking`. Older agents, whose state lacks `prelude: true`, do so only for `planId`.
   */
  validated: planIdSchema.optional(),
  /** Id of a plan that is being validated. An agent that has applied it keeps its files for as long as requests name it. */
  checking: planIdSchema.optional(),
  /** Asks for the state after the apply as part of the answer, without plan and files. */
  withState: z.boolean().optional(),
  plan: sentPlanSchema.default({ chunks: [], data: {} }),
});
/** An apply request after parsing, with defaults filled in. */
export type ApplyRequest = z.output<typeof applyRequestSchema>;
/** An apply request as the controller sends it, before defaults are filled in. */
export type ApplyMessage = z.input<typeof applyRequestSchema>;
