/** The orders of `haptic top`. */
export const TOP_ORDERS = ['requests', 'errors', 'latency', 'state', 'route'] as const;
