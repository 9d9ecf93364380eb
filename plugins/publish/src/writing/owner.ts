import type { ConfigVersion, KubeObject } from '@haptic/core/contract';
import { configResource, getObject, type KubeApi } from '@haptic/kube';

/** Whether this config still exists with its uid. The garbage collector deletes objects whose owner does not exist. */
export async function canOwn(
  api: KubeApi,
  { namespace, name, uid }: ConfigVersion,
  signal: AbortSignal,
): Promise<boolean> {
  const live = await getObject(api, { resource: configResource, namespace, name }, { signal });
  return live?.metadata.uid === uid && !isBeingDeleted(live);
}

export function isBeingDeleted({ metadata }: KubeObject): boolean {
  return (metadata as { readonly deletionTimestamp?: string }).deletionTimestamp !== undefined;
}

export function isOwnedBy(live: KubeObject, { uid }: ConfigVersion): boolean {
  const { ownerReferences } = live.metadata as { readonly ownerReferences?: unknown };
  if (!Array.isArray(ownerReferences)) return false;
  return (ownerReferences as readonly { readonly uid?: unknown }[]).some((owner) => owner.uid === uid);
}

/**
 * A resourceVersion that no object has, since etcd's first write gets 2. Server-side apply compares the version only if the object exists,
 * so an apply with this version can create an object but never update one.
 */
const OF_NO_OBJECT = '1';

/**
 * Metadata that makes server-side apply fail with 409 unless the object is still as it was read, or still does not exist. A late request
 * then changes nothing.
 */
export function onlyOver(live: KubeObject | undefined): {
  readonly uid: string | undefined;
  readonly resourceVersion: string | undefined;
} {
  const { uid, resourceVersion } = live?.metadata ?? { resourceVersion: OF_NO_OBJECT };
  return { uid, resourceVersion };
}
