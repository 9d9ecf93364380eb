import { backendOf, type Operation, type RenderPlan } from '@haptic/core/contract';

/**
 * Classifies runtime operations for canary rollouts: by operation and, for backends and servers, by `defaults` profile.
 * A kind that succeeded on one pod needs no canary again. Certificate renewals never need one: the health check cannot
 * see failed handshakes, and a halted rollout must not let a certificate expire.
 */
export function kindsOf(
  ops: readonly Operation[],
  { next, before }: { readonly next: RenderPlan; readonly before: RenderPlan | undefined },
): readonly string[] {
  const profileOf = (backend: string): string =>
    (backendOf(next, backend) ?? (before && backendOf(before, backend)))?.profile ?? '';
  const kinds = new Set<string>();
  for (const op of ops) {
    if ('backend' in op) kinds.add(`${op.op} ${profileOf(op.backend)}`);
    else if (op.op === 'backend.add' || op.op === 'backend.del') kinds.add(`${op.op} ${profileOf(op.name)}`);
    else if (op.op !== 'cert.set') kinds.add(op.op);
  }
  return [...kinds];
}
