# test/annotations/examples.ts describes the fields.
- given: { path-type: regex, rewrite-target: '/x/\1', http-header-match: 'X-A: 1', http-header-match-regex: 'X-B: ^b', server-alias: b.test, server-alias-regex: ^c }
  model:
    rules:
      pathType: regex
      rewrite: [/x/, { from: group, index: 1 }]
      conditions: [{ name: X-A, match: exact, value: '1' }, { name: X-B, match: regex }]
      aliases: [b.test, ~^c]
- given: { rewrite-target: /x, app-root: /web, redirect-from: old.test, redirect-from-regex: ^older, ssl-redirect: 'false' }
  model:
    route: { rewrites: [{ kind: prefix, path: /x }], appRoot: /web, httpsRedirect: { when: never } }
    rules: { redirectFrom: { hosts: [old.test, ~^older], code: 302 } }
- given: { redirect-to: 'https://new.test/$a', ssl-always-add-https: 'true', hsts: 'false' }
  model: { route: { redirect: { location: 'https://new.test/$a', status: 302 }, httpsRedirect: { when: always }, hsts: '' } }
- given: { ssl-always-follow-redirect: 'false', hsts-max-age: '5', hsts-include-subdomains: 'true', hsts-preload: 'true' }
  inert: { ssl-always-add-https: 'true' }
  model: { route: { httpsRedirect: { when: certificate }, hsts: max-age=5; includeSubDomains; preload } }
- given: { allowlist-source-range: '10.0.0.0/8,!10.1.0.0/16', denylist-source-range: 10.0.0.1, allowlist-source-header: X-Client, auth-secret: users, auth-realm: Staff }
  inert: { auth-type: basic }
  model: { route: { allow: [10.0.0.0/8, '!10.1.0.0/16'], deny: [10.0.0.1], sourceHeader: X-Client, basicAuth: { realm: Staff, users: [{ name: jane }, { name: bob, hash: '{PLAIN}a:b' }] } } }
- given: { auth-url: 'svc://app:80/check', auth-method: '*', auth-signin: '/in?rd=%[path]', auth-headers-request: Cookie, auth-headers-succeed: X-*, auth-headers-fail: '-' }
  inert: { auth-external-placement: frontend }
  model: { route: { externalAuth: { to: { url: 'http://app.shop.svc:80/check' }, method: '*', signIn: ['/in?rd=', { from: path }], sendHeaders: [Cookie], copyHeaders: [X-*], refusalHeaders: [] } } }
- given: { oauth: oauth2_proxy, oauth-uri-prefix: /app, oauth-headers: 'X-Mail:auth_response_email' }
  model: { rules: { authRule: /app }, route: { externalAuth: { exceptPaths: [/app/], renameHeaders: [{ from: X-Auth-Request-Email, to: X-Mail }] } } }
- given: { limit-rps: '3', limit-connections: '4', limit-whitelist: 10.0.0.1, proxy-body-size: 1k, headers: 'X-To: %[service].%[namespace]' }
  model: { route: { limits: { rates: [{ requests: 3, period: 1000, burst: 2 }], concurrent: 4, exempt: [10.0.0.1] }, maxBody: { bytes: 1024 }, requestHeaders: [{ name: X-To, value: app.shop }] } }
- given: { cors-enable: 'true', cors-allow-origin: 'https://a.test', cors-allow-origin-regex: ^a ^b, cors-allow-methods: GET, cors-allow-headers: X-A, cors-allow-credentials: 'true', cors-expose-headers: X-B, cors-max-age: '5' }
  model: { route: { cors: { origins: ['https://a.test'], originRegexes: [^a, ^b], methods: [GET], headers: [X-A], credentials: true, expose: [X-B], maxAgeSeconds: 5 } } }
- given: { blue-green-balance: 'v=blue=1,v=green=3', blue-green-header: 'X-V:v', blue-green-cookie: 'side:v', blue-green-mode: pod }
  model: { rules: { podGroups: { groups: [{ label: v, value: blue, weight: 1 }, { label: v, value: green, weight: 3 }], header: X-V, cookie: side, perPod: true } } }
- given: { timeout-connect: 1s, timeout-queue: '2000', timeout-server: 3s, timeout-server-fin: 4s, timeout-tunnel: 1m }
  model: { route: { timeouts: { server: 3000, tunnel: 60000 } }, backend: { timeouts: { connect: 1000, queue: 2000, serverFin: 4000 } } }
- given: { balance-algorithm: url_param id, initial-weight: '100', proxy-protocol: v2, service-upstream: 'true', maxconn-server: '5', maxqueue-server: '6' }
  inert: { assign-backend-server-id: 'true', use-resolver: dns, backend-server-naming: pod, backend-server-slots-increment: '4', slots-min-free: '4', dynamic-scaling: 'true', var-namespace: 'true', http-response-200: ok }
  model: { backend: { balance: { hash: [{ from: parameter, name: id }] }, weight: 100, proxyProtocol: v2, clusterIp: true, maxConnections: 5, maxQueue: 6 } }
- given: { affinity: cookie, session-cookie-name: s, session-cookie-keywords: indirect maxidle 30m maxlife 3600, session-cookie-preserve: 'true', session-cookie-dynamic: 'false', session-cookie-domain: a.test, session-cookie-same-site: 'true' }
  inert: { session-cookie-value-strategy: pod-uid }
  model: { backend: { cookie: { name: s, options: [indirect, preserve], httpOnly: false, maxIdle: 1800000, maxLife: 3600000, value: name, domains: [a.test], sameSite: None, secure: true } } }
