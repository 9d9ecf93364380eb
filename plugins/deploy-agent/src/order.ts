import type { DeployPlan, Rendered } from '@haptic/core/contract';

/** A plan for one pod, with the files that it needs. */
export interface Order {
  readonly plan: DeployPlan;
  readonly rendered: Rendered;
  /** The plan passed validation. */
  readonly validated: boolean;
  /** Id of an earlier plan that has passed validation since its deployment. */
  readonly confirms?: string | undefined;
  /** Id of the original plan, if this pod gets a variant without the listeners that it cannot bind. */
  readonly variantOf?: string;
}

/** Id of the original plan, even if this pod gets a variant of it. */
export function deployedId({ rendered, variantOf }: Order): string {
  return variantOf ?? rendered.plan.id;
}
