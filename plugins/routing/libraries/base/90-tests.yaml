validationTests:
  base-without-routes:
    description: Without routes, the configuration is valid and every request is answered 404.
    settings:
      listeners: { i80: { bind: ':80' } }
      accessLog: false
    assertions:
      - { type: haproxy_valid }
      - { type: contains, target: haproxy.cfg, pattern: '^    bind :80 name i80$' }
      - { type: contains, target: haproxy.cfg, pattern: '^backend _404 from base$' }
      - { type: not_contains, target: haproxy.cfg, pattern: 'log-format' }
      - { type: equals, target: 'map:paths', expected: '' }
      - { type: deterministic }
      - type: routes
        request: { host: nobody.test, path: / }
        expect: { backend: _404, status: 404 }

  base-settings:
    description: The settings for the access log, readiness, metrics, timeouts, limits, error pages, proxies and the default backend take effect.
    settings:
      listeners: { i80: { bind: ':80' } }
      accessLog: true
      readiness: { bind: ':8404' }
      metrics: { bind: ':8405' }
      # HAProxy itself would read 1m30s as one minute.
      timeouts: { client: 7s, server: 1m30s }
      errorPages: { 404: '<p>Not here</p>' }
      trustedProxies: [10.0.0.0/8, 'fd00::/8']
      limits: { body: 1M, headerBytes: 31k, connectionsPerClient: 100 }
      accessLogPercent: 10
      requestIdHeader: X-Request-ID
      topologyHints: true
      defaultBackend: shop/rest:80
    fixtures:
      services:
        - { apiVersion: v1, kind: Service, metadata: { name: rest, namespace: shop }, spec: { ports: [{ port: 80 }] } }
    assertions:
      - { type: haproxy_valid }
      - { type: contains, target: haproxy.cfg, pattern: 'txn\.max_body.* int\(1048576\)$' }
      - { type: contains, target: haproxy.cfg, pattern: '^backend shop_rest_80 ' }
      - { type: contains, target: haproxy.cfg, pattern: 'log-format .*map_beg\(maps/ids\.map,-\)' }
      - { type: contains, target: haproxy.cfg, pattern: '^    bind :8404$' }
      - { type: contains, target: haproxy.cfg, pattern: '^    timeout client 7s$' }
      - { type: contains, target: haproxy.cfg, pattern: '^    timeout server 90000ms$', needs: { defaults: haproxyTime }, description: HAProxy gets durations such as 1m30s in its own notation. }
      - { type: contains, target: haproxy.cfg, pattern: '^    acl trusted-proxy src .*fd00::/8$', needs: { frontend: client-address }, description: settings.trustedProxies takes effect. }
      - { type: contains, target: haproxy.cfg, pattern: '^    http-request return status 404 content-type text/html ', needs: { builtin-backends: own-answer }, description: Requests without a route get the error page. }
      - { type: contains, target: 'map:error-pages', pattern: '^404 PHA\+Tm90IGhlcmU8L3A\+$', needs: { frontend: error-page }, description: settings.errorPages takes effect. }
      - type: routes
        description: settings.limits.body takes effect.
        needs: { frontend: frontend-before-, backends: profile-, builtin-backends: profile- }
        request: { host: nobody.test, path: /, method: POST, headers: { content-length: '1048577' } }
        expect: { status: 413 }
      - type: routes
        request: { path: /, bind: ':8404' }
        expect: { status: 200 }
      - type: routes
        description: settings.metrics takes effect.
        needs: { frontend: settings.metrics }
        request: { path: /metrics, bind: ':8405' }
        expect: { status: 200 }
