import { positiveDuration, z } from '@haptic/core/contract';
import { defaultLeaseTiming } from '@haptic/kube';

/**
 * Options of the plugin. They are not in the HAProxyTemplateConfig, because every replica must use the same Lease even if that config is
 * broken. Otherwise two replicas would lead.
 */
export const electionOptions = z.strictObject({
  /** Holder name in the Lease; the host name with a random suffix when absent. */
  identity: z.string().min(1).exactOptional(),
  /** False: this process always leads. Only for a single controller. */
  enabled: z.boolean().default(true),
  /** Name of the Lease in the installation's namespace; `<config>-leader` when absent. */
  leaseName: z
    .string()
    .regex(
      /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/,
      'expected the name of a Lease, such as "haptic-leader"',
    )
    .exactOptional(),
});

/**
 * `spec.leaderElection` of the HAProxyTemplateConfig. Replicas may use different timings for a while: candidates wait
 * as long as the Lease itself says.
 */
export const electionSettings = z
  .strictObject({
    leaseDuration: positiveDuration
      .prefault('15s')
      .describe(
        'How long the others wait for a leader that renews nothing. More than `renewDeadline` + `retryPeriod`.',
      ),
    renewDeadline: positiveDuration
      .prefault('10s')
      .describe('How long a leader that cannot renew the Lease continues. More than twice `retryPeriod`.'),
    retryPeriod: positiveDuration
      .prefault('2s')
      .describe('Time between two attempts to renew or take the Lease.'),
  })
  .superRefine(({ leaseDuration, renewDeadline, retryPeriod }, context) => {
    if (renewDeadline > 2 * retryPeriod && leaseDuration > renewDeadline + retryPeriod) return;
    context.addIssue({
      code: 'custom',
      message:
        'another replica could lead before the term ends: expected leaseDuration > renewDeadline + retryPeriod and renewDeadline > 2 * retryPeriod',
    });
  })
  .prefault({})
  .describe('Timing of the leader election.');
export type ElectionSettings = z.output<typeof electionSettings>;

export const DEFAULT_SETTINGS: ElectionSettings = { ...defaultLeaseTiming };
