import type { KeepRule, KubeObject, ObjectInterest, ObjectInterests } from '@haptic/core/contract';

/** Key of a resource: `networking.k8s.io/v1 ingresses`. */
export function resourceKey({
  apiVersion,
  resources,
}: Pick<ObjectInterest, 'apiVersion' | 'resources'>): string {
  return `${apiVersion} ${resources}`;
}

const SECRETS = resourceKey({ apiVersion: 'v1', resources: 'secrets' });

/**
 * Collects what plugins say about watched kinds: which objects are ours, and which Secrets and Services an object refers to. Read when a
 * watch begins, after the set-up of all plugins.
 */
export class Interests implements ObjectInterests {
  readonly #byResource = new Map<string, ObjectInterest[]>();
  readonly #rules = new Map<string, KeepRule>();
  readonly #wantedSecrets = new Set<KeepRule['keep']>();

  add(interest: ObjectInterest): void {
    const key = resourceKey(interest);
    this.#byResource.set(key, [...(this.#byResource.get(key) ?? []), interest]);
  }

  decided(resource: Pick<ObjectInterest, 'apiVersion' | 'resources'>, rule: KeepRule): void {
    this.#rules.set(resourceKey(resource), rule);
  }

  /** Registers the filter by which a watch selects Secrets. Returns a function that unregisters it. */
  followSecrets(keeps: KeepRule['keep']): () => void {
    this.#wantedSecrets.add(keeps);
    return () => void this.#wantedSecrets.delete(keeps);
  }

  isWanted(
    {
      group,
      version,
      resource,
    }: { readonly group: string; readonly version: string; readonly resource: string },
    object: KubeObject,
  ): boolean {
    const apiVersion = group === '' ? version : `${group}/${version}`;
    const key = resourceKey({ apiVersion, resources: resource });
    if (key === SECRETS && this.#wantedSecrets.size > 0)
      return [...this.#wantedSecrets].some((keeps) => keeps(object));
    const rule = this.#rules.get(key);
    return rule === undefined || (rule.keep(object) && rule.isForeign?.(object) !== true);
  }

  of(resource: Pick<ObjectInterest, 'apiVersion' | 'resources'>): readonly ObjectInterest[] {
    return this.#byResource.get(resourceKey(resource)) ?? [];
  }
}
