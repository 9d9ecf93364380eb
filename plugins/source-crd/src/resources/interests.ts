import type {
  KeepRule,
  KubeObject,
  Log,
  ObjectInterest,
  ObjectInterests,
  ObjectName,
} from '@haptic/core/contract';
import type { NamedKind } from './references.ts';

type Kind = Pick<ObjectInterest, 'apiVersion' | 'resources'>;
type RequestKind = Parameters<ObjectInterests['isWanted']>[0];

/** Key of a resource: `networking.k8s.io/v1 ingresses`. */
export function resourceKey({ apiVersion, resources }: Kind): string {
  return `${apiVersion} ${resources}`;
}

function kindOf({ group, version, resource }: RequestKind): Kind {
  return { apiVersion: group === '' ? version : `${group}/${version}`, resources: resource };
}

const SECRETS = resourceKey({ apiVersion: 'v1', resources: 'secrets' });

/** The watches of one configuration, as far as they read objects by name. */
export interface NameFollower {
  keepsSecret(secret: KubeObject): boolean;
  namesChanged(): void;
  readNamed(kind: Kind, object: KubeObject): Promise<void>;
}

/**
 * Collects what plugins say about watched kinds: which objects are ours, and which Secrets, ConfigMaps and Services an object refers to.
 * Read when a watch begins, after the set-up of all plugins.
 */
export class Interests implements ObjectInterests {
  readonly #byResource = new Map<string, ObjectInterest[]>();
  readonly #rules = new Map<string, KeepRule>();
  readonly #followers = new Set<NameFollower>();

  add(interest: ObjectInterest): void {
    const key = resourceKey(interest);
    this.#byResource.set(key, [...(this.#byResource.get(key) ?? []), interest]);
  }

  decided(resource: Kind, rule: KeepRule): void {
    this.#rules.set(resourceKey(resource), rule);
  }

  /** Returns a function that unregisters the follower. */
  followNames(follower: NameFollower): () => void {
    this.#followers.add(follower);
    return () => void this.#followers.delete(follower);
  }

  isWanted(resource: RequestKind, object: KubeObject): boolean {
    const key = resourceKey(kindOf(resource));
    if (key === SECRETS && this.#followers.size > 0)
      return this.#followers.values().some((follower) => follower.keepsSecret(object));
    const rule = this.#rules.get(key);
    return rule === undefined || (rule.keep(object) && rule.isForeign?.(object) !== true);
  }

  namesChanged(): void {
    for (const follower of this.#followers) follower.namesChanged();
  }

  async readNamed(resource: RequestKind, object: KubeObject): Promise<void> {
    await Promise.all([...this.#followers].map((follower) => follower.readNamed(kindOf(resource), object)));
  }

  of(resource: Kind): readonly ObjectInterest[] {
    return this.#byResource.get(resourceKey(resource)) ?? [];
  }

  /** Asks the plugins what an object names. If a plugin fails for one object, the others are still handled. */
  named(what: NamedKind | 'services', kind: Kind, object: KubeObject, log: Log): readonly ObjectName[] {
    return this.of(kind).flatMap((reader) => {
      try {
        return (reader[what]?.(object) ?? []).map(({ namespace, name }) => ({ namespace, name }));
      } catch (err) {
        const { namespace, name } = object.metadata;
        const plural = what[0]!.toUpperCase() + what.slice(1);
        log.error(
          { watch: kind.resources, namespace, name, err },
          `a plugin cannot say which ${plural} an object names`,
        );
        return [];
      }
    });
  }
}
