import { z } from 'zod';

const digest = z.string().min(1).max(64);

const condition = z.strictObject({
  type: z.string().min(1).max(316).describe('Name of the condition.'),
  status: z.enum(['True', 'False', 'Unknown']).describe('Whether it holds.'),
  lastTransitionTime: z.string().meta({ format: 'date-time' }).describe('When `status` changed.'),
  reason: z.string().min(1).max(1024).describe('The reason as one word.'),
  message: z.string().max(32_768).describe('The reason in words.'),
});

/** Maximum number of entries in each list of a HAProxyCfg's spec. */
export const MOST_LINES = 4_096;

/** The spec of a HAProxyCfg: digests of the last validated and deployed render, and optionally its texts. Never anything secret. */
export const haproxyCfgSpec = z.strictObject({
  planId: digest.describe('Digest of the released files.'),
  releaseId: digest.describe(
    'Digest of the files with the objects, statuses and Events that are published for them.',
  ),
  sections: z
    .array(
      z.strictObject({
        kind: z.string().describe('Its keyword, such as `frontend`.'),
        name: z.string().exactOptional().describe('Its name.'),
        digest: digest.exactOptional().describe('Digest of its text.'),
        secret: z
          .literal(true)
          .exactOptional()
          .describe('True for a secret section, which has neither name nor digest.'),
      }),
    )
    .max(MOST_LINES)
    .describe('The sections of the main configuration in their order.'),
  files: z
    .array(
      z.strictObject({
        path: z.string().describe('Its path below the base folder of the agent.'),
        kind: z.string().describe('Its kind, such as `map` or `certificate`.'),
        size: z.int().min(0).exactOptional().describe('Bytes.'),
        digest: digest.exactOptional().describe('Digest of its content.'),
        secret: z
          .literal(true)
          .exactOptional()
          .describe('True for a secret file, which has neither size nor digest.'),
      }),
    )
    .max(MOST_LINES)
    .describe('The files of the release.'),
  omitted: z
    .strictObject({
      sections: z.int().min(0).describe('Missing entries of `sections`.'),
      files: z.int().min(0).describe('Missing entries of `files`.'),
      content: z.int().min(0).describe('Missing entries of `content`.'),
    })
    .describe('How many entries did not fit into this object.'),
  content: z
    .array(
      z.strictObject({
        path: z.string().describe('Path of the file.'),
        text: z.string().describe('Its text.'),
      }),
    )
    .max(MOST_LINES)
    .exactOptional()
    .describe('The texts of files without secrets, if `publish.content` of the config is true.'),
});
export type HAProxyCfgSpec = z.output<typeof haproxyCfgSpec>;

export const haproxyCfgStatus = z.strictObject({
  pods: z
    .array(
      z.strictObject({
        name: z.string().describe('Name of the pod.'),
        uid: z.string().exactOptional().describe('Its UID.'),
        applied: z.string().exactOptional().describe('The plan whose files it has.'),
        running: z.string().exactOptional().describe('The plan that its HAProxy runs.'),
        mode: z
          .string()
          .exactOptional()
          .describe('Result of the last deployment, such as `runtime`, `reload` or `rejected`.'),
        reasons: z
          .array(z.string())
          .exactOptional()
          .describe('Why that result, such as the reasons for a reload.'),
        error: z.string().exactOptional().describe('The message of HAProxy or the agent.'),
      }),
    )
    .exactOptional()
    .describe('The HAProxy pods.'),
  conditions: z
    .array(condition)
    .exactOptional()
    .describe('`Applied` is true while all pods have the release.'),
});
export type HAProxyCfgStatus = z.output<typeof haproxyCfgStatus>;
