import type { BackendRef } from '../model/backend-ref.ts';
import type { BasicAuth, Callee, ExternalAuth } from './auth-model.ts';
import type { ApiKey, Jwt, Oidc } from './identity-model.ts';
import type { NetworkList } from './network-list.ts';
import type { HeaderEdit, Text } from './text.ts';

export type * from './auth-model.ts';
export type * from './identity-model.ts';
export type * from './text.ts';

/**
 * Request processing for a route besides routing. Each field has a definition in `shipped`; plugins add theirs by declaration merging. All values reach HAProxy through
 * maps. Durations are milliseconds and sizes bytes. docs/concepts/features.md describes the behaviour.
 */
export interface Features {
  /** Features of wider scopes, the operator's first. They run besides the route's own, which cannot replace them. */
  readonly enforced?: readonly Features[];
  /** If set, the route answers 503 for this reason: an access check is invalid or lacks its Secret. */
  readonly closed?: string;
  /** Replaces `settings.ambiguousPaths`. */
  readonly ambiguousPaths?: 'compare' | 'refuse' | 'allow';
  /** Requests over TLS get 404. */
  readonly plainOnly?: boolean;
  /** The header that holds the client's address. Honoured only in requests from `settings.trustedProxies`. */
  readonly sourceHeader?: string;
  /** The location of a 302 for the path `/`. */
  readonly appRoot?: Text;
  /** Larger bodies get 413. A body of unknown length is counted, except with `declaredOnly`. */
  readonly maxBody?: { readonly bytes: number; readonly declaredOnly?: boolean };
  readonly cors?: Cors;
  /** Conditional actions, tried in order. The first one that sends a response ends the request. */
  readonly rules?: readonly Rule[];
  /** Redirects every request. The status is 300 to 308. */
  readonly redirect?: { readonly status: number; readonly location: Text };
  /** Replaces `settings.ssl.redirect`. */
  readonly httpsRedirect?: HttpsRedirect;
  /** The backend for plain HTTP requests, instead of the route's target. */
  readonly plainBackend?: BackendRef;
  /** Gets the requests while the target has no server, with the header `X-Code: 503`. */
  readonly fallback?: BackendRef;
  /** Applied to the requests that `fallback` gets. */
  readonly fallbackHeaders?: readonly HeaderEdit[];
  readonly limits?: Limits;
  /** Asks the firewall agent of `settings.features.waf`. With `deny`, a blocked request gets 403; without an agent or an answer, 503. */
  readonly waf?: 'deny' | 'detect';
  /** The rule set of the WAF agent. Overrides `settings.features.waf.application`. */
  readonly wafApplication?: string;
  readonly wafRules?: WafRules;
  /** How much of a body the firewall must see. Overrides `settings.features.waf.body`. */
  readonly wafBody?: 'whole' | 'except-uploads' | 'start' | 'none';
  /** A denylist: clients in these networks get 403. */
  readonly deny?: Networks;
  /** An allowlist: clients outside these networks get 403. */
  readonly allow?: Networks;
  /** Clients in any of these sources get 403. */
  readonly denySources?: Sources;
  /** Clients in none of these sources get 403. */
  readonly allowSources?: Sources;
  readonly externalAuth?: ExternalAuth;
  readonly basicAuth?: BasicAuth;
  /** `any`: one of `allow`, `externalAuth` and `basicAuth` is enough. `deny` always holds. The default is `all`. */
  readonly satisfy?: 'all' | 'any';
  readonly apiKey?: ApiKey;
  readonly jwt?: Jwt;
  readonly oidc?: Oidc;
  /**
   * Sets X-Real-IP, X-Request-ID, X-Forwarded-Host, -Port and -Scheme, moves the client's X-Forwarded-For to
   * X-Original-Forwarded-For, and removes Proxy and headers whose names have more than letters, digits and `-`.
   */
  readonly proxyHeaders?: boolean;
  /** Applied in order. */
  readonly rewrites?: readonly Rewrite[];
  /** Applied in order. Setting `host` rewrites the host. */
  readonly requestHeaders?: readonly HeaderEdit[];
  readonly mirrors?: readonly Mirror[];
  /** Waits for the body, up to one buffer, before a server gets the request. */
  readonly bufferRequest?: boolean;
  readonly timeouts?: Timeouts;
  readonly backoff?: Backoff;
  readonly cache?: Cache;
  readonly errorService?: ErrorService;
  /** Replace errors of HAProxy itself, by status. */
  readonly errorPages?: Readonly<Record<string, ErrorPage>>;
  /** Replaces the start of the header Location. */
  readonly locationRewrite?: Replacement;
  /** Replaces the Domain of Set-Cookie. */
  readonly cookieDomain?: Replacement;
  /** Replaces the start of the Path of Set-Cookie. */
  readonly cookiePath?: Replacement;
  /** Applied in order, also to answers of HAProxy itself. */
  readonly responseHeaders?: readonly HeaderEdit[];
  /** The header Strict-Transport-Security over TLS. Replaces `settings.ssl.hsts`; empty for none. */
  readonly hsts?: string;
  /** Bytes per second of each response. */
  readonly bandwidth?: number;
  /** False keeps the requests out of the access log. */
  readonly accessLog?: boolean;
  /** The share of requests that start a trace, from 0 to 100. With 0 the route has no spans. */
  readonly tracePercent?: number;
  /** The field `capture` of the JSON access log: these texts, each cut to `length` bytes (128), joined by `|`. */
  readonly capture?: { readonly texts: readonly Text[]; readonly length?: number };
}

