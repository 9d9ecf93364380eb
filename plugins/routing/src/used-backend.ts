import type { ObjectRef } from '@haptic/core/contract';
import type { PreparedRoute } from './prepared-route.ts';
import type { BackendRef } from './route.ts';
import { sameItems } from './same-items.ts';

/** A backend with routes to it, and the objects of these routes. */
export interface UsedBackend {
  readonly name: string;
  readonly ref: BackendRef;
  readonly objects: readonly ObjectRef[];
}

export function usedBackends(routes: readonly PreparedRoute[]): readonly UsedBackend[] {
  const uses = routes.map(({ route, backends }) => {
    return backends.map((backend) => ({ ...backend, objects: [route.origin.object] }));
  });
  return new BackendUses().merge(uses);
}

/** The uses of one backend. The first `count` of `uses` are those of the current round. */
interface Group {
  readonly uses: UsedBackend[];
  count: number;
  hasChanged: boolean;
  merged: UsedBackend;
}

/** Merges lists by backend name, in order of first use. A backend with the same objects as in the last call stays the same object. */
export class BackendUses {
  readonly #groups = new Map<string, Group>();

  merge(lists: readonly (readonly UsedBackend[])[]): readonly UsedBackend[] {
    const groups: Group[] = [];
    for (const list of lists) {
      for (const used of list) {
        const group = this.#groups.get(used.name) ?? this.#newGroup(used);
        if (group.count === 0) groups.push(group);
        group.hasChanged ||= group.uses[group.count] !== used;
        group.uses[group.count++] = used;
      }
    }
    if (this.#groups.size > groups.length) {
      for (const [name, { count }] of this.#groups) if (count === 0) this.#groups.delete(name);
    }
    return groups.map(finish);
  }

  #newGroup(used: UsedBackend): Group {
    const group = { uses: [used], count: 0, hasChanged: false, merged: used };
    this.#groups.set(used.name, group);
    return group;
  }
}

function finish(group: Group): UsedBackend {
  const { uses, count, merged } = group;
  if (group.hasChanged || uses.length > count) {
    uses.length = count;
    const objects = [...new Set(uses.flatMap((used) => used.objects))];
    if (!sameItems(merged.objects, objects)) group.merged = { ...uses[0]!, objects };
  }
  group.count = 0;
  group.hasChanged = false;
  return group.merged;
}
