import type { ObjectRef } from '@haptic/core/contract';
import type { BackendRef } from '../model/route.ts';

/** A backend with routes to it, and the objects of these routes. */
export interface UsedBackend {
  readonly name: string;
  readonly ref: BackendRef;
  readonly objects: readonly ObjectRef[];
}

/** Merges several entries for the same backend into one that lists all their Kubernetes objects. */
export function mergedUses(uses: readonly UsedBackend[]): UsedBackend {
  if (uses.length === 1) return uses[0]!;
  const objects = new Set<ObjectRef>();
  for (const used of uses) for (const object of used.objects) objects.add(object);
  return { ...uses[0]!, objects: [...objects] };
}