/** Features for many routes: the operator's, or those of a listener. */
export interface Scope {
  /** They always run, and no narrower scope can replace them. */
  readonly enforced?: Features | undefined;
  /** A narrower scope replaces them feature by feature. Default `rules` stay, and run first. */
  readonly defaults?: Features | undefined;
}

/** Addresses and CIDRs of both families. A leading `!` excludes a network from the others. */
export type Networks = readonly string[];

/** Clients by country and by long lists. The route answers 503 while one of these is missing. */
export interface Sources {
  /** Codes of ISO 3166, such as `DE`. Needs `settings.features.countryDatabase`. */
  readonly countries?: readonly string[];
  readonly networks?: Networks;
  /** Texts with a network on each line. */
  readonly urls?: readonly string[];
  readonly configMaps?: readonly NetworkList[];
}

/** A condition on a request; `not` negates it. Like all regexes of features, `regex` is unanchored PCRE, and `(?i)` ignores case. */
export type Test = { readonly not?: boolean } & (
  | { readonly text: Text; readonly equals: string }
  | { readonly text: Text; readonly regex: string }
  | { readonly source: Networks }
);

export interface Rule {
  /** The rule applies if all of these conditions hold. */
  readonly when: readonly Test[];
  readonly action:
    | {
        readonly kind: 'respond';
        readonly status: number;
        readonly body?: Text;
        readonly headers?: readonly HeaderEdit[];
      }
    | { readonly kind: 'redirect'; readonly status: number; readonly location: Text }
    /**
     * The server gets this path instead of the result of `rewrites`. `last` skips the further rules. The new path meets the guards of its
     * own route; with `break`, only as far as the result of `rewrites` does.
     */
    | {
        readonly kind: 'rewrite';
        readonly path: Text;
        readonly last?: boolean;
        readonly break?: boolean;
        /** The further rules read the new path and query. */
        readonly next?: boolean;
        /** With `last`: the request starts again at the route of the new path, if that belongs to the same namespace. */
        readonly reroute?: boolean;
      }
    /** Starts the request again at the route of its new path, if a rewrite has changed it. */
    | { readonly kind: 'reroute' }
    /** Sets a variable for the further rules and features of the route. */
    | { readonly kind: 'set'; readonly name: string; readonly value: Text }
    /** The route's own `externalAuth` admits the request without a question. */
    | { readonly kind: 'skipAuth' }
    | {
        readonly kind: 'headers';
        readonly request?: readonly HeaderEdit[];
        readonly response?: readonly HeaderEdit[];
        /** The route's own access checks see the changes of the request, too. */
        readonly early?: boolean;
      };
}

export interface HttpsRedirect {
  /** `certificate`: if the host has a certificate of its own. ACME challenges are never redirected. */
  readonly when: 'always' | 'certificate' | 'never';
  /** The default is 308. */
  readonly status?: number;
  /**
   * The port in the redirect URL, included even if 443. `request` keeps the Host header's port. Default:
   * `settings.ssl.redirect`.
   */
  readonly port?: number | 'request';
  /** Drops a trailing slash from the redirect's URL. */
  readonly dropSlash?: boolean;
}

export interface Cors {
  /** `*` for all, or `scheme://host[:port]`, where `*` is one label and `**` one or more. */
  readonly origins: readonly string[];
  readonly originRegexes?: readonly string[];
  /** The allowed methods. With `credentials`, a `*` here or in `headers` echoes what the preflight asks for. */
  readonly methods?: readonly string[];
  readonly headers?: readonly string[];
  readonly expose?: readonly string[];
  readonly credentials?: boolean;
  readonly maxAgeSeconds?: number;
  /**
   * The OPTIONS requests that HAProxy answers with 204. `standard`, the default: those with Origin and
   * Access-Control-Request-Method. `allowed`: those that get CORS headers.
   */
  readonly preflight?: 'standard' | 'allowed' | 'all' | 'none';
  /**
   * Sends the CORS headers for methods, headers and maximum age with every response, and sends `*` literally, like other Ingress
   * controllers. Without this option, the origin `*` with `credentials` echoes the request's Origin, which lets every site use the
   * user's cookies.
   */
  readonly allHeaders?: boolean;
  /** With the origin `*`, requests without Origin get the headers too. */
  readonly withoutOrigin?: boolean;
}

