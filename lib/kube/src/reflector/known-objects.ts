import { withoutField, type KubeObject, type ObjectName } from '@haptic/core/contract';
import { sameContent, deepFreeze } from '@haptic/core/tools';

export type { ObjectName };

/** Changed and deleted objects, at most one entry for each object. */
export interface Changes {
  readonly upserts: readonly KubeObject[];
  readonly deletes: readonly ObjectName[];
}

/** `undefined` means that the object was deleted. */
export type Update = readonly [name: ObjectName, object: KubeObject | undefined];

export function nameOf(object: KubeObject): ObjectName {
  return { namespace: object.metadata.namespace ?? '', name: object.metadata.name };
}

function keyOf({ namespace, name }: ObjectName): string {
  return `${namespace}/${name}`;
}

/** A cache of the objects that the handler has received. Reduces watch events and relists to actual changes. */
export class KnownObjects {
  #objects = new Map<string, KubeObject>();

  get size(): number {
    return this.#objects.size;
  }

  list(): readonly KubeObject[] {
    return [...this.#objects.values()];
  }

  /** Applies updates in their order and returns the resulting changes. */
  update(updates: readonly Update[]): Changes {
    const before = new Map<string, KubeObject | undefined>();
    for (const [name, object] of updates) {
      const key = keyOf(name);
      if (!before.has(key)) before.set(key, this.#objects.get(key));
      if (object === undefined) this.#objects.delete(key);
      else this.#objects.set(key, object);
    }
    return this.#differences(before);
  }

  /** Applies a complete list: objects that it lacks are deleted. */
  replace(objects: readonly KubeObject[]): Changes {
    const before = new Map<string, KubeObject | undefined>(this.#objects);
    this.#objects = new Map();
    for (const object of objects) {
      const key = keyOf(nameOf(object));
      if (!before.has(key)) before.set(key, undefined);
      this.#objects.set(key, object);
    }
    return this.#differences(before);
  }

  /** The objects changed or deleted since `before`. An unchanged object keeps its identity, so consumers can compare by reference. */
  #differences(before: ReadonlyMap<string, KubeObject | undefined>): Changes {
    const upserts: KubeObject[] = [];
    const deletes: ObjectName[] = [];
    for (const [key, old] of before) {
      const now = this.#objects.get(key);
      if (now === undefined) {
        if (old !== undefined) deletes.push(nameOf(old));
      } else if (old !== undefined && sameContent(old, now)) {
        this.#objects.set(key, old);
      } else {
        upserts.push(now);
      }
    }
    return { upserts, deletes };
  }
}

type Fields = Record<string, unknown>;

const MANAGED_FIELDS = ['metadata', 'managedFields'];

/**
 * Prepares a freshly parsed object for the handler: adds `apiVersion` and `kind`, which items of lists lack, removes `managedFields` and the
 * ignored fields, and freezes it.
 */
export function arrive(
  raw: Fields,
  type: { readonly apiVersion: string; readonly kind: string },
  ignore: readonly (readonly string[])[],
): KubeObject {
  raw['apiVersion'] ??= type.apiVersion;
  raw['kind'] ??= type.kind;
  // Copy instead of using `delete`, which makes V8 turn the object into a hash table of five times the size.
  let object = withoutField(raw, MANAGED_FIELDS);
  for (const names of ignore) object = withoutField(object, names);
  return deepFreeze(object as unknown as KubeObject);
}
