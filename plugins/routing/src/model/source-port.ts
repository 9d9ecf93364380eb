import type { ObjectRef } from '@haptic/core/contract';
import type { HostPattern } from './host.ts';
import type { BackendRef } from './route.ts';

/** A port that a route source, such as a Gateway, opens. Used only by inspection, such as `haptic why`, not for rendering. */
export interface SourcePort {
  readonly portKey: string;
  /** The number that clients use, and the one that HAProxy binds. */
  readonly numbers: readonly number[];
  readonly transport: 'http' | 'tls' | 'tcp' | 'udp';
  readonly object: ObjectRef;
  /** The name of the crt-list for https. */
  readonly crtList?: string;
  readonly needsClientCertificate?: boolean;
  readonly streams: readonly StreamRoute[];
}

/** A layer 4 route, which forwards connections rather than HTTP requests. */
export interface StreamRoute {
  readonly host: HostPattern;
  readonly object: ObjectRef;
  /** The weighted backends; `name` is the backend's name in HAProxy. Connections that fall to a target without a backend are closed. */
  readonly targets: readonly {
    readonly weight: number;
    readonly backend?: BackendRef | undefined;
    readonly name?: string | undefined;
  }[];
}
