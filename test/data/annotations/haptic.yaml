# Annotations that no example of another controller is translated to. test/annotations/examples.ts describes the fields.
- given: { request-headers-add: 'X-A: $cookie_a $$', response-headers-add: 'X-B: b', response-headers-remove: Server }
  model:
    route:
      requestHeaders: [{ kind: add, name: X-A, value: [{ from: cookie, name: a }, ' ', $] }]
      responseHeaders: [{ kind: add, name: X-B, value: b }, { kind: remove, name: Server }]
- given: { mirror: 'http://app.shop.svc/copy', mirror-percent: '10', timeout-request: 1m30s }
  model: { route: { mirrors: [{ share: 0.1 }], timeouts: { request: 90000 } } }
- given: { error-service: app, error-service-own-only: 'true' }
  model: { route: { errorService: { ownOnly: true } } }
- given: { source-address: 127.0.0.1, compress: 'text/html, application/json', health-check-path: /up, health-check-host: up.test }
  model: { backend: { sourceAddress: 127.0.0.1, compress: [text/html, application/json], healthCheck: { http: { uri: /up, host: up.test } } } }
- given: { ambiguous-paths: allow }
  model: { route: { ambiguousPaths: allow } }
