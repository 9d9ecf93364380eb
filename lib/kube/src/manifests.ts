import type {
  EventsV1Event,
  V1Deployment,
  V1EndpointSlice,
  V1Lease,
  V1ObjectMeta,
  V1Secret,
  V1Service,
  V1ValidatingWebhookConfiguration,
} from '@kubernetes/client-node';

export { PatchStrategy } from '@kubernetes/client-node/dist/patch.js';

/** A type of the client library as a request carries it: times are texts, and a patch leaves fields out or removes them by null. */
export type Wire<T> = T extends Date
  ? string
  : T extends readonly (infer Item)[]
    ? readonly Wire<Item>[]
    : T extends object
      ? { readonly [Key in keyof T]?: Wire<T[Key]> | null | undefined }
      : T;

/** The built-in kinds that HAPTIC writes. With `satisfies`, the compiler finds a misspelt field, which the API server would drop. */
export interface Manifest {
  /** Any kind, if only its metadata is written. */
  readonly Any: { readonly metadata: Wire<V1ObjectMeta> };
  readonly Deployment: Wire<V1Deployment>;
  readonly EndpointSlice: Wire<V1EndpointSlice>;
  readonly Event: Wire<EventsV1Event>;
  readonly Lease: Wire<V1Lease>;
  readonly Secret: Wire<V1Secret>;
  readonly Service: Wire<V1Service>;
  readonly ValidatingWebhookConfiguration: Wire<V1ValidatingWebhookConfiguration>;
}
