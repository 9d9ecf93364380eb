# The annotations of haproxy-ingress 0.16, each with the annotations of HAPTIC that it means. See docs/concepts/annotations.md.

reservedNames: []

watchedResources:
  # Their labels, for blue-green-balance.
  pods:
    apiVersion: v1
    resources: pods
    ignoreFields: [spec, status, metadata.annotations]

settings:
  annotations:
    assume: haproxy-ingress
    dialects:
      haproxy-ingress:
        # What that controller does to every Ingress.
        implies: { https-hosts: listed, path-type-default: begin }

annotations:
  # Hosts and paths
  haproxy-ingress.github.io/path-type: { type: enum, enum: [begin, exact, prefix, regex], means: {path-type: $(value)}, appliesTo: [ingress, service], doc: 'How ImplementationSpecific paths are matched; begin by default.', differs: 'regex paths are tried before prefixes without an access rule.' }
  haproxy-ingress.github.io/http-header-match: { type: header-map, means: {match-headers: $(value)}, security: true, appliesTo: [ingress, service], doc: The path matches only requests with these headers. }
  haproxy-ingress.github.io/http-header-match-regex: { type: header-map, means: {match-headers-regex: $(value)}, security: true, appliesTo: [ingress, service], doc: The path matches only requests whose headers match these regular expressions. }
  haproxy-ingress.github.io/server-alias: { type: host, means: {aliases: $(value)}, doc: A further name of the host. }
  haproxy-ingress.github.io/server-alias-regex: { type: regex, means: {aliases: ~$(value)}, doc: 'Further names of the host, as a regular expression.' }
  haproxy-ingress.github.io/rewrite-target: { type: path, syntax: haproxy-ingress-rewrite, means: {rewrite-prefix: $(value)}, appliesTo: [ingress, service], doc: Replaces the matched start of the path and keeps the rest. }

  # Redirects
  haproxy-ingress.github.io/app-root: { type: path, syntax: haproxy-format, means: {app-root: $(value)}, doc: '302 from / to this path.' }
  haproxy-ingress.github.io/redirect-to: { type: string, syntax: haproxy-format, means: {redirect: $(value), redirect-except-path: /.well-known/acme-challenge}, appliesTo: [ingress, service], doc: '302 to this URL.', differs: ACME challenges are redirected too unless they have a rule of their own. }
  haproxy-ingress.github.io/redirect-from: { type: host, means: {redirect-from: $(value), redirect-from-code: '302'}, doc: "Redirects that name to the Ingress's host, 302." }
  haproxy-ingress.github.io/redirect-from-regex: { type: regex, means: {redirect-from: ~$(value), redirect-from-code: '302'}, doc: Redirects the names that match to the host of the Ingress. }
  haproxy-ingress.github.io/ssl-redirect: { type: bool, default: true, syntax: haproxy-ingress-ssl-redirect, values: {'false': {https-redirect: never}}, means: {https-redirect: $(value), https-redirect-code: '302', https-redirect-port: request}, appliesTo: [ingress, service], doc: Redirects HTTP to HTTPS when the host has TLS. }
  haproxy-ingress.github.io/ssl-always-add-https: { type: bool, doc: Serves HTTPS with the default certificate also without tls in the Ingress., differs: 'Every host is served over https, also with false.' }
  haproxy-ingress.github.io/ssl-always-follow-redirect: { type: bool, doc: Redirects hosts with ssl-always-add-https to https. }

  # Access
  haproxy-ingress.github.io/allowlist-source-range: { type: cidr-list, means: {allow-list: $(value)}, security: true, aliases: [whitelist-source-range], appliesTo: [ingress, service], doc: '403 for other sources.' }
  haproxy-ingress.github.io/denylist-source-range: { type: cidr-list, means: {deny-list: $(value)}, security: true, appliesTo: [ingress, service], doc: '403 for these sources.' }
  haproxy-ingress.github.io/allowlist-source-header: { type: header-name, means: {source-header: $(value)}, security: true, appliesTo: [ingress, service], doc: The header with the client address., differs: The header counts only in requests from settings.trustedProxies. }
  haproxy-ingress.github.io/auth-secret: { type: secret-ref, means: {auth-secret: $(value), auth-forward: 'true'}, security: true, appliesTo: [ingress, service], doc: Turns password checks on. }
  haproxy-ingress.github.io/auth-type: { type: enum, enum: [basic], appliesTo: [ingress, service], doc: An annotation of earlier releases., unneeded: auth-secret is enough. }
  haproxy-ingress.github.io/auth-realm: { type: string, default: localhost, means: {auth-realm: $(value)}, needs: [auth-secret], appliesTo: [ingress, service], doc: Text of the password prompt. }

  # External authentication
  haproxy-ingress.github.io/auth-url: { type: string, pattern: '\w+://\S+', accepts: 'an http or https URL, or svc://[namespace/]name:port/path', syntax: haproxy-ingress-auth-url, means: {auth-url: $(value), auth-error-status: '403'}, security: true, appliesTo: [ingress, service], doc: Asks this URL before each request. }
  haproxy-ingress.github.io/auth-method: { type: string, means: {auth-method: $(value)}, needs: [auth-url], security: true, appliesTo: [ingress, service], doc: Method of the auth request. }
  haproxy-ingress.github.io/auth-signin: { type: string, syntax: haproxy-format, means: {auth-sign-in: $(value)}, needs: [auth-url], appliesTo: [ingress, service], doc: 'Redirects to this URL with 302 when authentication fails.', differs: Only the common expressions of HAProxy are known. }
  haproxy-ingress.github.io/auth-headers-request: { type: header-name, list: commas, means: {auth-send-headers: $(value)}, needs: [auth-url], security: true, appliesTo: [ingress, service], doc: Client headers that the auth service gets. }
  haproxy-ingress.github.io/auth-headers-succeed: { type: header-name, list: commas, default: '*', means: {auth-copy-headers: $(value)}, needs: [auth-url], security: true, appliesTo: [ingress, service], doc: Headers of the auth answer that the pod gets. }
  haproxy-ingress.github.io/auth-headers-fail: { type: header-name, list: commas, default: '*', means: {auth-refusal-headers: $(value)}, needs: [auth-url], appliesTo: [ingress, service], doc: Headers of a refusing auth answer that reach the client. }
  haproxy-ingress.github.io/auth-external-placement: { type: enum, enum: [backend, frontend], needs: [auth-url], appliesTo: [ingress, service], doc: Sends the auth request before or after the backend's rules., differs: 'The question is always asked after the routing, and only for the paths of this Ingress.' }
  haproxy-ingress.github.io/oauth: { type: enum, enum: [oauth2_proxy, oauth2-proxy], unless: [auth-url], means: {auth-error-status: '403', auth-refusal-headers: '-'}, security: true, appliesTo: [ingress, service], doc: Login by an oauth2-proxy that serves /oauth2 on the same host. }
  haproxy-ingress.github.io/oauth-uri-prefix: { type: path, pattern: '(/[\w.~-]+)+', accepts: a path without a last slash, default: /oauth2, means: {auth-rule: $(value), auth-url: 'http://oauth2-proxy$(value)/auth', auth-sign-in: '$(value)/start?rd=$uri', auth-except-paths: $(value)/}, needs: [oauth], security: true, appliesTo: [ingress, service], doc: The path prefix of the oauth2-proxy. }
  haproxy-ingress.github.io/oauth-headers: { type: string, list: commas, pattern: '[\w-]+(:[\w.-]+)?', accepts: 'Header or Header:source', default: X-Auth-Request-Email, syntax: haproxy-ingress-oauth-headers, means: {auth-rename-headers: $(value)}, needs: [oauth], security: true, appliesTo: [ingress, service], doc: Headers for the pod. }

  # Limits
  haproxy-ingress.github.io/limit-rps: { type: int, min: 0, values: {'0': {}}, means: {rate-limit: $(value)/s}, security: true, appliesTo: [ingress, service], doc: Requests per second and source; 429 beyond. }
  haproxy-ingress.github.io/limit-connections: { type: int, min: 0, values: {'0': {}}, means: {concurrency-limit: $(value)}, security: true, appliesTo: [ingress, service], doc: Requests in progress per source; 429 beyond. }
  haproxy-ingress.github.io/limit-whitelist: { type: cidr-list, means: {limit-exempt: $(value)}, appliesTo: [ingress, service], doc: Sources without limits. }
  haproxy-ingress.github.io/proxy-body-size: { type: string, pattern: 'unlimited|\d+[kKmMgG]?', accepts: 'a number with k, m or g, or "unlimited"', values: {unlimited: {max-body-size: '0'}}, means: {max-body-size: $(value), max-body-declared-only: 'true'}, appliesTo: [ingress, service], doc: '413 for larger bodies.' }

  # CORS
  haproxy-ingress.github.io/cors-enable: { type: bool, values: {'true': {cors-preflight: all, cors-all-headers: 'true'}}, appliesTo: [ingress, service], doc: Adds the CORS headers; every OPTIONS is answered with 204. }
  haproxy-ingress.github.io/cors-allow-origin: { type: text, default: '*', syntax: haproxy-ingress-origins, means: {cors-origins: $(value)}, needs: [cors-enable], appliesTo: [ingress, service], doc: 'Allowed origins, compared exactly.', differs: 'Other origins get no header, instead of the first allowed origin.' }
  haproxy-ingress.github.io/cors-allow-origin-regex: { type: text, list: blanks, accepts: a regular expression, syntax: lines, means: {cors-origin-regexes: $(value)}, needs: [cors-enable], appliesTo: [ingress, service], doc: 'Allowed origins as regexes, unanchored.' }
  haproxy-ingress.github.io/cors-allow-methods: { type: header-name, list: commas, accepts: a method, default: 'GET, PUT, POST, DELETE, PATCH, OPTIONS', means: {cors-methods: $(value)}, needs: [cors-enable], appliesTo: [ingress, service], doc: Access-Control-Allow-Methods. }
  haproxy-ingress.github.io/cors-allow-headers: { type: header-name, list: commas, default: 'DNT, X-CustomHeader, Keep-Alive, User-Agent, X-Requested-With, If-Modified-Since, Cache-Control, Content-Type, Authorization', means: {cors-headers: $(value)}, needs: [cors-enable], appliesTo: [ingress, service], doc: Access-Control-Allow-Headers. }
  haproxy-ingress.github.io/cors-allow-credentials: { type: bool, means: {cors-credentials: $(value)}, needs: [cors-enable], appliesTo: [ingress, service], doc: Access-Control-Allow-Credentials. }
  haproxy-ingress.github.io/cors-expose-headers: { type: header-name, list: commas, means: {cors-expose-headers: $(value)}, needs: [cors-enable], appliesTo: [ingress, service], doc: Access-Control-Expose-Headers. }
  haproxy-ingress.github.io/cors-max-age: { type: int, min: 0, default: 86400, means: {cors-max-age: $(value)}, needs: [cors-enable], appliesTo: [ingress, service], doc: Access-Control-Max-Age. }

  # Headers
  haproxy-ingress.github.io/headers: { type: header-map, syntax: haproxy-headers, means: {request-headers: $(value)}, appliesTo: [ingress, service], doc: Request headers for the pods. }
  haproxy-ingress.github.io/hsts: { type: bool, default: true, syntax: haproxy-ingress-hsts, values: {'false': {hsts: 'off'}}, means: {hsts: $(value)}, appliesTo: [ingress, service], doc: Strict-Transport-Security on HTTPS answers. }
  haproxy-ingress.github.io/hsts-max-age: { type: int, min: 0, default: 15768000, appliesTo: [ingress, service], doc: 'The max-age of Strict-Transport-Security, in seconds.' }
  haproxy-ingress.github.io/hsts-include-subdomains: { type: bool, appliesTo: [ingress, service], doc: Adds includeSubDomains. }
  haproxy-ingress.github.io/hsts-preload: { type: bool, appliesTo: [ingress, service], doc: Adds preload. }

  # Groups of pods
  haproxy-ingress.github.io/blue-green-balance: { type: string, means: {pod-groups: $(value)}, aliases: [blue-green-deploy], appliesTo: [ingress, service], doc: Weights for pods by label. }
  haproxy-ingress.github.io/blue-green-header: { type: string, syntax: before-colon, means: {pod-groups-header: $(value)}, needs: [blue-green-balance], appliesTo: [ingress, service], doc: Header whose value names the group. }
  haproxy-ingress.github.io/blue-green-cookie: { type: string, syntax: before-colon, means: {pod-groups-cookie: $(value)}, needs: [blue-green-balance], appliesTo: [ingress, service], doc: Cookie whose value names the group. }
  haproxy-ingress.github.io/blue-green-mode: { type: enum, enum: [deploy, pod], values: {pod: {pod-groups-per-pod: 'true'}}, appliesTo: [ingress, service], doc: Weights count for the group or for each pod. }

  # Time-outs
  haproxy-ingress.github.io/timeout-connect: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, means: {timeout-connect: $(value)}, appliesTo: [ingress, service], doc: Time to reach a pod. }
  haproxy-ingress.github.io/timeout-queue: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, means: {timeout-queue: $(value)}, appliesTo: [ingress, service], doc: 'Wait for a free slot, then 503.' }
  haproxy-ingress.github.io/timeout-server: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, means: {timeout-server: $(value)}, appliesTo: [ingress, service], doc: Longest silence of the pod. }
  haproxy-ingress.github.io/timeout-server-fin: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, means: {timeout-server-fin: $(value)}, appliesTo: [ingress, service], doc: Longest silence of the pod after the client has closed. }
  haproxy-ingress.github.io/timeout-tunnel: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, means: {timeout-tunnel: $(value)}, appliesTo: [ingress, service], doc: Idle time of websockets. }
  haproxy-ingress.github.io/timeout-http-request: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, appliesTo: [ingress, service], doc: Time for the client to send the headers., unsupported: HAProxy reads the headers before it knows the route; use settings.timeouts.httpRequest }
  haproxy-ingress.github.io/timeout-keep-alive: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, appliesTo: [ingress, service], doc: Idle time between requests., unsupported: HAProxy ignores this time in a backend; use settings.timeouts.httpKeepAlive }

  # Balance and affinity
  haproxy-ingress.github.io/balance-algorithm: { type: string, accepts: 'roundrobin, static-rr, leastconn, first, random, source, uri, url_param NAME or hdr(NAME)', syntax: haproxy-balance, means: {balance: $(value)}, appliesTo: [ingress, service], doc: How pods are chosen. }
  haproxy-ingress.github.io/initial-weight: { type: int, means: {server-weight: $(value)}, appliesTo: [ingress, service], doc: Weight of a new pod. }
  haproxy-ingress.github.io/assign-backend-server-id: { type: bool, appliesTo: [ingress, service], doc: Stable server ids for hashing., unneeded: 'Hashes use the addresses of pods, which are the same for all HAProxy pods.' }
  haproxy-ingress.github.io/affinity: { type: enum, enum: [cookie], appliesTo: [ingress, service], doc: Keeps a client on one pod by a cookie., differs: 'The cookie has other values, so each client gets a new pod once.' }
  haproxy-ingress.github.io/session-cookie-name: { type: cookie-name, default: INGRESSCOOKIE, means: {cookie: $(value)}, needs: [affinity], appliesTo: [ingress, service], doc: Name of the cookie. }
  haproxy-ingress.github.io/session-cookie-strategy: { type: enum, enum: [insert, prefix, rewrite], default: insert, means: {cookie-mode: $(value)}, needs: [affinity], appliesTo: [ingress, service], doc: How the cookie is written. }
  haproxy-ingress.github.io/session-cookie-keywords: { type: string, default: indirect nocache httponly, syntax: haproxy-cookie-keywords, means: {cookie-options: $(value)}, needs: [affinity], appliesTo: [ingress, service], doc: Further options of the cookie line., differs: 'Of attr, only SameSite, Max-Age and Path are known.' }
  haproxy-ingress.github.io/session-cookie-preserve: { type: bool, needs: [affinity], appliesTo: [ingress, service], doc: Keeps a cookie that the pod sets itself. }
  haproxy-ingress.github.io/session-cookie-dynamic: { type: bool, values: {'false': {cookie-value: name}}, needs: [affinity], appliesTo: [ingress, service], doc: "Value is a hash of address, port and cookie-key, not the pod's name." }
  haproxy-ingress.github.io/session-cookie-value-strategy: { type: enum, enum: [server-name, pod-uid], needs: [affinity], appliesTo: [ingress, service], doc: What identifies the pod., differs: The name of the pod identifies it in both cases. }
  haproxy-ingress.github.io/session-cookie-domain: { type: string, means: {cookie-domain: $(value)}, needs: [affinity], appliesTo: [ingress, service], doc: Domain attribute. }
  haproxy-ingress.github.io/session-cookie-shared: { type: bool, means: {cookie-domains-of-rules: $(value)}, needs: [affinity], appliesTo: [ingress, service], doc: One cookie for all hosts of the backend. }
  haproxy-ingress.github.io/session-cookie-same-site: { type: bool, values: {'true': {cookie-same-site: None, cookie-secure: 'true'}}, needs: [affinity], appliesTo: [ingress, service], doc: SameSite=None and Secure. }

  # Connections to the application
  haproxy-ingress.github.io/backend-protocol: { type: enum, enum: [h1, http, h1-ssl, https, h2, grpc, h2-ssl, grpcs, fcgi, fcgi-ssl], values: {h1-ssl: {backend-tls: 'true'}, https: {backend-tls: 'true'}, h2: {backend-protocol: http2}, grpc: {backend-protocol: http2}, h2-ssl: {backend-protocol: http2, backend-tls: 'true'}, grpcs: {backend-protocol: http2, backend-tls: 'true'}, fcgi: {backend-protocol: fastcgi}, fcgi-ssl: {backend-protocol: fastcgi, backend-tls: 'true'}}, appliesTo: [ingress, service], doc: Protocol to the pods. }
  haproxy-ingress.github.io/fcgi-app: { type: string, means: {fastcgi-section: $(value)}, appliesTo: [ingress, service], doc: 'fcgi-app section for backend-protocol fcgi, of those in settings.annotations.fastcgiSections.' }
  haproxy-ingress.github.io/secure-backends: { type: bool, values: {'true': {backend-tls: 'true'}}, security: true, appliesTo: [ingress, service], doc: Old form of backend-protocol h1-ssl. }
  haproxy-ingress.github.io/secure-crt-secret: { type: secret-ref, means: {backend-tls-secret: $(value)}, security: true, appliesTo: [ingress, service], doc: Client certificate for the pods. }
  haproxy-ingress.github.io/secure-verify-ca-secret: { type: secret-ref, means: {backend-tls-ca-secret: $(value)}, security: true, appliesTo: [ingress, service], doc: CA that the pods' certificate must have. }
  haproxy-ingress.github.io/secure-verify-hostname: { type: host, means: {backend-tls-verify-host: $(value)}, security: true, appliesTo: [ingress, service], doc: Name that must be in the certificate. }
  haproxy-ingress.github.io/secure-sni: { type: host, values: {sni: {backend-tls-sni: $host}, host: {backend-tls-sni: $host}}, means: {backend-tls-sni: $(value)}, security: true, appliesTo: [ingress, service], doc: SNI for the pods. }
  haproxy-ingress.github.io/ssl-ciphers-backend: { type: string, means: {backend-tls-ciphers: $(value)}, appliesTo: [ingress, service], doc: Ciphers to the pods. }
  haproxy-ingress.github.io/ssl-cipher-suites-backend: { type: string, means: {backend-tls-cipher-suites: $(value)}, appliesTo: [ingress, service], doc: Ciphers to the pods. }
  haproxy-ingress.github.io/ssl-options-backend: { type: string, syntax: haproxy-server-versions, means: {backend-tls-min-version: $(value)}, security: true, appliesTo: [ingress, service], doc: TLS options to the pods., differs: Only the options for versions have an effect. }
  haproxy-ingress.github.io/proxy-protocol: { type: enum, enum: ['no', v1, v2, v2-ssl, v2-ssl-cn], values: {'no': {}}, means: {proxy-protocol: $(value)}, appliesTo: [ingress, service], doc: PROXY protocol to the pods. }
  haproxy-ingress.github.io/service-upstream: { type: bool, means: {cluster-ip: $(value)}, appliesTo: [ingress, service], doc: Sends to the cluster IP. }
  haproxy-ingress.github.io/maxconn-server: { type: int, values: {'0': {}}, means: {max-connections: $(value)}, appliesTo: [ingress, service], doc: Connections per pod. }
  haproxy-ingress.github.io/maxqueue-server: { type: int, values: {'0': {}}, means: {max-queue: $(value)}, appliesTo: [ingress, service], doc: Waiting requests per pod. }
  haproxy-ingress.github.io/source-address-intf: { type: string, appliesTo: [ingress, service], doc: Source address towards the pods., unsupported: the controller does not know the interfaces of HAProxy pods; use haproxy-haptic.org/source-address }
  haproxy-ingress.github.io/use-resolver: { type: string, appliesTo: [ingress, service], doc: Resolves pods by DNS., differs: The pods come from EndpointSlices. }
  haproxy-ingress.github.io/backend-server-naming: { type: enum, enum: [sequence, ip, pod], appliesTo: [ingress, service], doc: Names of servers in logs and statistics., differs: Servers always have the names of their pods. }
  haproxy-ingress.github.io/backend-server-slots-increment: { type: int, appliesTo: [ingress, service], doc: The number of server slots that are added at once., unneeded: Servers are added without slots. }
  haproxy-ingress.github.io/slots-min-free: { type: int, appliesTo: [ingress, service], doc: Spare slots kept., unneeded: Servers are added without slots. }
  haproxy-ingress.github.io/dynamic-scaling: { type: bool, appliesTo: [ingress, service], doc: Changes pods without a reload., unneeded: Pods always change without a reload. }

  # Health checks
  haproxy-ingress.github.io/backend-check-interval: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, means: {health-check-interval: $(value)}, aliases: [health-check-interval], appliesTo: [ingress, service], doc: Time between health checks. }
  haproxy-ingress.github.io/health-check-uri: { type: path, means: {health-check-path: $(value)}, appliesTo: [ingress, service], doc: HTTP check of this URI. }
  haproxy-ingress.github.io/health-check-addr: { type: string, means: {health-check-address: $(value)}, appliesTo: [ingress, service], doc: Address of the check. }
  haproxy-ingress.github.io/health-check-port: { type: port, means: {health-check-port: $(value)}, appliesTo: [ingress, service], doc: Port of the check. }
  haproxy-ingress.github.io/health-check-rise-count: { type: int, means: {health-check-rise: $(value)}, appliesTo: [ingress, service], doc: Successful checks until a pod is up. }
  haproxy-ingress.github.io/health-check-fall-count: { type: int, means: {health-check-fall: $(value)}, appliesTo: [ingress, service], doc: Failures until a pod is down. }
  haproxy-ingress.github.io/agent-check-port: { type: port, means: {agent-check-port: $(value)}, appliesTo: [ingress, service], doc: Turns agent checks on at this port. }
  haproxy-ingress.github.io/agent-check-addr: { type: string, means: {agent-check-address: $(value)}, needs: [agent-check-port], appliesTo: [ingress, service], doc: Address of the agent. }
  haproxy-ingress.github.io/agent-check-interval: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, means: {agent-check-interval: $(value)}, needs: [agent-check-port], appliesTo: [ingress, service], doc: Time between agent checks. }
  haproxy-ingress.github.io/agent-check-send: { type: string, means: {agent-check-send: $(value)}, needs: [agent-check-port], appliesTo: [ingress, service], doc: Text sent to the agent. }

  # TLS of the hosts
  haproxy-ingress.github.io/ssl-passthrough: { type: bool, means: {ssl-passthrough: $(value)}, security: true, doc: Sends TLS through to the pods by SNI. }
  haproxy-ingress.github.io/ssl-passthrough-http-port: { type: port, means: {ssl-passthrough-http-port: $(value)}, needs: [ssl-passthrough], doc: Port of the pods for plain HTTP of that host. }
  haproxy-ingress.github.io/ssl-ciphers: { type: string, means: {ssl-ciphers: $(value)}, doc: TLS 1.2 ciphers of the host. }
  haproxy-ingress.github.io/ssl-cipher-suites: { type: string, means: {ssl-cipher-suites: $(value)}, doc: TLS 1.3 suites of the host. }
  haproxy-ingress.github.io/ssl-options-host: { type: string, syntax: haproxy-bind-versions, means: {ssl-min-version: $(value)}, security: true, doc: TLS options of the host., differs: Only the options for versions have an effect. }
  haproxy-ingress.github.io/tls-alpn: { type: string, means: {ssl-alpn: $(value)}, doc: Protocols offered for the host. }
  haproxy-ingress.github.io/auth-tls-secret: { type: secret-ref, syntax: client-secret, means: {client-ca-secret: $(value), client-x-ssl-headers: 'true'}, security: true, doc: 'Asks clients for a certificate of this CA (key ca.crt, ca.crl).' }
  haproxy-ingress.github.io/auth-tls-verify-client: { type: enum, enum: ['on', 'off', optional, optional_no_ca], values: {'on': {client-verify: required}, optional: {client-verify: optional}, optional_no_ca: {client-verify: any}}, security: true, doc: Whether a client certificate is required or optional. }
  haproxy-ingress.github.io/auth-tls-strict: { type: bool, doc: Refuses all clients while the CA is missing., differs: 'A missing authority refuses all clients, also with false.' }
  haproxy-ingress.github.io/auth-tls-error-page: { type: string, means: {client-error-page: $(value), client-error-code: '303'}, needs: [auth-tls-secret], doc: 'Redirects clients without a valid certificate to this URL with 303.' }
  haproxy-ingress.github.io/auth-tls-cert-header: { type: bool, means: {client-x-ssl-certificate: $(value)}, needs: [auth-tls-secret], appliesTo: [ingress, service], doc: 'Sends the certificate as X-SSL-Client-Cert, base64 of the DER.' }
  haproxy-ingress.github.io/ssl-fingerprint-lower: { type: bool, means: {client-x-ssl-lower-case: $(value)}, needs: [auth-tls-secret], appliesTo: [ingress, service], doc: Fingerprint header in lower case. }
  haproxy-ingress.github.io/ssl-fingerprint-sha2-bits: { type: int, values: {'0': {}}, means: {client-x-ssl-sha2-bits: $(value)}, needs: [auth-tls-secret], appliesTo: [ingress, service], doc: Adds a SHA-2 fingerprint header. }
  haproxy-ingress.github.io/cert-signer: { type: string, doc: The controller orders the certificate itself., unsupported: HAPTIC orders no certificates; use cert-manager }
  haproxy-ingress.github.io/acme-preferred-chain: { type: string, doc: The preferred certificate chain of the ACME server., unsupported: HAPTIC orders no certificates; use cert-manager }

  # Snippets, TCP and ModSecurity
  haproxy-ingress.github.io/config-backend: { type: text, means: {backend-snippet: $(value)}, security: true, aliases: [config-backend-late], appliesTo: [ingress, service], doc: HAProxy lines at the end of the backend., differs: Needs settings.features.snippets. ACLs and variables of haproxy-ingress do not exist. }
  haproxy-ingress.github.io/config-backend-early: { type: text, means: {backend-snippet: $(value)}, security: true, appliesTo: [ingress, service], doc: Further HAProxy lines for the backend., differs: 'As config-backend, and its lines follow those.' }
  haproxy-ingress.github.io/peers-table: { type: text, appliesTo: [ingress, service], doc: Table shared by the proxies., unsupported: HAProxy pods share no tables }
  haproxy-ingress.github.io/tcp-service-port: { type: port, means: {tcp-port: $(value)}, security: true, doc: Serves the Ingress as TCP on this port., differs: 'Needs settings.annotations.tcpPorts. A port has one Service, and neither reads nor ends TLS.' }
  haproxy-ingress.github.io/tcp-service-proxy-protocol: { type: bool, means: {tcp-accept-proxy: $(value)}, needs: [tcp-service-port], doc: Accepts the PROXY protocol on a TCP port. }
  haproxy-ingress.github.io/tcp-service-log-format: { type: string, needs: [tcp-service-port], doc: The log line of a TCP port., differs: settings.accessLog chooses one format for all ports. }
  haproxy-ingress.github.io/config-tcp-service: { type: text, means: {tcp-snippet: $(value)}, needs: [tcp-service-port], security: true, doc: HAProxy lines for a TCP service., differs: Needs settings.features.snippets. }
  haproxy-ingress.github.io/waf: { type: enum, enum: [modsecurity], security: true, appliesTo: [ingress, service], doc: Sends requests through a firewall., differs: The agent of settings.features.waf inspects with its own rules. Without one the routes answer 503. }
  haproxy-ingress.github.io/waf-mode: { type: enum, enum: [deny, detect], default: deny, means: {waf: $(value)}, needs: [waf], security: true, appliesTo: [ingress, service], doc: Whether the firewall blocks requests or only logs them. }

  # Errors and logs
  haproxy-ingress.github.io/var-namespace: { type: bool, doc: Namespace for log formats., unneeded: The log always has the namespace. }
  haproxy-ingress.github.io/http-response-200: { type: text, appliesTo: [ingress, service], doc: Replaces HAProxy's own 200., unneeded: HAProxy gives no such answer of its own on a route. }
  haproxy-ingress.github.io/http-response-421: { type: text, means: {client-page-421: $(value)}, needs: [auth-tls-secret], doc: The answer to a request on a connection for another host. }
  haproxy-ingress.github.io/http-response-495: { type: text, means: {client-page-495: $(value)}, needs: [auth-tls-secret], doc: The answer to an invalid client certificate. }
  haproxy-ingress.github.io/http-response-496: { type: text, means: {client-page-496: $(value)}, needs: [auth-tls-secret], doc: The answer to a missing client certificate. }
  haproxy-ingress.github.io/http-response-400: { type: text, means: {error-page-400: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 400. }
  haproxy-ingress.github.io/http-response-401: { type: text, means: {error-page-401: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 401. }
  haproxy-ingress.github.io/http-response-403: { type: text, means: {error-page-403: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 403. }
  haproxy-ingress.github.io/http-response-405: { type: text, means: {error-page-405: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 405. }
  haproxy-ingress.github.io/http-response-407: { type: text, means: {error-page-407: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 407. }
  haproxy-ingress.github.io/http-response-408: { type: text, means: {error-page-408: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 408. }
  haproxy-ingress.github.io/http-response-410: { type: text, means: {error-page-410: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 410. }
  haproxy-ingress.github.io/http-response-413: { type: text, means: {error-page-413: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 413. }
  haproxy-ingress.github.io/http-response-425: { type: text, means: {error-page-425: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 425. }
  haproxy-ingress.github.io/http-response-429: { type: text, means: {error-page-429: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 429. }
  haproxy-ingress.github.io/http-response-500: { type: text, means: {error-page-500: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 500. }
  haproxy-ingress.github.io/http-response-501: { type: text, means: {error-page-501: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 501. }
  haproxy-ingress.github.io/http-response-502: { type: text, means: {error-page-502: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 502. }
  haproxy-ingress.github.io/http-response-503: { type: text, means: {error-page-503: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 503. }
  haproxy-ingress.github.io/http-response-504: { type: text, means: {error-page-504: $(value)}, appliesTo: [ingress, service], doc: Replaces HAProxy's own 504. }

validationTests:
  annotations-haproxy-ingress-guards:
    description: Source lists and passwords in the annotations of haproxy-ingress refuse and admit requests.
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
            metadata: { name: inside, namespace: shop, annotations: { haproxy-ingress.github.io/allowlist-source-range: '127.0.0.0/8' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: outside.test, http: *web }] },
            metadata: { name: outside, namespace: shop, annotations: { haproxy-ingress.github.io/allowlist-source-range: '192.0.2.0/24' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: denied.test, http: *web }] },
            metadata: { name: denied, namespace: shop, annotations: { haproxy-ingress.github.io/denylist-source-range: '127.0.0.0/8' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: password.test, http: *web }] },
            metadata: { name: password, namespace: shop, annotations: { haproxy-ingress.github.io/auth-secret: 'users' } } }
    assertions:
      - { type: haproxy_valid }
      - { type: routes, request: { host: inside.test, path: / }, expect: { served: true }, needs: &features { frontend: frontend-routed- } }
      - { type: routes, request: { host: outside.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: denied.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: password.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: password.test, path: /, headers: { authorization: Basic YW5uOm9wZW4= } }, expect: { served: true }, needs: *features }
