import type { ObjectRef } from '@haptic/core/contract';
import type { BackendRef } from './backend-ref.ts';
import type { Features, Scope } from '../features/model.ts';
import type { HostPattern } from './host.ts';

/** The object, rule and position in the rule that define a route. They order routes that are otherwise equal. */
export interface RouteOrigin {
  readonly object: ObjectRef;
  readonly rule: number;
  readonly index: number;
  /** Stands for the namespace when routes of equal age are ordered. */
  readonly sortsAs?: string;
}

/** A port of HAProxy and the hosts that it serves. Listeners with equal `portKey` and `host` share their routes. */
export interface Listener {
  /** Features for all routes of the listener; of several scopes, the widest comes first. It must be the same object while it is unchanged. */
  readonly scope?: Scope | readonly Scope[];
  /** The `name` of the bind up to the first `-`, such as `i80`. Lower-case letters and digits. */
  readonly portKey: string;
  /** The hosts of the listener, except those of more specific listeners of the same port. */
  readonly host: HostPattern;
  /**
   * Which rules of less specific hosts are tried for a request that no rule of its host matches. `namespace`: those of
   * namespaces that have a rule on the request's host. `listener`: all rules of this listener.
   */
  readonly fallThrough: 'namespace' | 'listener';
  /**
   * Hosts that this listener reserves only against others that have a section. Their routes for wider hosts do not serve these, while
   * the routes of listeners without a section do.
   */
  readonly section?: HostPattern;
  /** Requests get 421 on a TLS connection whose server name belongs to another listener. */
  readonly ownsConnections?: boolean;
}

export interface PathPattern {
  readonly kind: 'exact' | 'prefix' | 'regex';
  /** As the user wrote it. A regex is anchored at the start. */
  readonly value: string;
  /** Makes a prefix match also within a segment: `/app` then serves `/app.php`. The longest prefix of either sort wins. */
  readonly partial?: boolean;
  /** The regex's original length, if a plugin has added to it, e.g. a lookahead. It sets the precedence: longer regexes are tried first. */
  readonly writtenLength?: number;
  /** A regex is tried before the prefixes. With this, it is tried after all of them but `/`. */
  readonly followsPrefixes?: boolean;
}

/** All of a route's conditions must hold. Header names ignore case; a regex must match the whole value. */
export type Condition =
  | { readonly kind: 'method'; readonly value: string }
  | {
      readonly kind: 'header' | 'query';
      readonly name: string;
      readonly match: 'exact' | 'regex';
      readonly value: string;
    };

export type { BackendRef };

/** The target of a redirect. Absent parts are taken from the request. */
export interface Redirect {
  readonly code: 301 | 302 | 303 | 307 | 308;
  readonly scheme?: 'http' | 'https';
  readonly host?: string;
  /** Absent: the location has no port. */
  readonly port?: number;
  /** `full` replaces the whole path, `prefix` the part that a prefix rule matched. */
  readonly path?: { readonly kind: 'full' | 'prefix'; readonly value: string };
}

export type Destination =
  | { readonly kind: 'backend'; readonly backend: BackendRef }
  | { readonly kind: 'redirect'; readonly redirect: Redirect }
  /** An answer of HAProxy itself: no route (404), a reference that is not allowed (500), a missing Service (503). */
  | { readonly kind: 'status'; readonly status: 404 | 500 | 503; readonly cause?: Cause };

/** What a 503 tells the client: a guard of the route is invalid, or its object is in quarantine. Without a cause: no endpoints. */
export type Cause = 'closed' | 'quarantined';

export interface Target {
  readonly to: Destination;
  /** Relative to the weights of the other targets. 0 gets no traffic. */
  readonly weight: number;
  /** Features of this target only. Its header edits and mirrors are appended to the route's; other fields replace the route's. */
  readonly features?: Features;
  /** For metrics: the Service whose canary this target is. */
  readonly canaryOf?: string;
}

/** A route from requests to targets. Frozen; sources return the same object for an unchanged route. */
export interface Route {
  readonly origin: RouteOrigin;
  readonly listener: Listener;
  readonly host: HostPattern;
  /**
   * The wildcard that the route asked for, if its listener narrowed it: `*.test` on a listener for `shop.test`, which becomes `host`.
   * Routes that asked for a narrower host take precedence.
   */
  readonly declaredHost?: HostPattern;
  readonly path: PathPattern;
  readonly conditions: readonly Condition[];
  /** Several targets share the traffic by weight. Without a target, the route answers 500. */
  readonly targets: readonly Target[];
  /** Invalid features make the route answer 503. If any of them restricts access, `security` defaults to true. */
  readonly features?: Features;
  /** Whether the route has an access rule. Its host then answers 400 to ambiguous paths, which could bypass the rule. */
  readonly security?: boolean;
  /** If true, requests for a more specific host that has its own rules never fall through to this route. */
  readonly ownHostOnly?: boolean;
  /** Creation time of the object in milliseconds since 1970. Absent for a proposed object, which counts as the youngest. */
  readonly age?: number;
}
