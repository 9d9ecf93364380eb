import type { KubeObject } from '@haptic/core/contract';
import { z } from 'zod';
import type { KubeApi } from './api.ts';
import { isApiError } from './api-error.ts';
import { PatchStrategy } from './manifests.ts';
import { collectionPath, objectPath, type Resource } from './resource.ts';

/** The fields that every object must have. */
const ObjectAnswer = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({ name: z.string() }),
});

export interface ObjectKey {
  readonly resource: Resource;
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** An object to write; the server adds the missing fields. */
export interface NewObject {
  readonly metadata: {
    readonly name?: string;
    readonly namespace?: string | undefined;
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds. */
  readonly timeout?: number;
}

function asObject(answer: unknown): KubeObject {
  return ObjectAnswer.parse(answer);
}

function pathOf({ resource, namespace, name }: ObjectKey): string {
  return objectPath(resource, namespace, name);
}

/** Undefined if the object does not exist. */
export async function getObject(
  api: KubeApi,
  key: ObjectKey,
  options: CallOptions = {},
): Promise<KubeObject | undefined> {
  try {
    return asObject(await api.json({ ...options, path: pathOf(key) }));
  } catch (error) {
    if (isApiError(error, 404)) return undefined;
    throw error;
  }
}

/** @throws ApiError 409 if the object exists */
export async function createObject(
  api: KubeApi,
  resource: Resource,
  object: NewObject,
  options: CallOptions = {},
): Promise<KubeObject> {
  const { namespace } = object.metadata;
  const path = collectionPath(resource, resource.namespaced ? namespace : undefined);
  // Custom resources need `apiVersion` and `kind` in the body; for built-in kinds the server infers them.
  const { apiVersion, kind } = resource;
  return asObject(
    await api.json({ ...options, method: 'POST', path, body: { apiVersion, kind, ...object } }),
  );
}

/** Replaces the object, if its `resourceVersion` is still current. @throws ApiError 409 if it is not, 404 if the object is gone */
export async function replaceObject(
  api: KubeApi,
  key: ObjectKey,
  object: object,
  options: CallOptions = {},
): Promise<KubeObject> {
  return asObject(await api.json({ ...options, method: 'PUT', path: pathOf(key), body: object }));
}

export interface ApplyOptions extends CallOptions {
  readonly fieldManager: string;
  /** Takes fields over from other managers instead of failing with 409. */
  readonly force?: boolean;
  /** `status`, for example. */
  readonly subresource?: string;
}

/** Server-side apply: the manager then owns exactly the given fields. Returns the live object. */
export async function applyObject(
  api: KubeApi,
  key: ObjectKey,
  fields: object,
  { fieldManager, force = false, subresource, ...options }: ApplyOptions,
): Promise<KubeObject> {
  const { resource, name } = key;
  const namespace = resource.namespaced ? { namespace: key.namespace } : {};
  const given = 'metadata' in fields && typeof fields.metadata === 'object' ? fields.metadata : {};
  return asObject(
    await api.json({
      ...options,
      method: 'PATCH',
      path: subresource === undefined ? pathOf(key) : `${pathOf(key)}/${subresource}`,
      query: { fieldManager, force: String(force) },
      contentType: PatchStrategy.ServerSideApply,
      body: {
        ...fields,
        apiVersion: resource.apiVersion,
        kind: resource.kind,
        metadata: { ...given, name, ...namespace },
      },
    }),
  );
}

export interface MergeOptions extends CallOptions {
  readonly fieldManager: string;
  /** `status`, for example. */
  readonly subresource?: string;
}

/**
 * Merge patch: changes the given fields; null removes a field. With a `metadata.resourceVersion` it fails if the object changed since.
 * @throws ApiError 409 if it changed, 404 if it is gone
 */
export async function mergeObject(
  api: KubeApi,
  key: ObjectKey,
  fields: object,
  { fieldManager, subresource, ...options }: MergeOptions,
): Promise<KubeObject> {
  return asObject(
    await api.json({
      ...options,
      method: 'PATCH',
      path: subresource === undefined ? pathOf(key) : `${pathOf(key)}/${subresource}`,
      query: { fieldManager },
      contentType: PatchStrategy.MergePatch,
      body: fields,
    }),
  );
}

/** The object is deleted only if it still has these values. */
export interface Preconditions {
  readonly uid?: string;
  readonly resourceVersion?: string;
}

/** Returns false if the object did not exist. @throws ApiError 409 if the preconditions do not hold */
export async function deleteObject(
  api: KubeApi,
  key: ObjectKey,
  preconditions: Preconditions = {},
  options: CallOptions = {},
): Promise<boolean> {
  const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions, propagationPolicy: 'Background' };
  try {
    await api.json({ ...options, method: 'DELETE', path: pathOf(key), body });
    return true;
  } catch (error) {
    if (isApiError(error, 404)) return false;
    throw error;
  }
}
