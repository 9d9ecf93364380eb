import { backendOf, type Operation, type RenderPlan } from '@haptic/core/contract';

/**
 * The kinds of change among runtime operations, e.g. `map.set`, or `server.add <profile>` with the backend's `defaults` profile. Each kind
 * goes to a canary pod first until it has succeeded once. Certificate renewals are left out: the canary's health check cannot see failed
 * handshakes, and a halted rollout must not let a certificate expire.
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
