import type { ApplyMessage } from '@haptic/agent/protocol';
import type { Order } from './order.ts';

/** Names checked plans as one pod knows them. A pod that cannot bind a listener gets variants, which have ids of their own. */
export class CheckedPlans {
  /** By the id of the original plan. */
  readonly #variants = new Map<string | undefined, string>();

  /** Call it for each message to the pod. */
  of({ rendered, variantOf, checks }: Order): Pick<ApplyMessage, 'checking' | 'validated'> {
    const { begun, passed } = checks ?? {};
    const variants = this.#variants;
    for (const id of variants.keys()) if (id !== begun && id !== passed) variants.delete(id);
    if (variantOf !== undefined) variants.set(variantOf, rendered.plan.id);
    return { checking: variants.get(begun) ?? begun, validated: variants.get(passed) ?? passed };
  }
}
