import type { ObjectRef } from '@haptic/core/contract';
import type { ClientCertificates } from '../certificates/host-tls.ts';
import type { HostPattern } from '../host.ts';
import type { BackendRef, RouteOrigin } from '../route.ts';

/** An address that a source of routes opens for other traffic than plain HTTP. */
export interface Port {
  /** As in `Listener`. */
  readonly portKey: string;
  /** Such as `:10443`. */
  readonly bind: string;
  readonly protocol: 'tls' | 'tcp' | 'udp';
  readonly object: ObjectRef;
  /** For `tls`. The one with the most specific host takes a connection. */
  readonly listeners?: readonly TlsListener[];
  /** For the listeners with the mode `https`. A refused client fails in the handshake. */
  readonly clientCertificates?: ClientCertificates;
}

export interface TlsListener {
  readonly host: HostPattern;
  /** `https` serves the `Route`s of the port. The others serve its `StreamRoute`s, decrypted or as they come. */
  readonly mode: 'https' | 'terminate' | 'passthrough';
  /** Secrets of the type kubernetes.io/tls. */
  readonly secrets: readonly { readonly namespace: string; readonly name: string }[];
}

/** A route for whole connections. Of two for one port and host, the older object's is served. Frozen. */
export interface StreamRoute {
  readonly origin: RouteOrigin;
  /** Of a `Port`. Absent: TLS is passed through on `settings.ssl.listeners`. */
  readonly portKey?: string;
  /** The server name in the handshake; `anyHost` for TCP and UDP. */
  readonly host: HostPattern;
  /** Connections are closed if there is no target, or if theirs has no backend. */
  readonly targets: readonly { readonly backend?: BackendRef; readonly weight: number }[];
  /** Creation time of the object, as in `Route`. */
  readonly age?: number;
}
