import type { ObjectRef } from '@haptic/core/contract';

/** A host of a certificate. */
export interface SecureHost {
  /** `shop.test`, or `*.shop.test` for one label below it. */
  readonly name: string;
  /** The hosts of the object's routing rules that `name` covers, e.g. `a.shop.test` and `*.shop.test` for `*.shop.test`. */
  readonly rules: readonly string[];
  /** True if the object has no rule for `name` itself, but a route that covers it: one without a host, or for the wildcard above. */
  readonly hasWiderRoute?: boolean;
}

/** A certificate that an object names for its hosts. Frozen; sources should return the same object for an unchanged claim. */
export interface CertificateClaim {
  readonly object: ObjectRef;
  /** Index among the object's certificates, e.g. in `spec.tls`. */
  readonly index: number;
  /** Creation time of the object, as in `Route`. Of two claims for one host, the older object's is served. */
  readonly age?: number;
  /** Absent: the hosts use the default certificate. */
  readonly secret?: { readonly namespace: string; readonly name: string };
  /** The hosts to serve the certificate for. If empty, the names in the certificate are used. */
  readonly hosts: readonly SecureHost[];
  /** Hosts that count as having a certificate, and so may be redirected to https, also without a valid Secret. */
  readonly httpsHosts?: readonly SecureHost[];
}
