import { z } from '@haptic/core/contract';

export const KEY = 'podSelector';

/** A qualified name with an optional prefix. */
const labelKey = z
  .string()
  .regex(
    /^(?:[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?\/)?[A-Za-z0-9](?:[A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$/,
    'expected the key of a label, such as "app.kubernetes.io/name"',
  );
const labelValue = z
  .string()
  .regex(/^(?:[A-Za-z0-9](?:[A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?)?$/, 'expected the value of a label');

/**
 * `spec.podSelector` of the HAProxyTemplateConfig. At least one label is required: without one every pod of the
 * namespace would count as HAProxy.
 */
const podSelector = z.strictObject({
  matchLabels: z
    .record(labelKey, labelValue)
    .refine((labels) => Object.keys(labels).length > 0, 'expected at least one label')
    .meta({ minProperties: 1 })
    .describe('Labels that a pod must have, at least one.'),
});
export type PodSelector = z.output<typeof podSelector>;

/** `spec.podSelector` is optional, because the options of the `deploy-agent` plugin can list the pods instead. */
export const podSelectorSchema = podSelector
  .optional()
  .describe('The HAProxy pods, in the namespace of the config. Required in a cluster.');
