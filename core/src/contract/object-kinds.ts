import type { KubeObject } from './object.ts';
import { serviceKey, type ServiceKey } from './service-key.ts';

export interface ObjectProblem {
  readonly path: readonly (string | number)[];
  /** States what was expected. */
  readonly message: string;
}

/** Checks objects of one kind as the Kubernetes API server would. */
export interface ObjectCheck {
  readonly apiVersion: string;
  readonly kind: string;
  /** Must be pure. The object is unvalidated: only its apiVersion, kind and name are known to exist. */
  problems(object: KubeObject): readonly ObjectProblem[];
  /** An object of the same name that is served in place of one with problems, if that has no previous version. Must be pure. */
  standIn?(object: KubeObject): KubeObject;
}

/**
 * Provided by sources without an API server, such as folders. Plugins that read a kind add its checks during `setup`. An object
 * with problems is ignored, and its previous version stays.
 */
export interface ObjectChecks {
  add(check: ObjectCheck): void;
}
export const OBJECT_CHECKS: ServiceKey<ObjectChecks> = serviceKey('object-checks');

/** The fields of a kind that restrict access, besides annotations with `security: true`. */
export interface SecurityFields {
  readonly apiVersion: string;
  readonly kind: string;
  /** Extracts the fields that restrict access. Pure. If a refused edit changes them, routes answer 503 rather than use the old rules. */
  fields(object: KubeObject): unknown;
}

/** Provided by the core. Plugins that read a kind add its security fields during `setup`. */
export interface SecurityFieldsRegistry {
  add(fields: SecurityFields): void;
}
export const SECURITY_FIELDS: ServiceKey<SecurityFieldsRegistry> = serviceKey('security-fields');

/** Selects the objects of a kind that are kept in memory. */
export interface KeepRule {
  /** A cache key for the rule's criteria. When it changes, all objects are filtered again. */
  readonly key: string;
  keep(object: KubeObject): boolean;
  /** True for an object that is cached but belongs to another controller. The admission webhook does not validate it. */
  isForeign?(object: KubeObject): boolean;
}

export type ObjectName = { readonly namespace: string; readonly name: string };

/** Tells the resource source which objects of a kind a plugin needs, and which objects they refer to. */
export interface ObjectInterest {
  readonly apiVersion: string;
  /** Plural name, as in a watch: `ingresses`. */
  readonly resources: string;
  /** Selects this controller's objects with the help of another kind, such as Ingresses by IngressClass. Pure. */
  readonly own?: {
    readonly by: { readonly apiVersion: string; readonly resources: string };
    rule(deciding: readonly KubeObject[]): KeepRule;
  };
  /** The Secrets that an object names. They are watched whatever their type is. Pure. */
  secrets?(object: KubeObject): readonly ObjectName[];
  /** The ConfigMaps that an object names, for watches with `onlyNamed`. Pure. */
  configMaps?(object: KubeObject): readonly ObjectName[];
  /** The Services that an object sends traffic to. The source briefly delays an object that arrives before them, to avoid 503s. Pure. */
  services?(object: KubeObject): readonly ObjectName[];
}

/** Lets a resource source drop objects that no plugin needs. Plugins register their `ObjectInterest` during `setup`. */
export interface ObjectInterests {
  add(interest: ObjectInterest): void;
  /** False for an object of another controller. */
  isWanted(
    resource: { readonly group: string; readonly version: string; readonly resource: string },
    object: KubeObject,
  ): boolean;
  /** Tells the source that `secrets` or `configMaps` of an interest answer differently, such as after a change of the configuration. */
  namesChanged?(): void;
  /** Reads the Secrets and ConfigMaps that a proposed object names into the store, for a short time. Waits at most two seconds. */
  readNamed?(
    resource: { readonly group: string; readonly version: string; readonly resource: string },
    object: KubeObject,
  ): Promise<void>;
}
export const OBJECT_INTERESTS: ServiceKey<ObjectInterests> = serviceKey('object-interests');
