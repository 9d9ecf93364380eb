import type { Order } from '../pods/order.ts';

/** The state of one deployment to one pod, carried across retries after conflicts. */
export class ApplyAttempt {
  readonly order: Order;
  readonly missing = new Set<string>();
  token: { readonly epoch: number; readonly seq: number } | undefined;
  expect: string | null = null;
  /** If true, the request sends no runtime operations and asks for a reload. */
  full = false;
  /** Whether the pod's drift was already known when the request with `token` was first sent. */
  knowsDrift = false;
  sendAll = false;
  outbid = false;
  /**
   * True for the first attempt. Only that one sends its runtime operations ahead of the files, since the agent may have been restarted or
   * replaced before a retry.
   */
  isFirst = true;

  constructor(order: Order) {
    this.order = order;
  }

  /** Whether the request asks for a reload. */
  get loads(): boolean {
    return this.full || this.order.plan.mode === 'reload';
  }
}
