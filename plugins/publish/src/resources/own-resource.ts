import { isDeepStrictEqual } from 'node:util';
import type { ConfigVersion, KubeObject } from '@haptic/core/contract';
import { applyObject, deleteObject, FIELD_MANAGER, getObject, isApiError, type KubeApi } from '@haptic/kube';
import { installationLabel, MANAGED_BY } from '../names.ts';
import { onlyOver, isBeingDeleted } from '../writing/owner.ts';
import { Later } from '../writing/later.ts';
import { type AppliedResource, keyOf } from './applied-resources.ts';
import type { DeclaredResource } from './declared-resources.ts';

/** Maximum number of attempts when writes keep conflicting with another client. */
const MOST_ATTEMPTS = 5;

/** The object, or one of its fields, belongs to another manager. */
export class Foreign extends Error {}

/**
 * Creates or updates a declared object by server-side apply. Retries if another client writes between the read and the write.
 * @throws Foreign if someone else owns the object or a declared field; Later if it is being deleted or keeps changing
 */
export async function applyOwn(
  api: KubeApi,
  { place, fields }: DeclaredResource,
  config: ConfigVersion,
  signal: AbortSignal,
): Promise<void> {
  let before: { readonly error: Error; readonly over: object } | undefined;
  for (let attempts = 0; attempts < MOST_ATTEMPTS; attempts++) {
    const live = await getObject(api, keyOf(place), { signal });
    if (live !== undefined) checkOurs(live, config);
    const over = onlyOver(live);
    // The object did not change between attempts, so the 409 is a field ownership conflict.
    if (live !== undefined && isDeepStrictEqual(before?.over, over)) throw othersFields(before!.error);
    const metadata = { ...(fields['metadata'] as object), ...over };
    try {
      const options = { fieldManager: FIELD_MANAGER, signal };
      await applyObject(api, keyOf(place), { ...fields, metadata }, options);
      return;
    } catch (error) {
      if (!isApiError(error, 409)) throw error;
      before = { error, over };
    }
  }
  throw new Later(`other clients keep changing it: ${before!.error.message}`);
}

/** Deletes the object if it is still as it was read. Returns false if there is no object of this installation. */
export async function deleteOwn(
  api: KubeApi,
  place: AppliedResource,
  config: ConfigVersion,
  signal: AbortSignal,
): Promise<boolean> {
  const live = await getObject(api, keyOf(place), { signal });
  if (live === undefined || !isOurs(live, config)) return false;
  const { uid, resourceVersion } = live.metadata;
  const is = {
    ...(uid !== undefined && { uid }),
    ...(resourceVersion !== undefined && { resourceVersion }),
  };
  return await deleteObject(api, keyOf(place), is, { signal });
}

function isOurs(live: KubeObject, config: ConfigVersion): boolean {
  return live.metadata.labels?.[MANAGED_BY] === installationLabel(config);
}

/** @throws Foreign, Later */
function checkOurs(live: KubeObject, config: ConfigVersion): void {
  if (!isOurs(live, config)) throw notOurs(live, config);
  if (isBeingDeleted(live)) throw new Later('it is being deleted, and is created again afterwards');
}

function notOurs(live: KubeObject, config: ConfigVersion): Foreign {
  const writers = managersOf(live);
  const whose = writers.length === 0 ? '' : `, and was written by ${writers.join(', ')}`;
  return new Foreign(
    `the existing object does not belong to this installation: it lacks the label ${MANAGED_BY}=${installationLabel(config)}${whose}`,
  );
}

function othersFields(error: Error): Foreign {
  return new Foreign(`other field managers own fields of it: ${error.message}`, { cause: error });
}

function managersOf({ metadata }: KubeObject): readonly string[] {
  const { managedFields } = metadata as { readonly managedFields?: unknown };
  if (!Array.isArray(managedFields)) return [];
  const names = (managedFields as readonly { readonly manager?: unknown }[]).map(({ manager }) => manager);
  return [...new Set(names.filter((name) => typeof name === 'string'))];
}
