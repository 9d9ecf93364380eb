import type { Deployment, DeployPlan, Rendered } from '@haptic/core/contract';

/** A plan for one pod, with the files that it needs. */
export interface Order {
  readonly plan: DeployPlan;
  readonly rendered: Rendered;
  /** The plan passed validation. */
  readonly validated: boolean;
  readonly checks?: Deployment['checks'];
  /** Id of the original plan, if this pod gets a variant without the listeners that it cannot bind. */
  readonly variantOf?: string;
}

/** Id of the original plan, even if this pod gets a variant of it. */
export function deployedId({ rendered, variantOf }: Order): string {
  return variantOf ?? rendered.plan.id;
}
