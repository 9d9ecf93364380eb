import type { BackendRef } from '../model/backend-ref.ts';
import type { HeaderEdit, Text } from './text.ts';

export interface BasicAuth {
  readonly realm: string;
  /** Hashes of htpasswd or crypt(3), or `{PLAIN}password`. They are secret. */
  readonly users: readonly { readonly name: string; readonly hash: string }[];
  /** Whether the server gets the header Authorization. */
  readonly forward?: boolean;
}

/**
 * The destination of a subrequest, e.g. for auth or mirroring. A URL with the host `NAME.NAMESPACE.svc[.DOMAIN]` goes
 * to the endpoints of that Service, and one with a host that HAPTIC serves to its route; other hosts need `settings.externalNames`.
 * A backend gets the request's own host and URI by default.
 */
export type Callee = (
  | { readonly url: Text; readonly host?: Text }
  | { readonly backend: BackendRef; readonly uri?: Text; readonly host?: Text }
) & {
  /** The operator wrote it, so it may name a Service of any namespace. A route source must never take this from a tenant's object. */
  readonly byOperator?: true;
  /** The URL never leads to a route. For features that hold for routes of other namespaces, which could then answer the call. */
  readonly direct?: true;
  /** Set by the compiler on a route for many hosts: the key of their pattern, whose routes alone answer calls to the request's host. */
  readonly hosts?: string;
};

/** Asks a service before each request; 2xx lets it pass. In lists of header names, `*` matches any text. */
export interface ExternalAuth {
  readonly to: Callee;
  /**
   * `grpc` uses Envoy's ext_authz v3 instead of HTTP. The auth response then says which headers to set, and of the options below only
   * `sendHeaders` and `maxBody` apply.
   */
  readonly protocol?: 'grpc';
  /** The HTTP method of the auth request: GET by default, `*` for the method of the client's request. */
  readonly method?: string;
  /** Headers of the client that the service gets; all by default. X-Original-URL and the like are always set. */
  readonly sendHeaders?: readonly string[];
  readonly setHeaders?: readonly HeaderEdit[];
  /** Also sends the request body, up to this size, to the auth service. Larger bodies get 413. */
  readonly maxBody?: number;
  /** The statuses of the service that let a request pass; all 2xx by default. For any other 2xx, the client gets 403. */
  readonly statuses?: readonly number[];
  /** Headers to copy from a 2xx auth response to the request. The client's own values are removed, unless the name is just `*`. */
  readonly copyHeaders?: readonly string[];
  /** Like `copyHeaders`, but each header is passed on under another name. */
  readonly renameHeaders?: readonly { readonly from: string; readonly to: string }[];
  /**
   * If set, the client gets any denial of the auth service with its status, body and these headers; an empty list means
   * a plain 403. If unset, only 401 and 403 count as denials.
   */
  readonly refusalHeaders?: readonly string[];
  /** Status for the client if the auth service gives an unexpected response (default 500) or none (default 503). */
  readonly errorStatus?: number;
  /** The sign-in URL. Clients are redirected there (302) on a 401, or on any denial if `refusalHeaders` is set. */
  readonly signIn?: Text;
  /** Which responses carry the service's Set-Cookie: those below 400, or all. None by default. */
  readonly cookies?: 'success' | 'always';
  /** Path prefixes, in whole segments, that need no auth request. */
  readonly exceptPaths?: readonly string[];
  /** Caches auth responses under this key, with a TTL for each status. */
  readonly cache?: { readonly key: Text; readonly durations: Readonly<Record<string, number>> };
}
