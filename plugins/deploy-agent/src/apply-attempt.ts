import type { Order } from './order.ts';

/** One deployment to one pod, with what its conflicts have revealed so far. */
export class ApplyAttempt {
  readonly order: Order;
  readonly missing = new Set<string>();
  token: { readonly epoch: number; readonly seq: number } | undefined;
  expect: string | null = null;
  /** Send no operations, and reload. */
  full = false;
  sendAll = false;
  outbid = false;
  /** Repeats have no prelude: another agent may answer by then. */
  isFirst = true;

  constructor(order: Order) {
    this.order = order;
  }
}
