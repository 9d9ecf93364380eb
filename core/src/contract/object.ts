import { z } from 'zod';

/** JSON data of templates and plugins: plain, frozen, with own members only. */
export type Json = string | number | boolean | null | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: Json | undefined;
}

export interface ObjectMeta {
  readonly name: string;
  /** Absent for cluster-scoped kinds. */
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  /** RFC 3339. Usually absent in files. */
  readonly creationTimestamp?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** A Kubernetes object. The store freezes it. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
  readonly [field: string]: unknown;
}

/** Identifies an object in findings, Events and logs. */
export interface ObjectRef {
  readonly apiVersion: string;
  readonly kind: string;
  /** Empty for cluster-scoped kinds. */
  readonly namespace: string;
  readonly name: string;
  readonly uid?: string;
}

/** Validates an `ObjectRef` that comes from stored state or from a plugin. */
export const objectRefSchema = z.strictObject({
  apiVersion: z.string(),
  kind: z.string().min(1),
  namespace: z.string(),
  name: z.string().min(1),
  uid: z.string().exactOptional(),
});

export function refOf({ apiVersion, kind, metadata }: KubeObject): ObjectRef {
  const { name, namespace = '', uid } = metadata;
  return { apiVersion, kind, namespace, name, ...(uid !== undefined && { uid }) };
}

/** The name of an object in messages: `Ingress default/shop`, or `IngressClass nginx` without a namespace. */
export function describeRef({
  kind,
  namespace,
  name,
}: Pick<ObjectRef, 'kind' | 'namespace' | 'name'>): string {
  return `${kind} ${namespace === '' ? '' : `${namespace}/`}${name}`;
}
