import type { DeployPlan, Rendered } from '@haptic/core/contract';

/** A plan for one pod, with the files that it needs. */
export interface Order {
  readonly plan: DeployPlan;
  readonly rendered: Rendered;
  /** The plan passed validation. */
  readonly validated: boolean;
  /** Id of an earlier plan that has passed validation since its deployment. */
  readonly confirms?: string | undefined;
  /** Id of the plan that the core deploys, where the pod gets a variant of it. */
  readonly variantOf?: string;
}

/** Id of the plan that the core deploys. */
export function deployedId({ rendered, variantOf }: Order): string {
  return variantOf ?? rendered.plan.id;
}
