# The annotations of HAProxy Technologies' controller 3.2, each with the annotations of HAPTIC that it means. See docs/concepts/annotations.md.

reservedNames: []

watchedResources:
  # For settings.annotations.patternFiles.
  annotationConfigMaps:
    apiVersion: v1
    resources: configmaps
    onlyNamed: true
    ignoreFields: [binaryData]

settings:
  annotations:
    assume: haproxytech
    dialects:
      haproxytech:
        # What that controller does to every Ingress.
        implies: { https-redirect: certificate, https-hosts: all, path-type-default: trimmed-string-prefix }

annotations:
  # Routing and redirects
  haproxy.org/ingress.class: { type: string, doc: 'Chooses the controller, if the Ingress names no class otherwise.', differs: 'With a class that HAPTIC does not serve, the default class decides.' }
  haproxy.org/path-rewrite: { type: string, list: lines, pattern: '\S+( +\S+)?', accepts: 'a path, or a regular expression and a path', syntax: haproxytech-rewrites, means: {rewrite-regex: $(value)}, doc: Replaces the path. }
  haproxy.org/route-acl: { type: string, syntax: haproxytech-route-acl, means: {match-headers-regex: $(value)}, security: true, appliesTo: [service], doc: The Service gets the requests that match this ACL., differs: 'Only one test of rand(), hdr() or cook() is known.' }
  haproxy.org/request-redirect: { type: string, pattern: '(https?://)?[\w.-]+(:\d+)?', accepts: 'a host, with or without scheme and port', syntax: haproxytech-redirect, means: {redirect: $(value)$request_uri}, doc: Redirects to that host with the same path. }
  haproxy.org/request-redirect-code: { type: enum, enum: ['301', '302', '303', '307', '308'], means: {redirect-code: $(value)}, needs: [request-redirect], doc: The status of request-redirect. }
  haproxy.org/ssl-redirect: { type: switch, values: {'true': {https-redirect: always}, 'false': {https-redirect: never}}, doc: 'Redirects to https. Without it, the hosts of an Ingress with spec.tls are redirected.' }
  haproxy.org/ssl-redirect-code: { type: enum, enum: ['301', '302', '303', '307', '308'], default: '302', means: {https-redirect-code: $(value)}, doc: The status of the redirect to https. }
  haproxy.org/ssl-redirect-port: { type: port, default: 8443, means: {https-redirect-port: $(value)}, doc: The port in the redirect to https. }

  # Access and limits
  haproxy.org/allow-list: { type: string, list: commas, accepts: 'an address, a network or patterns/NAME', syntax: haproxytech-networks, means: {allow-list: $(value)}, security: true, aliases: [whitelist], doc: '403 for other sources.', differs: An invalid entry closes the routes. patterns/NAME needs settings.annotations.patternFiles. }
  haproxy.org/deny-list: { type: string, list: commas, accepts: 'an address, a network or patterns/NAME', syntax: haproxytech-networks, means: {deny-list: $(value)}, security: true, aliases: [blacklist], doc: '403 for these sources.', differs: An invalid entry closes the routes. patterns/NAME needs settings.annotations.patternFiles. }
  haproxy.org/src-ip-header: { type: header-name, means: {source-header: $(value)}, security: true, doc: The header with the client address., differs: The header counts only in requests from settings.trustedProxies. }
  haproxy.org/auth-type: { type: enum, enum: [basic-auth], means: {auth-secret-format: keys, auth-forward: 'true'}, security: true, doc: Turns password checks on. }
  haproxy.org/auth-secret: { type: secret-ref, required: true, means: {auth-secret: $(value)}, needs: [auth-type], security: true, doc: 'Each key of the Secret is a user, and its value the hash.' }
  haproxy.org/auth-realm: { type: string, default: Protected-Content, syntax: haproxytech-realm, means: {auth-realm: $(value)}, needs: [auth-type], doc: Text of the password prompt. }
  haproxy.org/rate-limit-requests: { type: int, min: 1, syntax: haproxytech-rate, means: {rate-limit: $(value)}, security: true, doc: Requests per period and source., differs: 'Each Ingress has its own counters, and refused requests do not count.' }
  haproxy.org/rate-limit-period: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, security: true, doc: Window of the limit. }
  haproxy.org/rate-limit-status-code: { type: int, min: 200, max: 599, default: 403, means: {limit-status: $(value)}, needs: [rate-limit-requests], doc: Status beyond the limit. }
  haproxy.org/rate-limit-whitelist: { type: string, list: commas, accepts: 'an address, a network or patterns/NAME', syntax: haproxytech-networks, means: {limit-exempt: $(value)}, needs: [rate-limit-requests], doc: Sources without limits. }
  haproxy.org/rate-limit-size: { type: size, doc: Entries of the counter table., unneeded: All limits share one table. }

  # CORS and headers
  haproxy.org/cors-enable: { type: switch, values: {'true': {cors-all-headers: 'true'}}, doc: Adds the CORS headers to answers of requests with an Origin. }
  haproxy.org/cors-allow-origin: { type: text, accepts: '* or a regular expression', default: '*', values: {'*': {cors-origins: '*'}}, means: {cors-origins: '-', cors-origin-regexes: $(value)}, needs: [cors-enable], doc: Allowed origins. }
  haproxy.org/cors-allow-methods: { type: header-name, list: commas, accepts: a method or *, default: '*', syntax: upper-case, means: {cors-methods: $(value)}, needs: [cors-enable], doc: Access-Control-Allow-Methods. }
  haproxy.org/cors-allow-headers: { type: header-name, list: commas, default: '*', means: {cors-headers: $(value)}, needs: [cors-enable], doc: Access-Control-Allow-Headers. }
  haproxy.org/cors-allow-credentials: { type: bool, means: {cors-credentials: $(value)}, needs: [cors-enable], doc: Access-Control-Allow-Credentials. }
  haproxy.org/cors-max-age: { type: string, accepts: a duration, default: 5s, syntax: haproxy-time-in-seconds, means: {cors-max-age: $(value)}, needs: [cors-enable], doc: Access-Control-Max-Age. }
  haproxy.org/cors-respond-to-options: { type: bool, default: false, values: {'true': {cors-preflight: all}, 'false': {cors-preflight: none}}, needs: [cors-enable], doc: Answers OPTIONS itself with 204. }
  haproxy.org/request-set-header: { type: header-map, accepts: '"Name value"', syntax: haproxy-headers, means: {request-headers: $(value)}, doc: Sets request headers. }
  haproxy.org/response-set-header: { type: header-map, accepts: '"Name value"', syntax: haproxy-headers, means: {response-headers: $(value)}, doc: Sets response headers. }
  haproxy.org/set-host: { type: string, syntax: haproxy-format, means: {upstream-host: $(value)}, doc: Host header to the pods. }
  haproxy.org/forwarded-for: { type: switch, means: {forwarded-for: $(value)}, appliesTo: [ingress, service], doc: Adds X-Forwarded-For., differs: A client's own header stays only if settings.trustedProxies has its address. }
  haproxy.org/request-capture: { type: string, list: lines, accepts: an expression such as hdr(NAME), syntax: haproxy-samples, means: {log-capture: $(value)}, doc: More fields in the log., differs: 'Only the JSON log has them, and only the common expressions are known.' }
  haproxy.org/request-capture-len: { type: int, means: {log-capture-length: $(value)}, needs: [request-capture], doc: The length of captured fields. }

  # Backends
  haproxy.org/load-balance: { type: string, accepts: 'roundrobin, static-rr, leastconn, first, random, source, uri, url_param NAME or hdr(NAME)', syntax: haproxy-balance, means: {balance: $(value)}, appliesTo: [ingress, service], doc: How pods are chosen. }
  haproxy.org/cookie-persistence: { type: cookie-name, means: {cookie: $(value), cookie-http-only: 'false', cookie-secure: 'false'}, appliesTo: [ingress, service], doc: Affinity cookie with hashed values., differs: 'The cookie has other values, so each client gets a new pod once.' }
  haproxy.org/cookie-persistence-no-dynamic: { type: cookie-name, unless: [cookie-persistence], means: {cookie: $(value), cookie-value: name, cookie-http-only: 'false', cookie-secure: 'false'}, appliesTo: [ingress, service], doc: Affinity cookie with server names., differs: 'The cookie has other values, so each client gets a new pod once.' }
  haproxy.org/check: { type: switch, means: {health-check: $(value)}, appliesTo: [ingress, service], doc: TCP health checks. }
  haproxy.org/check-http: { type: string, accepts: 'a path, or a method and a path', syntax: haproxytech-check, means: {health-check-path: $(value)}, appliesTo: [ingress, service], doc: HTTP health check. }
  haproxy.org/check-interval: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, means: {health-check-interval: $(value)}, appliesTo: [ingress, service], doc: Time between checks. }
  haproxy.org/timeout-check: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, means: {timeout-check: $(value)}, appliesTo: [ingress, service], doc: Time limit for the answer to a health check. }
  haproxy.org/timeout-server: { type: string, accepts: a duration or milliseconds, syntax: haproxy-time, means: {timeout-server: $(value)}, appliesTo: [ingress, service], doc: Longest silence of the pod. }
  haproxy.org/pod-maxconn: { type: int, values: {'0': {}}, means: {max-connections: $(value)}, appliesTo: [ingress, service], doc: 'Connections per pod, divided by the number of proxies.', differs: Each HAProxy pod may open this many; the number is not divided. }
  haproxy.org/abortonclose: { type: switch, means: {abort-on-close: $(value)}, appliesTo: [ingress, service], doc: Drops queued requests of clients that have gone. }
  haproxy.org/send-proxy-protocol: { type: enum, enum: [proxy, proxy-v1, proxy-v2, proxy-v2-ssl, proxy-v2-ssl-cn], values: {proxy: {proxy-protocol: v1}, proxy-v1: {proxy-protocol: v1}, proxy-v2: {proxy-protocol: v2}, proxy-v2-ssl: {proxy-protocol: v2-ssl}, proxy-v2-ssl-cn: {proxy-protocol: v2-ssl-cn}}, appliesTo: [ingress, service], doc: PROXY protocol to the pods. }
  haproxy.org/server-proto: { type: enum, enum: [h1, h2], values: {h1: {backend-protocol: http1}, h2: {backend-protocol: http2}}, appliesTo: [ingress, service], doc: The protocol to the pods. }
  haproxy.org/server-ssl: { type: switch, values: {'true': {backend-tls: 'true'}}, security: true, appliesTo: [ingress, service], doc: 'TLS to the pods, without verification of their certificates.' }
  haproxy.org/server-ca: { type: secret-ref, means: {backend-tls-ca-secret: $(value), backend-tls: 'true'}, security: true, appliesTo: [ingress, service], doc: CA that the pods' certificate must have. }
  haproxy.org/server-crt: { type: secret-ref, means: {backend-tls-secret: $(value), backend-tls: 'true'}, security: true, appliesTo: [ingress, service], doc: Client certificate for the pods. }
  haproxy.org/ssl-passthrough: { type: switch, means: {ssl-passthrough: $(value)}, security: true, appliesTo: [ingress, service], doc: Sends TLS through to the pods by SNI. }
  haproxy.org/backend-config-snippet: { type: text, means: {backend-snippet: $(value)}, security: true, appliesTo: [ingress, service], doc: Lines in the backend., differs: 'Needs settings.features.snippets, and holds only for the routes of this object.' }
  haproxy.org/scale-server-slots: { type: int, aliases: [servers-increment, server-slots], appliesTo: [ingress, service], doc: Prepared server slots., unneeded: Servers are added without slots. }
  haproxy.org/standalone-backend: { type: switch, appliesTo: [ingress, service], doc: A backend for this Ingress alone., unneeded: Routes with different settings always have different backends. }

validationTests:
  annotations-haproxytech-guards:
    description: Source lists and passwords in the annotations of haproxytech refuse and admit requests.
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
        - { apiVersion: v1, kind: Secret, metadata: { name: users, namespace: shop }, data: { ann: e1NIQX1YOGZqaS8vZ0RLUnEzWWtVVkdTaTZ2ZFoxY0k9 } }
      ingresses:
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: inside.test, http: &web { paths: [{ path: /, pathType: Prefix, backend: &backend { service: { name: web, port: { number: 80 } } } }] } }] },
            metadata: { name: inside, namespace: shop, annotations: { haproxy.org/allow-list: '127.0.0.0/8' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: outside.test, http: *web }] },
            metadata: { name: outside, namespace: shop, annotations: { haproxy.org/allow-list: '192.0.2.0/24' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: denied.test, http: *web }] },
            metadata: { name: denied, namespace: shop, annotations: { haproxy.org/deny-list: '127.0.0.0/8' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: password.test, http: *web }] },
            metadata: { name: password, namespace: shop, annotations: { haproxy.org/auth-type: 'basic-auth', haproxy.org/auth-secret: 'users' } } }
    assertions:
      - { type: haproxy_valid }
      - { type: routes, request: { host: inside.test, path: / }, expect: { served: true }, needs: &features { frontend: frontend-routed- } }
      - { type: routes, request: { host: outside.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: denied.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: password.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: password.test, path: /, headers: { authorization: Basic YW5uOm9wZW4= } }, expect: { served: true }, needs: *features }
