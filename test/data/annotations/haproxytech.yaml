# test/annotations/examples.ts describes the fields.
- given: { path-rewrite: '/a/(.*) /\1', set-host: inner.test, request-set-header: 'X-From %[src]', response-set-header: 'X-Price "5$ 10%%"', forwarded-for: disabled }
  model:
    route:
      rewrites: [{ regex: /a/(.*), path: [/, { from: group, index: 1 }] }]
      requestHeaders: [{ name: X-From, value: [{ from: source }] }, { name: Host, value: inner.test }]
      responseHeaders: [{ name: X-Price, value: 5$ 10% }]
    backend: { forwardedFor: false }
- on: service
  given: { route-acl: rand(100) lt 25 }
  model: { rules: { canary: { enabled: true, weight: 25, total: 100 } } }
- given: { request-redirect: 'new.test:81', request-redirect-code: '303', ssl-redirect: 'on', ssl-redirect-code: '301', ssl-redirect-port: '443' }
  model: { route: { redirect: { location: ['http://new.test:81', { from: uri }], status: 303 }, httpsRedirect: { when: always, status: 301, port: 443 } } }
- given: { allow-list: 'patterns/office, 10.0.0.1', deny-list: 10.0.0.2, src-ip-header: X-Client, auth-type: basic-auth, auth-secret: user-keys, auth-realm: Our staff }
  model: { route: { allow: [10.1.0.0/16, 10.2.0.0/16, 10.0.0.1], deny: [10.0.0.2], sourceHeader: X-Client, basicAuth: { realm: Our-staff, users: [{ name: jane }] } } }
- given: { rate-limit-requests: '10', rate-limit-period: 1m, rate-limit-status-code: '429', rate-limit-whitelist: 10.0.0.1 }
  inert: { rate-limit-size: 100k, scale-server-slots: '4', standalone-backend: 'true' }
  model: { route: { limits: { rates: [{ requests: 10, period: 60000, burst: 9 }], status: 429, exempt: [10.0.0.1] } } }
- given: { cors-enable: 'true', cors-allow-origin: '^https://a', cors-allow-methods: GET, cors-allow-headers: X-A, cors-allow-credentials: 'true', cors-max-age: 1m, cors-respond-to-options: 'true' }
  model: { route: { cors: { origins: [], originRegexes: ['^https://a'], methods: [GET], headers: [X-A], credentials: true, maxAgeSeconds: 60, preflight: all } } }
- given: { load-balance: leastconn, cookie-persistence: s, check: 'false', timeout-server: '1500', pod-maxconn: '5', abortonclose: 'true', send-proxy-protocol: proxy }
  model: { route: { timeouts: { server: 1500 } }, backend: { balance: leastconn, cookie: { name: s }, healthCheck: false, maxConnections: 5, abortOnClose: true, proxyProtocol: v1 } }
- on: service
  given: { cookie-persistence-no-dynamic: s, check-http: HEAD /up, check-interval: 5s, timeout-check: 3s, server-proto: h2, server-ssl: 'true' }
  model: { backend: { cookie: { name: s, value: name }, healthCheck: { http: { method: HEAD, uri: /up }, interval: 5000 }, timeouts: { check: 3000 }, protocol: http2, tls: {} } }
- given: { server-ca: shop/pair, server-crt: shop/pair }
  model: { backend: { tls: { ca: <pem>, clientCertificate: { secret: shop/pair } } } }
- given: { ssl-passthrough: 'true' }
  model: { tls: { passthrough: true } }
- given: { backend-config-snippet: http-request set-header X-A 1 }
  model: { backend: { snippet: http-request set-header X-A 1 } }
- given: { request-capture: "hdr(X-A)\nsrc", request-capture-len: '20' }
  model: { route: { capture: { texts: [[{ from: header, name: x-a }], [{ from: source }]], length: 20 } } }
- { given: { check: 'true' }, inert: { ingress.class: haptic }, model: { backend: { healthCheck: {} } } }
