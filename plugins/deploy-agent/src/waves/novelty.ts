import { backendOf, type Operation, type RenderPlan } from '@haptic/core/contract';

/**
 * The kinds of changes in operations: the operation and, for backends and servers, the profile. HAProxy treats changes of one kind alike, so
 * a kind that succeeded on one pod is safe for the others. A renewed certificate is no kind: the health check sees no failed handshakes, and
 * a halted wave must not let a certificate expire.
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
