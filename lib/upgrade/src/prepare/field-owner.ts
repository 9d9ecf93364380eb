import type { KubeObject } from '@haptic/core/contract';
import {
  getObject,
  isApiError,
  mergeObject,
  type KubeApi,
  type ObjectKey,
  type Manifest,
} from '@haptic/kube';

/** The name under which hooks change objects of the release. */
export const fieldManager = 'haptic-prepare';

export interface FieldOwner {
  readonly manager: string;
  readonly operation: 'Apply' | 'Update';
  readonly fieldsV1?: { readonly 'f:spec'?: Readonly<Record<string, unknown>> };
}

export function ownersOf({ metadata }: KubeObject): readonly FieldOwner[] {
  return (metadata as { readonly managedFields?: readonly FieldOwner[] }).managedFields ?? [];
}

/** Gives up the ownership of the patched fields. Otherwise a server-side apply of other values, such as a rollback by Helm 4, conflicts. */
export async function releaseFields(
  key: ObjectKey,
  object: KubeObject,
  { api, signal }: { readonly api: KubeApi; readonly signal: AbortSignal },
): Promise<void> {
  const others = ownersOf(object).filter(({ manager }) => manager !== fieldManager);
  if (others.length === ownersOf(object).length) return;
  try {
    const metadata = { resourceVersion: object.metadata.resourceVersion, managedFields: others };
    await mergeObject(api, key, { metadata } satisfies Manifest['Any'], { fieldManager, signal });
  } catch (error) {
    if (!isApiError(error, 409)) throw error;
    const live = await getObject(api, key, { signal });
    if (live !== undefined) await releaseFields(key, live, { api, signal });
  }
}
