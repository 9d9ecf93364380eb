/**
 * The only client of the Kubernetes API in this repository.
 *
 * - `loadKubeConfig` → `KubeApi`: requests with raw JSON. Failures are ApiError (refused), Retry (no complete answer) and Cancelled.
 * `getObject`, `createObject`, `replaceObject`, `applyObject` and `deleteObject` build on it.
 * - `Reflector`: lists and watches the objects of one kind. `Discovery`: the kinds that the server serves.
 * - `Elector`: leader election with a Lease and a fencing epoch. `EventRecorder`: writes Events in the background.
 *
 * Long-running parts have `run(signal)` or `follow(…, signal)`. These end when the signal aborts, and never reject because of a server or
 * network failure.
 */
export { KubeApi, type ApiAnswer, type ApiRequest, type Method } from './api.ts';
export {
  type AccessRule,
  collectionPath,
  configMapResource,
  objectPath,
  podResource,
  type Resource,
  secretResource,
  serviceResource,
} from './resource.ts';
export { ApiError, apiErrorOf, isApiError } from './api-error.ts';
export { Backoff, type BackoffOptions } from './backoff.ts';
export { refusalOf, refusalProblem } from './refusal.ts';
export { loadKubeConfig, type KubeConfig, type KubeConfigOptions } from './kubeconfig/load.ts';
export {
  customResourceDefinition,
  type KindDefinition,
  type KindGroup,
  type PrinterColumn,
} from './crd/definition.ts';
export type { CelRule, Structural } from './crd/structural.ts';
export {
  CONFIG_NAME,
  configResource,
  FIELD_MANAGER,
  haproxyCfgResource,
  kindGroup,
  KUBE,
  type KubeConnection,
  libraryResource,
} from './connection.ts';
export { Discovery, type DiscoveryOptions } from './discovery.ts';
export { countDropped, EventRecorder, type EventRecorderOptions } from './events/event-recorder.ts';
export type { Occurrence, Reporter } from './events/event-object.ts';
export { Elector, type ElectorOptions } from './lease/elector.ts';
export { defaultLeaseTiming, type LeaseTerm, type LeaseTiming } from './lease/term.ts';
export { leaseResource } from './lease/lease-record.ts';
export {
  applyObject,
  createObject,
  deleteObject,
  getObject,
  mergeObject,
  replaceObject,
  type ApplyOptions,
  type CallOptions,
  type MergeOptions,
  type NewObject,
  type ObjectKey,
  type Preconditions,
} from './objects.ts';
export type { LibraryClient } from './library-client.ts';
export { PatchStrategy, type Manifest, type Wire } from './manifests.ts';
export { listAll } from './reflector/list.ts';
export type { Changes, ObjectName } from './reflector/known-objects.ts';
export {
  countRestarts,
  keepByName,
  Reflector,
  type ReflectorEvent,
  type ReflectorHandler,
  type ReflectorOptions,
  type ReflectorTiming,
} from './reflector/reflector.ts';
