# The annotations of ingress-nginx 1.15, each with the annotations of HAPTIC that it means. See docs/concepts/annotations.md.

reservedNames: []

watchedResources:
  # Headers and parameters that annotations name.
  annotationConfigMaps:
    apiVersion: v1
    resources: configmaps
    onlyNamed: true
    ignoreFields: [binaryData]

settings:
  annotations:
    assume: ingress-nginx
    dialects:
      ingress-nginx:
        # What that controller does to every Ingress.
        implies:
          proxy-headers: 'true'
          auth-open-rules: /.well-known/acme-challenge
          path-type-default: string-prefix
          https-hosts: all

annotations:
  # Hosts and paths
  nginx.ingress.kubernetes.io/use-regex: { type: bool, values: {'true': {path-type: host-regex, path-type-if-rewritten: 'false'}}, invalidThere: default, doc: 'Every path of the host, in all Ingresses, is a regular expression that ignores case.' }
  nginx.ingress.kubernetes.io/rewrite-target: { type: string, means: {rewrite-path: $(value), path-type: host-regex, path-type-if-rewritten: 'true'}, invalidThere: default, doc: 'Replaces the whole path, with the groups $1 to $9, and implies use-regex.', differs: 'Escapes such as %2F stay escaped, and a target equal to the path rewrites nothing.' }
  nginx.ingress.kubernetes.io/x-forwarded-prefix: { type: string, means: {request-headers: 'X-Forwarded-Prefix: $(value)'}, needs: [rewrite-target], invalidThere: ingress-ignored, doc: X-Forwarded-Prefix header to the pods. }
  nginx.ingress.kubernetes.io/server-alias: { type: string, list: commas, syntax: lines, means: {aliases: $(value)}, invalidThere: ingress-ignored, doc: More names for the host. }

  # Redirects
  nginx.ingress.kubernetes.io/app-root: { type: path, syntax: nginx-app-root, means: {app-root: $(value)}, invalidThere: default, doc: '302 from / to this path.' }
  nginx.ingress.kubernetes.io/relative-redirects: { type: bool, invalidThere: ingress-ignored, doc: Redirects without scheme and host., differs: It affects app-root only. }
  nginx.ingress.kubernetes.io/permanent-redirect: { type: string, pattern: '[^$]+', accepts: a URL without variables, unless: [temporal-redirect], means: {redirect: $(value), redirect-unknown-paths: 'true'}, invalidThere: ingress-ignored, doc: '301 to this URL for every path.' }
  nginx.ingress.kubernetes.io/permanent-redirect-code: { type: int, min: 300, max: 308, default: 301, means: {redirect-code: $(value)}, needs: [permanent-redirect], invalidThere: ingress-ignored, doc: The status of permanent-redirect. }
  nginx.ingress.kubernetes.io/temporal-redirect: { type: url, means: {redirect: $(value), redirect-unknown-paths: 'true'}, invalidThere: ingress-ignored, doc: '302 to this URL for every path.' }
  nginx.ingress.kubernetes.io/temporal-redirect-code: { type: int, min: 300, max: 307, default: 302, means: {redirect-code: $(value)}, needs: [temporal-redirect], invalidThere: ingress-ignored, doc: The status of temporal-redirect. }
  nginx.ingress.kubernetes.io/from-to-www-redirect: { type: bool, means: {redirect-from-www: $(value)}, invalidThere: ingress-ignored, doc: 'Redirects the name with www to the one without, or the reverse, whichever the Ingress does not have; 308.', differs: The location keeps a last slash and has no port. }
  nginx.ingress.kubernetes.io/ssl-redirect: { type: bool, default: true, syntax: nginx-ssl-redirect, means: {https-redirect: $(value)}, invalidThere: default, doc: Redirects HTTP to HTTPS (308) when an Ingress of the host has spec.tls. }
  nginx.ingress.kubernetes.io/force-ssl-redirect: { type: bool, values: {'true': {https-redirect: always}}, invalidThere: default, doc: Redirects to HTTPS even without a certificate of its own. }
  nginx.ingress.kubernetes.io/preserve-trailing-slash: { type: bool, default: false, values: {'false': {https-redirect-drop-slash: 'true'}}, invalidThere: default, doc: Keeps a last slash in the redirect to https. }
  nginx.ingress.kubernetes.io/use-port-in-redirects: { type: bool, values: {'true': {https-redirect-port: '443'}}, invalidThere: default, doc: Names the HTTPS port in redirects. }

  # Access
  nginx.ingress.kubernetes.io/allowlist-source-range: { type: cidr-list, means: {allow-list: $(value)}, security: true, aliases: [whitelist-source-range], invalidThere: route-503, doc: Answers 403 to every source that is not listed. }
  nginx.ingress.kubernetes.io/denylist-source-range: { type: cidr-list, means: {deny-list: $(value)}, security: true, invalidThere: route-503, doc: Answers 403 to the listed sources. }
  nginx.ingress.kubernetes.io/satisfy: { type: enum, enum: [all, any], pattern: '[a-z]+', accepts: all or any, means: {satisfy: $(value)}, invalidThere: default, doc: 'any: one of source list, basic auth or external auth is enough.' }
  nginx.ingress.kubernetes.io/auth-type: { type: enum, enum: [basic, digest], values: {basic: {}}, security: true, invalidThere: ingress-ignored, doc: 'Turns password checks on; without it the other auth-* names do nothing.', unsupported: HAProxy has no digest authentication }
  nginx.ingress.kubernetes.io/auth-secret: { type: secret-ref, required: true, means: {auth-secret: $(value)}, needs: [auth-type], security: true, invalidThere: route-503, doc: Secret with the users. }
  nginx.ingress.kubernetes.io/auth-secret-type: { type: enum, enum: [auth-file, auth-map], values: {auth-map: {auth-secret-format: keys}}, needs: [auth-type], security: true, invalidThere: ingress-ignored, doc: 'auth-file: key "auth" holds htpasswd lines; auth-map: each key is a user, its value the hash.' }
  nginx.ingress.kubernetes.io/auth-realm: { type: string, means: {auth-realm: $(value)}, needs: [auth-type], invalidThere: ingress-ignored, doc: Text of the password prompt. }

  # External authentication
  nginx.ingress.kubernetes.io/auth-url: { type: string, pattern: '\S+://\S+', accepts: an http or https URL, means: {auth-url: $(value)}, security: true, invalidThere: ingress-ignored, doc: 'Asks this URL before each request; 2xx lets it pass, 401 and 403 go to the client, anything else is 500.', differs: A host that HAPTIC serves is asked without DNS; its route must be of this namespace or lead to a Service in settings.features.otherNamespaces. Hosts outside the cluster need settings.externalNames. Only the common variables of nginx are known. }
  nginx.ingress.kubernetes.io/enable-global-auth: { type: bool, syntax: nginx-global-auth, means: {auth-url: $(value)}, invalidThere: default, doc: False exempts the Ingress from an auth-url in settings.annotations.defaults. }
  nginx.ingress.kubernetes.io/auth-method: { type: enum, enum: [GET, HEAD, POST, PUT, PATCH, DELETE, CONNECT, OPTIONS, TRACE], means: {auth-method: $(value)}, needs: [auth-url], security: true, invalidThere: route-503, doc: Method of the auth request. }
  nginx.ingress.kubernetes.io/auth-signin: { type: string, syntax: nginx-sign-in, means: {auth-sign-in: $(value)}, needs: [auth-url], invalidThere: default, doc: 'Redirects clients that get 401, with their URL in the parameter rd.' }
  nginx.ingress.kubernetes.io/auth-signin-redirect-param: { type: string, pattern: '[\w.~-]+', accepts: the name of a parameter, needs: [auth-url], invalidThere: default, doc: Name of the return parameter. }
  nginx.ingress.kubernetes.io/auth-response-headers: { type: header-name, list: commas, means: {auth-copy-headers: $(value)}, needs: [auth-url], security: true, invalidThere: route-503, doc: Copies these headers of the auth answer to the request that goes to the pod. }
  nginx.ingress.kubernetes.io/auth-proxy-set-headers: { type: config-map-ref, syntax: config-map-lines, means: {auth-set-headers: $(value)}, needs: [auth-url], security: true, invalidThere: default, doc: ConfigMap of headers for the auth request. }
  nginx.ingress.kubernetes.io/auth-request-redirect: { type: string, means: {auth-set-headers: 'X-Auth-Request-Redirect: $(value)'}, needs: [auth-url], security: true, invalidThere: auth-off, doc: Value of X-Auth-Request-Redirect. }
  nginx.ingress.kubernetes.io/auth-always-set-cookie: { type: bool, default: false, values: {'true': {auth-cookies: always}, 'false': {auth-cookies: success}}, needs: [auth-url], security: true, invalidThere: auth-off, doc: "Passes the auth answer's cookie on with every status, not only 2xx and 3xx." }
  nginx.ingress.kubernetes.io/auth-cache-key: { type: string, syntax: nginx-cache-key, means: {auth-cache-key: $(value)}, needs: [auth-url], invalidThere: default, doc: Keeps auth answers under this key., differs: 'The cache is in memory, and a reload empties it.' }
  nginx.ingress.kubernetes.io/auth-cache-duration: { type: string, syntax: nginx-cache-duration, means: {auth-cache-duration: $(value)}, needs: [auth-cache-key], security: true, invalidThere: auth-off, doc: How long each status is kept., differs: The longest duration is 24 days. }
  nginx.ingress.kubernetes.io/auth-keepalive: { type: int, invalidThere: default, doc: Idle connections kept to the auth service., unneeded: HAProxy manages these connections itself. }
  nginx.ingress.kubernetes.io/auth-keepalive-requests: { type: int, invalidThere: default, doc: Requests per kept connection., unneeded: HAProxy manages these connections itself. }
  nginx.ingress.kubernetes.io/auth-keepalive-timeout: { type: int, invalidThere: default, doc: Idle time of a kept connection., unneeded: HAProxy manages these connections itself. }
  nginx.ingress.kubernetes.io/auth-keepalive-share-vars: { type: bool, invalidThere: default, doc: Shares nginx variables with the auth request., unneeded: HAProxy manages these connections itself. }

  # Limits
  nginx.ingress.kubernetes.io/limit-rps: { type: int, min: 0, syntax: nginx-rate-per-second, values: {'0': {}}, means: {rate-limit: $(value)}, security: true, invalidThere: ingress-ignored, doc: Requests per second and source; 503 beyond. }
  nginx.ingress.kubernetes.io/limit-rpm: { type: int, min: 0, syntax: nginx-rate-per-minute, values: {'0': {}}, means: {rate-limit: $(value)}, security: true, invalidThere: ingress-ignored, doc: Requests per minute and source. }
  nginx.ingress.kubernetes.io/limit-burst-multiplier: { type: int, min: 1, max: 1000, default: 5, invalidThere: default, doc: 'The burst size as a multiple of the rate limit.' }
  nginx.ingress.kubernetes.io/limit-connections: { type: int, min: 0, syntax: nginx-connections, values: {'0': {}}, means: {concurrency-limit: $(value)}, security: true, invalidThere: ingress-ignored, doc: Requests in progress per source; 503 beyond. }
  nginx.ingress.kubernetes.io/limit-allowlist: { type: cidr-list, means: {limit-exempt: $(value)}, aliases: [limit-whitelist], invalidThere: ingress-ignored, doc: Sources without limits. }
  nginx.ingress.kubernetes.io/global-rate-limit: { type: int, min: 0, max: 10000000, values: {'0': {}}, means: {rate-limit-requests: $(value), rate-limit-period: $(global-rate-limit-window)}, needs: [global-rate-limit-window], security: true, doc: Requests in a window over all pods. ingress-nginx 1.12 has removed it., differs: 'The count is a leaky bucket in settings.features.limitStore, or in each pod without a store. Beside limit-rps, limit-rpm or limit-connections the status is 503.' }
  nginx.ingress.kubernetes.io/global-rate-limit-window: { type: duration, min: 1, max: 86400000, security: true, doc: The window of global-rate-limit. }
  nginx.ingress.kubernetes.io/global-rate-limit-key: { type: string, syntax: nginx-limit-key, means: {rate-limit-key: $(value)}, needs: [global-rate-limit], doc: 'What tells clients apart: $remote_addr, $remote_user, $host, $uri and $http_NAME.', differs: A request without the header or user counts by its address. }
  nginx.ingress.kubernetes.io/global-rate-limit-ignored-cidrs: { type: cidr-list, syntax: nginx-limit-exempt, means: {limit-exempt: $(value)}, needs: [global-rate-limit], unless: [limit-allowlist], doc: Sources without limits., differs: These sources are exempt from all limits of the Ingress. }
  nginx.ingress.kubernetes.io/limit-rate: { type: int, min: 0, values: {'0': {}}, means: {bandwidth: $(value)k}, invalidThere: default, doc: Kilobytes per second of each response. }
  nginx.ingress.kubernetes.io/limit-rate-after: { type: int, values: {'0': {}}, invalidThere: default, doc: First part of the answer without limit., unsupported: HAProxy limits a response from its first byte }
  nginx.ingress.kubernetes.io/proxy-body-size: { type: size, pattern: '\d+[kKmMgG]?', accepts: 'a number with k, m or g, or 0 for no limit', default: 1m, means: {max-body-size: $(value)}, invalidThere: default, doc: Answers 413 to larger request bodies., differs: A body without Content-Length is cut off at the limit; the pod gets its beginning. }

  # CORS
  nginx.ingress.kubernetes.io/enable-cors: { type: bool, values: {'true': {cors-preflight: allowed, cors-all-headers: 'true', cors-without-origin: 'true'}}, invalidThere: default, doc: Adds the CORS headers and answers OPTIONS with 204., differs: Responses that depend on the origin have the header Vary. }
  nginx.ingress.kubernetes.io/cors-allow-origin: { type: text, default: '*', syntax: nginx-origins, means: {cors-origins: $(value)}, needs: [enable-cors], invalidThere: default, doc: Origins that get the headers., differs: 'The whole origin is compared, not only its end. An invalid item never allows all origins.' }
  nginx.ingress.kubernetes.io/cors-allow-methods: { type: header-name, list: commas, accepts: a method, default: 'GET, PUT, POST, DELETE, PATCH, OPTIONS', means: {cors-methods: $(value)}, needs: [enable-cors], invalidThere: default, doc: Access-Control-Allow-Methods. }
  nginx.ingress.kubernetes.io/cors-allow-headers: { type: header-name, list: commas, default: 'DNT, Keep-Alive, User-Agent, X-Requested-With, If-Modified-Since, Cache-Control, Content-Type, Range, Authorization', means: {cors-headers: $(value)}, needs: [enable-cors], invalidThere: default, doc: Access-Control-Allow-Headers. }
  nginx.ingress.kubernetes.io/cors-allow-credentials: { type: bool, default: true, means: {cors-credentials: $(value)}, needs: [enable-cors], invalidThere: default, doc: Access-Control-Allow-Credentials; false leaves it out. }
  nginx.ingress.kubernetes.io/cors-expose-headers: { type: header-name, list: commas, means: {cors-expose-headers: $(value)}, needs: [enable-cors], invalidThere: default, doc: Access-Control-Expose-Headers. }
  nginx.ingress.kubernetes.io/cors-max-age: { type: int, min: 0, default: 1728000, means: {cors-max-age: $(value)}, needs: [enable-cors], invalidThere: default, doc: Access-Control-Max-Age. }

  # Headers
  nginx.ingress.kubernetes.io/upstream-vhost: { type: string, means: {upstream-host: $(value)}, invalidThere: ingress-ignored, doc: Host header to the pods. }
  nginx.ingress.kubernetes.io/custom-headers: { type: config-map-ref, syntax: nginx-literal-lines, means: {response-headers: $(value)}, invalidThere: default, doc: ConfigMap of response headers. }
  nginx.ingress.kubernetes.io/connection-proxy-header: { type: enum, enum: [close, keep-alive], values: {close: {keep-alive: 'false'}}, invalidThere: ingress-ignored, doc: Connection header to the pods., differs: 'With close, HAProxy ends the connection to the pod after each response. keep-alive is the default of HTTP/1.1, for which it sends no header.' }
  nginx.ingress.kubernetes.io/proxy-cookie-domain: { type: string, values: {'off': {}}, means: {rewrite-cookie-domain: $(value)}, invalidThere: default, doc: Replaces Domain in Set-Cookie. }
  nginx.ingress.kubernetes.io/proxy-cookie-path: { type: string, values: {'off': {}}, means: {rewrite-cookie-path: $(value)}, invalidThere: default, doc: Replaces the start of Path in Set-Cookie. }
  nginx.ingress.kubernetes.io/proxy-redirect-from: { type: string, values: {'off': {}, default: {}}, means: {rewrite-location: $(value) $(proxy-redirect-to)}, invalidThere: default, doc: Start of Location that is replaced. }
  nginx.ingress.kubernetes.io/proxy-redirect-to: { type: string, invalidThere: default, doc: Replaces proxy-redirect-from in Location. }

  # Canaries and mirrors
  nginx.ingress.kubernetes.io/canary: { type: bool, means: {canary: $(value)}, invalidThere: default, doc: 'Makes this Ingress the alternative of another one with the same host, path and path type.' }
  nginx.ingress.kubernetes.io/canary-by-header: { type: header-name, means: {canary-header: $(value)}, needs: [canary], invalidThere: default, doc: A header that selects the canary with `always` and avoids it with `never`. }
  nginx.ingress.kubernetes.io/canary-by-header-value: { type: string, means: {canary-header-value: $(value)}, needs: [canary], invalidThere: default, doc: The header value that selects the canary instead of `always`. }
  nginx.ingress.kubernetes.io/canary-by-header-pattern: { type: regex, means: {canary-header-regex: $(value)}, needs: [canary], invalidThere: default, doc: 'The header must match this PCRE, unanchored.' }
  nginx.ingress.kubernetes.io/canary-by-cookie: { type: cookie-name, means: {canary-cookie: $(value)}, needs: [canary], invalidThere: default, doc: A cookie that selects the canary with `always` and avoids it with `never`. }
  nginx.ingress.kubernetes.io/canary-weight: { type: int, min: 0, means: {canary-weight: $(value)}, needs: [canary], invalidThere: default, doc: Share of requests for the canary. }
  nginx.ingress.kubernetes.io/canary-weight-total: { type: int, min: 0, syntax: nginx-weight-total, means: {canary-weight-total: $(value)}, needs: [canary], invalidThere: default, doc: The weight of all requests. Less than 100 counts as 100. }
  nginx.ingress.kubernetes.io/affinity-canary-behavior: { type: enum, enum: [sticky, legacy], values: {legacy: {canary-sticky: 'false'}}, invalidThere: default, doc: 'sticky: a client once served by the canary stays there when the weight changes.', differs: 'A second cookie keeps clients on either side, until the weight is 0 or the total.' }
  nginx.ingress.kubernetes.io/mirror-target: { type: url, means: {mirror: $(value)}, invalidThere: default, doc: Sends a copy of each request there and drops the answer., differs: Requests with a body above one buffer are not copied. Hosts as in auth-url. }
  nginx.ingress.kubernetes.io/mirror-host: { type: host, means: {mirror-host: $(value)}, needs: [mirror-target], invalidThere: default, doc: Host header of the copy. }
  nginx.ingress.kubernetes.io/mirror-request-body: { type: enum, enum: ['on', 'off'], values: {'off': {mirror-body: 'false'}}, needs: [mirror-target], invalidThere: default, doc: Whether the body is copied. }

  # Time-outs and retries
  nginx.ingress.kubernetes.io/proxy-connect-timeout: { type: int, min: 1, accepts: seconds without a unit, means: {timeout-connect: $(value)s}, invalidThere: default, doc: Time to reach a pod., differs: 'A new value needs a reload. Without it, settings.timeouts.connect holds.' }
  nginx.ingress.kubernetes.io/proxy-read-timeout: { type: int, min: 1, accepts: seconds without a unit, default: 60, syntax: nginx-read-timeout, means: {timeout-server: $(value), timeout-tunnel: $(value)}, invalidThere: default, doc: Longest silence of the pod; then 504. }
  nginx.ingress.kubernetes.io/proxy-send-timeout: { type: int, min: 1, accepts: seconds without a unit, invalidThere: default, doc: Longest pause while sending to the pod., differs: 'HAProxy has one time-out for both directions: the larger of this and proxy-read-timeout.' }
  nginx.ingress.kubernetes.io/proxy-next-upstream: { type: enum, enum: [error, timeout, invalid_header, http_500, http_502, http_503, http_504, http_403, http_404, http_429, non_idempotent, 'off'], list: blanks, syntax: nginx-next-upstream, means: {retry-on: $(value)}, invalidThere: default, doc: When the next pod is tried., differs: 'Only requests that fit one buffer are repeated. Without it, only failed connections are.' }
  nginx.ingress.kubernetes.io/proxy-next-upstream-tries: { type: int, min: 0, syntax: nginx-tries, means: {retries: $(value)}, invalidThere: default, doc: The total number of attempts., differs: 'At most 11 tries, also with 0.' }
  nginx.ingress.kubernetes.io/proxy-next-upstream-timeout: { type: int, values: {'0': {}}, invalidThere: default, doc: Time for all tries together., unsupported: HAProxy has no such limit; tries and time-outs bound the time }

  # Balance and affinity
  nginx.ingress.kubernetes.io/load-balance: { type: enum, enum: [round_robin, ewma], values: {round_robin: {balance: roundrobin}, ewma: {balance: random}}, invalidThere: ingress-ignored, doc: How pods are chosen., differs: ewma takes the less busy of two random pods. }
  nginx.ingress.kubernetes.io/upstream-hash-by: { type: string, unless: [affinity], syntax: nginx-hash, means: {balance-hash: $(value)}, invalidThere: ingress-ignored, doc: Consistent hash over this value., differs: Keys get other pods than with nginx. Only the common variables of nginx are known. }
  nginx.ingress.kubernetes.io/upstream-hash-by-subset: { type: bool, invalidThere: ingress-ignored, doc: Maps a key to a group of pods., unsupported: HAProxy maps a key to one pod }
  nginx.ingress.kubernetes.io/upstream-hash-by-subset-size: { type: int, invalidThere: ingress-ignored, doc: Pods per group., unsupported: HAProxy maps a key to one pod }
  nginx.ingress.kubernetes.io/affinity: { type: enum, enum: [cookie], means: {cookie-path-of-rule: 'true'}, invalidThere: default, doc: Keeps a client on one pod by a cookie., differs: 'The cookie has other values, so each client gets a new pod once.' }
  nginx.ingress.kubernetes.io/affinity-mode: { type: enum, enum: [balanced, persistent], needs: [affinity], invalidThere: default, doc: 'balanced moves some sessions when pods are added, persistent never does.', differs: 'Always persistent: no client moves when pods are added.' }
  nginx.ingress.kubernetes.io/session-cookie-name: { type: cookie-name, default: INGRESSCOOKIE, means: {cookie: $(value)}, needs: [affinity], invalidThere: default, doc: Name of the affinity cookie. }
  nginx.ingress.kubernetes.io/session-cookie-path: { type: path, means: {cookie-path: $(value)}, needs: [affinity], invalidThere: default, doc: Path attribute., differs: HAProxy writes path=/ before it. Browsers use the last Path. }
  nginx.ingress.kubernetes.io/session-cookie-domain: { type: string, means: {cookie-domain: $(value)}, needs: [affinity], invalidThere: default, doc: Domain attribute. }
  nginx.ingress.kubernetes.io/session-cookie-secure: { type: bool, values: {'true': {cookie-secure: 'true'}}, needs: [affinity], invalidThere: default, doc: Adds the attribute Secure also over plain HTTP. }
  nginx.ingress.kubernetes.io/session-cookie-max-age: { type: int, min: 0, means: {cookie-max-age: $(value)}, needs: [affinity], invalidThere: default, doc: Max-Age attribute. }
  nginx.ingress.kubernetes.io/session-cookie-expires: { type: int, min: 0, means: {cookie-max-age: $(value)}, needs: [affinity], invalidThere: default, doc: Expires attribute that many seconds from now., differs: Written as Max-Age. session-cookie-max-age wins. }
  nginx.ingress.kubernetes.io/session-cookie-samesite: { type: enum, enum: [None, Lax, Strict], means: {cookie-same-site: $(value)}, needs: [affinity], invalidThere: default, doc: SameSite attribute. }
  nginx.ingress.kubernetes.io/session-cookie-conditional-samesite-none: { type: bool, needs: [affinity], invalidThere: default, doc: Leaves SameSite=None out for browsers of 2019 and older that mishandle it., differs: The attribute is sent to all browsers. }
  nginx.ingress.kubernetes.io/session-cookie-change-on-failure: { type: bool, means: {cookie-change-on-failure: $(value)}, needs: [affinity], invalidThere: default, doc: 'true: after a failed try the client gets a new pod and cookie; false: the same pod is tried again.', differs: 'Without it, and once checks take a pod out, its clients get another one.' }

  # Connections to the application
  nginx.ingress.kubernetes.io/backend-protocol: { type: enum, enum: [HTTP, HTTPS, GRPC, GRPCS, AUTO_HTTP, FCGI], values: {HTTPS: {backend-tls: 'true'}, GRPC: {backend-protocol: http2}, GRPCS: {backend-protocol: http2, backend-tls: 'true'}, FCGI: {backend-protocol: fastcgi}, AUTO_HTTP: {backend-tls: 'true', backend-tls-for-https-only: 'true'}, HTTP: {}}, invalidThere: default, doc: Protocol to the pods. }
  nginx.ingress.kubernetes.io/proxy-http-version: { type: enum, enum: ['1.0', '1.1'], values: {'1.1': {}}, invalidThere: default, doc: HTTP version to the pods., unsupported: HAProxy speaks HTTP/1.1 to the pods }
  nginx.ingress.kubernetes.io/proxy-ssl-secret: { type: secret-ref, syntax: nginx-proxy-secret, means: {backend-tls-secret: $(value)}, security: true, invalidThere: ingress-ignored, doc: Client certificate for the pods and the CA to check them. }
  nginx.ingress.kubernetes.io/proxy-ssl-verify: { type: enum, enum: ['on', 'off'], values: {'on': {backend-tls-ca-secret: $(proxy-ssl-secret)}}, needs: [proxy-ssl-secret], security: true, invalidThere: default, doc: Checks the pods' certificate. }
  nginx.ingress.kubernetes.io/proxy-ssl-verify-depth: { type: int, min: 0, syntax: nginx-server-depth, needs: [proxy-ssl-secret], invalidThere: default, doc: The longest certificate chain accepted from pods., differs: 'HAProxy accepts chains of any depth that the CA allows, so haptic migrate calls it blocked.' }
  nginx.ingress.kubernetes.io/proxy-ssl-name: { type: string, syntax: nginx-ssl-name, means: {backend-tls-verify-host: $(value)}, needs: [proxy-ssl-secret], security: true, invalidThere: default, doc: "Name in the pods' certificate, and in SNI when that is on." }
  nginx.ingress.kubernetes.io/proxy-ssl-server-name: { type: enum, enum: ['on', 'off'], needs: [proxy-ssl-secret], invalidThere: default, doc: Sends proxy-ssl-name as the server name. }
  nginx.ingress.kubernetes.io/proxy-ssl-ciphers: { type: string, means: {backend-tls-ciphers: $(value)}, needs: [proxy-ssl-secret], invalidThere: default, doc: Ciphers to the pods. }
  nginx.ingress.kubernetes.io/proxy-ssl-protocols: { type: enum, enum: [TLSv1, TLSv1.1, TLSv1.2, TLSv1.3], list: blanks, syntax: nginx-protocols, means: {backend-tls-min-version: $(value)}, needs: [proxy-ssl-secret], invalidThere: default, doc: TLS versions to the pods. }
  nginx.ingress.kubernetes.io/fastcgi-index: { type: string, means: {fastcgi-index: $(value)}, invalidThere: ingress-ignored, doc: File for URIs that end in a slash., differs: A new value needs a reload. }
  nginx.ingress.kubernetes.io/fastcgi-params-configmap: { type: config-map-ref, syntax: config-map-lines, means: {fastcgi-parameters: $(value)}, invalidThere: ingress-ignored, doc: FastCGI parameters., differs: Only the common variables of nginx are known. }
  nginx.ingress.kubernetes.io/service-upstream: { type: bool, means: {cluster-ip: $(value)}, invalidThere: default, doc: Sends to the Service's cluster IP. }
  nginx.ingress.kubernetes.io/proxy-request-buffering: { type: enum, enum: ['on', 'off'], values: {'on': {buffer-request: 'true'}}, invalidThere: default, doc: Waits for the whole body before a pod is asked., differs: 'HAProxy waits for one buffer at most, and only with this annotation.' }
  nginx.ingress.kubernetes.io/client-body-buffer-size: { type: size, invalidThere: ingress-ignored, doc: Memory for a request body before it goes to disk., unneeded: HAProxy streams bodies. }
  nginx.ingress.kubernetes.io/proxy-buffering: { type: enum, enum: ['on', 'off'], invalidThere: default, doc: Collects answers before sending them., unneeded: HAProxy streams responses. }
  nginx.ingress.kubernetes.io/proxy-buffer-size: { type: size, invalidThere: default, doc: Buffer for response headers; too small gives 502., differs: 'One limit holds for all routes. For headers above 33k, raise settings.limits.headerBytes.' }
  nginx.ingress.kubernetes.io/proxy-buffers-number: { type: int, invalidThere: default, doc: Response buffers., unneeded: HAProxy streams responses. }
  nginx.ingress.kubernetes.io/proxy-busy-buffers-size: { type: size, invalidThere: default, doc: Buffers that may be busy sending., unneeded: HAProxy streams responses. }
  nginx.ingress.kubernetes.io/proxy-max-temp-file-size: { type: size, invalidThere: default, doc: Disk for buffered answers., unneeded: HAProxy writes no files. }
  nginx.ingress.kubernetes.io/http2-push-preload: { type: bool, invalidThere: ingress-ignored, doc: 'Pushes what Link: preload names.', unneeded: Neither nginx nor browsers have server push. }

  # TLS of the hosts
  nginx.ingress.kubernetes.io/ssl-passthrough: { type: bool, means: {ssl-passthrough: $(value)}, security: true, invalidThere: ingress-ignored, doc: Sends TLS through to the pods by SNI. }
  nginx.ingress.kubernetes.io/ssl-ciphers: { type: string, means: {ssl-ciphers: $(value)}, invalidThere: ingress-ignored, doc: Ciphers of the host. }
  nginx.ingress.kubernetes.io/ssl-prefer-server-ciphers: { type: bool, invalidThere: default, doc: Prefers the cipher order of the server., differs: The order is the same for all hosts. }
  nginx.ingress.kubernetes.io/auth-tls-secret: { type: secret-ref, syntax: client-secret, means: {client-ca-secret: $(value)}, security: true, invalidThere: ingress-ignored, doc: Asks clients of the host for a certificate of this CA., differs: 'HAProxy accepts chains of any depth that the CA allows; nginx accepts one intermediate CA by default.' }
  nginx.ingress.kubernetes.io/auth-tls-verify-client: { type: enum, enum: ['on', 'off', optional, optional_no_ca], values: {'on': {client-verify: required}, optional: {client-verify: optional}, optional_no_ca: {client-verify: any}}, security: true, invalidThere: default, doc: Whether a client certificate is required or optional. }
  nginx.ingress.kubernetes.io/auth-tls-verify-depth: { type: int, min: 0, syntax: nginx-client-depth, needs: [auth-tls-secret], invalidThere: default, doc: The longest certificate chain accepted from clients., differs: 'HAProxy accepts chains of any depth that the CA allows, so haptic migrate calls it blocked.' }
  nginx.ingress.kubernetes.io/auth-tls-match-cn: { type: regex, means: {client-subject: $(value)}, needs: [auth-tls-secret], security: true, invalidThere: ingress-ignored, doc: '403 unless the subject matches.' }
  nginx.ingress.kubernetes.io/auth-tls-error-page: { type: string, means: {client-error-page: $(value)}, needs: [auth-tls-secret], invalidThere: ingress-ignored, doc: '302 to this page when the certificate is missing or wrong.' }
  nginx.ingress.kubernetes.io/auth-tls-pass-certificate-to-upstream: { type: bool, means: {client-certificate-forward: $(value)}, needs: [auth-tls-secret], invalidThere: ingress-ignored, doc: 'Sends the PEM, URL-encoded, as ssl-client-cert.', differs: 'The PEM text is built anew, so its line breaks and escapes may differ.' }

  # Errors and logs
  nginx.ingress.kubernetes.io/default-backend: { type: service-ref, means: {fallback-service: $(value), fallback-headers: "X-Namespace: $namespace\nX-Ingress-Name: $ingress_name\nX-Service-Name: $service_name\nX-Service-Port: $service_port"}, invalidThere: ingress-ignored, doc: 'Serves requests while the Service has no endpoints, and custom-http-errors.' }
  nginx.ingress.kubernetes.io/custom-http-errors: { type: int, min: 400, max: 599, list: commas, syntax: nginx-errors, means: {error-statuses: $(value)}, invalidThere: ingress-ignored, doc: 'Replaces the answers of these codes by those of default-backend, or else of settings.defaultBackend.', differs: Pages must fit one buffer. }
  nginx.ingress.kubernetes.io/disable-proxy-intercept-errors: { type: bool, values: {'true': {error-service-own-only: 'true'}}, invalidThere: default, doc: Leaves the pods' error answers alone although codes are listed. }
  nginx.ingress.kubernetes.io/enable-access-log: { type: bool, means: {access-log: $(value)}, invalidThere: default, doc: 'false: no access log for the route.' }
  nginx.ingress.kubernetes.io/enable-rewrite-log: { type: bool, invalidThere: default, doc: Logs rewrites at notice level., differs: 'HAProxy does not log rewrites; haptic why shows them.' }
  nginx.ingress.kubernetes.io/enable-opentelemetry: { type: bool, values: {'false': {trace-percent: '0'}}, invalidThere: default, doc: Spans for the route., differs: 'True alone starts no traces; that takes `settings.tracing`.' }
  nginx.ingress.kubernetes.io/opentelemetry-trust-incoming-span: { type: bool, values: {'false': {request-headers-remove: 'traceparent, tracestate'}}, invalidThere: default, doc: Continues the client's trace., differs: 'False removes the trace context from the request to the pod, also that of a span of HAProxy.' }
  nginx.ingress.kubernetes.io/opentelemetry-operation-name: { type: string, invalidThere: ingress-ignored, doc: Name of the span., unsupported: spans are named by method and path of the rule }

  # Snippets and ModSecurity
  nginx.ingress.kubernetes.io/configuration-snippet: { type: text, syntax: nginx-location-snippet, security: true, invalidThere: ingress-ignored, doc: nginx lines in the location block., differs: Common lines are translated; others are reported and may close the routes (docs/move/nginx-snippets.md). }
  nginx.ingress.kubernetes.io/server-snippet: { type: text, syntax: nginx-server-snippet, security: true, invalidThere: ingress-ignored, doc: nginx lines in the server block., differs: Common lines are translated; others are reported and may close the routes (docs/move/nginx-snippets.md). }
  nginx.ingress.kubernetes.io/auth-snippet: { type: text, syntax: nginx-auth-snippet, needs: [auth-url], security: true, invalidThere: ingress-ignored, doc: nginx lines inside the auth request., differs: Common lines are translated; others are reported and may close the routes (docs/move/nginx-snippets.md). }
  nginx.ingress.kubernetes.io/stream-snippet: { type: text, invalidThere: ingress-ignored, doc: nginx lines for TCP and UDP., unsupported: lines of nginx cannot run; use a TCPRoute }
  nginx.ingress.kubernetes.io/enable-modsecurity: { type: bool, syntax: nginx-firewall, means: {waf: $(value)}, security: true, invalidThere: default, doc: 'Sends requests through a firewall, which only logs unless modsecurity-snippet has SecRuleEngine On.', differs: 'Coraza inspects requests with the Core Rule Set 4, which also admits PUT, PATCH and DELETE here. It needs the value waf.enabled. A body must fit into the buffer, unless waf-body says otherwise.' }
  nginx.ingress.kubernetes.io/enable-owasp-core-rules: { type: bool, syntax: nginx-firewall, means: {waf: $(value)}, security: true, invalidThere: default, doc: Loads the OWASP rule set., differs: 'Coraza inspects requests with the Core Rule Set 4, which also admits PUT, PATCH and DELETE here. It needs the value waf.enabled. A body must fit into the buffer, unless waf-body says otherwise.' }
  nginx.ingress.kubernetes.io/modsecurity-snippet: { type: text, list: lines, syntax: modsecurity, means: {waf: $(value)}, security: true, invalidThere: ingress-ignored, doc: Settings and rules of ModSecurity., differs: 'The mode, excluded rules, the paranoia level, methods and types carry over; limits of bodies do not. Own rules that may refuse requests close the routes, unless waf.applications has them.' }
  nginx.ingress.kubernetes.io/modsecurity-transaction-id: { type: string, invalidThere: default, doc: Id of the WAF transaction., differs: The agent chooses the id. }

  # Removed from ingress-nginx, where they have no effect either
  nginx.ingress.kubernetes.io/secure-backends: { type: text, doc: An annotation of earlier releases., removed: true, unsupported: 'ingress-nginx has removed it; use backend-protocol: HTTPS' }
  nginx.ingress.kubernetes.io/grpc-backend: { type: text, doc: An annotation of earlier releases., removed: true, unsupported: 'ingress-nginx has removed it; use backend-protocol: GRPC' }
  nginx.ingress.kubernetes.io/secure-verify-ca-secret: { type: text, doc: An annotation of earlier releases., removed: true, unsupported: ingress-nginx has removed it; use proxy-ssl-secret and proxy-ssl-verify }
  nginx.ingress.kubernetes.io/session-cookie-hash: { type: text, doc: An annotation of earlier releases., removed: true, unsupported: ingress-nginx has removed it }
  nginx.ingress.kubernetes.io/add-base-url: { type: text, doc: An annotation of earlier releases., removed: true, unsupported: ingress-nginx has removed it }
  nginx.ingress.kubernetes.io/lua-resty-waf: { type: text, doc: An annotation of earlier releases., removed: true, unsupported: ingress-nginx has removed it }
  nginx.ingress.kubernetes.io/enable-influxdb: { type: text, doc: An annotation of earlier releases., removed: true, unsupported: ingress-nginx has removed it }
  nginx.ingress.kubernetes.io/enable-opentracing: { type: text, doc: An annotation of earlier releases., removed: true, unsupported: ingress-nginx has removed it }

validationTests:
  annotations-ingress-nginx-guards:
    description: Source lists and passwords in the annotations of ingress-nginx refuse and admit requests.
    buildsOn: ingress-routes
    settings:
      listeners: { i80: { bind: ':80' } }
      ingress: { listeners: [i80] }
      defaultBackend: ''
    fixtures:
      services:
        - { apiVersion: v1, kind: Service, metadata: { name: web, namespace: shop }, spec: { ports: [{ port: 80 }] } }
      endpointslices:
        - apiVersion: discovery.k8s.io/v1
          kind: EndpointSlice
          metadata: { name: web-1, namespace: shop, labels: { kubernetes.io/service-name: web } }
          addressType: IPv4
          ports: [{ port: 8080 }]
          endpoints: [{ addresses: [10.0.0.1] }]
      annotationSecrets:
        # The password of ann is "open".
        - { apiVersion: v1, kind: Secret, metadata: { name: users, namespace: shop }, data: { auth: YW5uOntTSEF9WDhmamkvL2dES1JxM1lrVVZHU2k2dmRaMWNJPQ== } }
      ingresses:
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: inside.test, http: &web { paths: [{ path: /, pathType: Prefix, backend: &backend { service: { name: web, port: { number: 80 } } } }] } }] },
            metadata: { name: inside, namespace: shop, annotations: { nginx.ingress.kubernetes.io/whitelist-source-range: '127.0.0.0/8' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: outside.test, http: *web }] },
            metadata: { name: outside, namespace: shop, annotations: { nginx.ingress.kubernetes.io/whitelist-source-range: '192.0.2.0/24' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: denied.test, http: *web }] },
            metadata: { name: denied, namespace: shop, annotations: { nginx.ingress.kubernetes.io/denylist-source-range: '127.0.0.0/8' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: password.test, http: *web }] },
            metadata: { name: password, namespace: shop, annotations: { nginx.ingress.kubernetes.io/auth-type: 'basic', nginx.ingress.kubernetes.io/auth-secret: 'users' } } }
    assertions:
      - { type: haproxy_valid }
      - { type: routes, request: { host: inside.test, path: / }, expect: { served: true }, needs: &features { frontend: frontend-routed- } }
      - { type: routes, request: { host: outside.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: denied.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: password.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: password.test, path: /, headers: { authorization: Basic YW5uOm9wZW4= } }, expect: { served: true }, needs: *features }
