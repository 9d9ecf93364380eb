import { serviceKey, type GlobalInput, type ObjectRef, type ServiceKey } from '@haptic/core/contract';
import type { CertificateClaim } from './certificates/claim.ts';
import type { HostTls } from './certificates/host-tls.ts';
import type { Listener, Route } from './model/route.ts';
import type { SourcePort } from './model/source-port.ts';

/** A warning for the owner of an object. It becomes an Event. */
export interface RouteWarning {
  readonly object: ObjectRef;
  /** One word, as in Kubernetes Events: `ServiceMissing`. */
  readonly reason: string;
  readonly message: string;
}

/** The trusted proxies of one port, in place of `settings.trustedProxies`. */
export interface PortProxies {
  readonly portKey: string;
  readonly networks: readonly string[];
}

/** The routes of a source for one render. Unchanged routes must be the same objects as in the render before. */
export interface RouteSet {
  readonly routes: readonly Route[];
  /** All listeners of the source. One without routes answers 404 for its hosts. */
  readonly listeners: readonly Listener[];
  readonly warnings: readonly RouteWarning[];
  /** True if a route's `listener` may have a scope that its equal in `listeners` lacks. */
  readonly hasScopes?: boolean;
  readonly proxies?: readonly PortProxies[];
  readonly certificates?: readonly CertificateClaim[];
  readonly hostTls?: readonly HostTls[];
}

/** Translates objects of a kind into routes. Must be pure. */
export interface RouteSource {
  /** The kind of objects, such as `ingress`. */
  readonly name: string;
  routes(input: GlobalInput): RouteSet;
  /** The ports of this source in a render. Only inspection commands call it. */
  ports?(input: Pick<GlobalInput, 'view' | 'config'>): readonly SourcePort[];
}

/** The service where plugins add sources of routes during `setup`. */
export interface Routes {
  /** @throws Error if there is a source with this name. */
  add(source: RouteSource): void;
}
export const ROUTES: ServiceKey<Routes> = serviceKey('routes');