/** Adjustments of the Core Rule Set. */
export interface WafRules {
  /** From 1 to 4. It never lowers the level of the agent's configuration. */
  readonly paranoia?: number;
  /** Ids, ranges of ids, and tags, each for all paths or with ` on PATH`. */
  readonly exclude?: readonly string[];
  readonly methods?: readonly string[];
  readonly contentTypes?: readonly string[];
}

/** A leaky bucket. A client may send `burst` + 1 requests at once, then `requests` in each `period`. */
export interface Rate {
  readonly requests: number;
  readonly period: number;
  readonly burst: number;
  /** What tells clients apart: `ip` (the default), `consumer`, `claim:NAME`, `header:NAME`, `host`, `path`, or `route` for nothing. */
  readonly key?: readonly string[];
  /** Whether all pods count together, in `settings.features.limitStore`. */
  readonly shared?: boolean;
}

/** Rate and concurrency limits. Each Kubernetes object counts separately. */
export interface Limits {
  /** At most four, of which two may count by address in each pod. */
  readonly rates?: readonly Rate[];
  /** The responses that get `RateLimit` headers. The default is `always` if a rate is shared or has a key, else `refusals`. */
  readonly headers?: 'always' | 'refusals' | 'never';
  /** The maximum number of concurrent requests of an address in a pod. */
  readonly concurrent?: number;
  readonly exempt?: Networks;
  /** The default is 429. */
  readonly status?: number;
}

/**
 * A rewrite of the request's path. A `?` in the new path begins a query. The request's own query is appended, unless `?` is the last
 * character.
 */
export type Rewrite =
  | { readonly kind: 'full'; readonly path: Text }
  /** Replaces the segments that the route's path matched. */
  | { readonly kind: 'prefix'; readonly path: string }
  /** Replaces the whole path if the regular expression is found in it. */
  | { readonly kind: 'regex'; readonly regex: string; readonly path: Text };

/** A service that gets copies of requests. Its responses are discarded. */
export interface Mirror {
  readonly to: Callee;
  /** The fraction of requests to mirror, 0 to 1; all by default. */
  readonly share?: number;
  /** False leaves the body out. Otherwise a request whose body exceeds one buffer is not copied. */
  readonly body?: boolean;
}

/** Repeats a failed request after a pause. POST, PATCH and LOCK are repeated only if no server has got them. */
export interface Backoff {
  readonly pause: number;
  /** Attempts after the first one. */
  readonly retries: number;
  /** Answers that count as failures, besides failed connections. */
  readonly statuses: readonly number[];
  readonly afterTimeout?: boolean;
}

/** Keeps responses with the status 200 in each HAProxy pod, as a shared cache of RFC 9111. */
export interface Cache {
  /** The longest life of a response, and the life of one that names none. Without it, only responses that name their life are kept. */
  readonly ttl?: number;
  /**
   * Further parts of the key: `header:NAME`, `cookie:NAME`, `src`, or `consumer` for all that the client sends. Requests with a login or
   * credentials pass the cache by without `consumer`.
   */
  readonly key?: readonly string[];
  /** Starts of paths, as the client asks for them. */
  readonly excludePaths?: readonly string[];
  readonly excludeContentTypes?: readonly string[];
  /** The largest Content-Length. */
  readonly maxObjectSize?: number;
  /** Keeps a response with Set-Cookie, and removes that header from it. */
  readonly stripSetCookie?: boolean;
  /** Any text. A new one empties the cache of the route. */
  readonly purge?: string;
}

/** Timeouts of a route in milliseconds; 0 means no limit. */
export interface Timeouts {
  /** The server inactivity timeout of one attempt. */
  readonly server?: number;
  /** The time until the response begins: for auth services, the queue and all attempts together. */
  readonly request?: number;
  /** The inactivity timeout of a WebSocket. */
  readonly tunnel?: number;
}

/**
 * A service for error pages. Its answer to `GET /`, with X-Code, X-Format, X-Original-URI and `headers`, replaces responses with these
 * statuses.
 */
export interface ErrorService {
  readonly backend: BackendRef;
  readonly statuses: readonly number[];
  /** If true, the error pages replace only errors that HAProxy generates, not responses of the application. */
  readonly ownOnly?: boolean;
  readonly headers?: readonly HeaderEdit[];
}

export interface ErrorPage {
  readonly status?: number;
  readonly headers?: readonly HeaderEdit[];
  readonly body: string;
}

export interface Replacement {
  readonly from: string;
  readonly to: Text;
}
