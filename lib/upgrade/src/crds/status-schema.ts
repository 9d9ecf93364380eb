import { z } from 'zod';

const observedGeneration = z
  .int()
  .min(0)
  .exactOptional()
  .describe('The `metadata.generation` that this is about.');

/** The fields of Kubernetes conditions. */
const condition = z.strictObject({
  type: z.string().min(1).max(316).describe('Name of the condition.'),
  status: z.enum(['True', 'False', 'Unknown']).describe('Whether it holds.'),
  observedGeneration,
  lastTransitionTime: z.string().meta({ format: 'date-time' }).describe('When `status` changed.'),
  reason: z.string().min(1).max(1024).describe('The reason as one word.'),
  message: z.string().max(32_768).describe('The reason in words.'),
});

/** The status of a config: the condition `Validated`, and all errors. */
export const configStatus = z.strictObject({
  observedGeneration,
  conditions: z.array(condition).exactOptional().describe('`Validated` is true if this generation serves.'),
  errors: z
    .array(z.string())
    .exactOptional()
    .describe('All errors of this generation, up to 50, with secrets redacted.'),
});

const ancestor = z.strictObject({
  ancestorRef: z
    .strictObject({
      group: z.string(),
      kind: z.string(),
      namespace: z.string(),
      name: z.string(),
      sectionName: z.string(),
    })
    .partial()
    .describe('A Gateway, or a target that was not found.'),
  controllerName: z.string().describe('The controller that wrote this entry.'),
  conditions: z.array(condition).max(8).describe('`Accepted`, `ResolvedRefs` and `Programmed`.'),
});

/** `PolicyStatus` of Gateway API. */
export const policyStatus = z.strictObject({
  ancestors: z
    .array(ancestor)
    .max(16)
    .exactOptional()
    .describe('The effect on each Gateway that the policy reaches.'),
});

export const promiseStatus = z.strictObject({
  holding: z
    .array(z.int().min(0))
    .exactOptional()
    .describe('The positions of the requests that hold, from 0.'),
  lost: z
    .array(z.int().min(0))
    .exactOptional()
    .describe('The positions of the requests that have held, and do not hold now.'),
  conditions: z
    .array(condition)
    .max(8)
    .exactOptional()
    .describe('`Holds` is true if all requests get their expected answer.'),
  installation: z
    .string()
    .exactOptional()
    .describe('The namespace and name of the config whose controller wrote this.'),
});
