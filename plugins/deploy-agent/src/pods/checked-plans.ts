import type { ApplyMessage } from '@haptic/agent/protocol';
import type { Order } from './order.ts';

/**
 * Translates the ids of the plans that `haproxy -c` is checking or has passed into the ids that one pod knows. They differ when the pod
 * cannot bind a listener: it then gets a variant of the plan without that listener, with an id of its own.
 */
export class CheckedPlans {
  /** The id of the pod's variant, by the id of the original plan. */
  readonly #variants = new Map<string | undefined, string>();

  /** Call it for each message to the pod: it also records the variant that the message carries. */
  of({ rendered, variantOf, checks }: Order): Pick<ApplyMessage, 'checking' | 'validated'> {
    const { begun, passed } = checks ?? {};
    const variants = this.#variants;
    for (const id of variants.keys()) if (id !== begun && id !== passed) variants.delete(id);
    if (variantOf !== undefined) variants.set(variantOf, rendered.plan.id);
    return { checking: variants.get(begun) ?? begun, validated: variants.get(passed) ?? passed };
  }
}