- given: { affinity: cookie, session-cookie-strategy: prefix, session-cookie-shared: 'true', backend-protocol: grpc }
  model: { backend: { cookie: { mode: prefix, options: [] }, protocol: http2 }, rules: { cookie: { domainsOfRules: true } } }
- given: { secure-backends: 'true', secure-crt-secret: pair, secure-verify-ca-secret: pair, secure-verify-hostname: pod.test, secure-sni: host, ssl-ciphers-backend: HIGH, ssl-cipher-suites-backend: TLS_AES_128_GCM_SHA256, ssl-options-backend: no-sslv3 no-tlsv10 no-tlsv11 }
  model: { backend: { tls: { ca: <pem>, clientCertificate: { secret: shop/pair }, verifyHost: pod.test, sni: { from: host }, ciphers: HIGH, cipherSuites: TLS_AES_128_GCM_SHA256, minVersion: TLSv1.2 } } }
- given: { backend-check-interval: 5s, health-check-uri: /up, health-check-addr: 127.0.0.1, health-check-port: '81', health-check-rise-count: '4', health-check-fall-count: '5' }
  model: { backend: { healthCheck: { interval: 5000, http: { uri: /up }, address: 127.0.0.1, port: 81, rise: 4, fall: 5 } } }
- given: { agent-check-port: '82', agent-check-addr: 127.0.0.1, agent-check-interval: 5s, agent-check-send: hello }
  model: { backend: { agentCheck: { port: 82, address: 127.0.0.1, interval: 5000, send: hello } } }
- given: { ssl-passthrough: 'true', ssl-passthrough-http-port: '80' }
  model: { rules: { plainPort: 80 }, tls: { passthrough: true } }
- given: { ssl-ciphers: HIGH, ssl-cipher-suites: TLS_AES_128_GCM_SHA256, ssl-options-host: force-tlsv12, tls-alpn: http/1.1 }
  model: { tls: { ciphers: HIGH, cipherSuites: TLS_AES_128_GCM_SHA256, minVersion: TLSv1.2, maxVersion: TLSv1.2, alpn: http/1.1 } }
- given: { auth-tls-secret: pair, auth-tls-verify-client: optional, auth-tls-error-page: 'https://help.test/', auth-tls-cert-header: 'true', ssl-fingerprint-lower: 'true', ssl-fingerprint-sha2-bits: '256' }
  inert: { auth-tls-strict: 'false' }
  model: { tls: { clientCertificates: { ca: <pem>, verify: optional, errorPage: 'https://help.test/', errorStatus: 303, xSslHeaders: { certificate: true, lowerCase: true, sha2Bits: 256 } } } }
- given: { config-backend: http-request set-header X-A 1, config-backend-early: http-request set-header X-B 2 }
  model: { backend: { snippet: "http-request set-header X-A 1\nhttp-request set-header X-B 2" } }
- given: { http-response-503: "302 Found\nLocation: /sorry\n\nSorry" }
  model: { route: { errorPages: { 503: { status: 302, headers: [{ name: Location, value: /sorry }], body: Sorry } } } }
- { given: { http-response-400: Sorry }, model: { route: { errorPages: { 400: { body: Sorry } } } } }
- { given: { http-response-401: Sorry }, model: { route: { errorPages: { 401: { body: Sorry } } } } }
- { given: { http-response-403: Sorry }, model: { route: { errorPages: { 403: { body: Sorry } } } } }
- { given: { http-response-405: Sorry }, model: { route: { errorPages: { 405: { body: Sorry } } } } }
- { given: { http-response-407: Sorry }, model: { route: { errorPages: { 407: { body: Sorry } } } } }
- { given: { http-response-408: Sorry }, model: { route: { errorPages: { 408: { body: Sorry } } } } }
- { given: { http-response-410: Sorry }, model: { route: { errorPages: { 410: { body: Sorry } } } } }
- { given: { http-response-413: Sorry }, model: { route: { errorPages: { 413: { body: Sorry } } } } }
- { given: { http-response-425: Sorry }, model: { route: { errorPages: { 425: { body: Sorry } } } } }
- { given: { http-response-429: Sorry }, model: { route: { errorPages: { 429: { body: Sorry } } } } }
- { given: { http-response-500: Sorry }, model: { route: { errorPages: { 500: { body: Sorry } } } } }
- { given: { http-response-501: Sorry }, model: { route: { errorPages: { 501: { body: Sorry } } } } }
- { given: { http-response-502: Sorry }, model: { route: { errorPages: { 502: { body: Sorry } } } } }
- { given: { http-response-504: Sorry }, model: { route: { errorPages: { 504: { body: Sorry } } } } }
- given: { waf: modsecurity, waf-mode: detect }
  model: { route: { waf: detect } }
- given: { tcp-service-port: '5432', tcp-service-proxy-protocol: 'true', config-tcp-service: maxconn 9 }
  inert: { tcp-service-log-format: '%ci' }
  model: { backend: { tcp: { port: 5432, acceptsProxy: true, snippet: maxconn 9 } } }
- { given: { fcgi-app: php }, model: { backend: { fastcgiSection: php } } }
- given: { auth-tls-secret: pair, http-response-421: Elsewhere, http-response-495: Invalid, http-response-496: Missing }
  model: { tls: { clientCertificates: { pages: { 421: { body: Elsewhere }, 495: { body: Invalid }, 496: { body: Missing } } } } }
