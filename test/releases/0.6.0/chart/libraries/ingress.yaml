# Ingress (networking.k8s.io/v1). The plugin "ingress" translates the objects into routes.

reservedNames: [ingresses, ingressclasses, ingress-routes, ingress-mistakes]

watchedResources:
  ingresses:
    apiVersion: networking.k8s.io/v1
    resources: ingresses
    # The status does not affect the routes.
    ignoreFields: [status]
    admission: true
  ingressclasses:
    apiVersion: networking.k8s.io/v1
    resources: ingressclasses

settings:
  listeners:
    i80: { bind: ':80' }
  ingress:
    # Listeners that serve Ingresses.
    listeners: [i80]

validationTests:
  _global:
    fixtures:
      ingressclasses:
        - apiVersion: networking.k8s.io/v1
          kind: IngressClass
          metadata: { name: haptic }
          spec: { controller: haproxy-haptic.org/ingress-controller }

  ingress-routes:
    description: Hosts, paths and endpoints of an Ingress become map entries and a backend.
    settings: { listeners: { i80: { bind: ':80' } }, ingress: { listeners: [i80] }, annotations: { useDefaults: false }, defaultBackend: '' }
    fixtures:
      ingresses:
        - apiVersion: networking.k8s.io/v1
          kind: Ingress
          metadata: { name: app, namespace: shop }
          spec:
            ingressClassName: haptic
            rules:
              - host: shop.test
                http:
                  paths:
                    - { path: /cart, pathType: Prefix, backend: { service: { name: web, port: { name: http } } } }
                    - { path: /up, pathType: Exact, backend: { service: { name: web, port: { number: 80 } } } }
              - host: '*.shop.test'
                http:
                  paths:
                    - { path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }
      services:
        - apiVersion: v1
          kind: Service
          metadata: { name: web, namespace: shop }
          spec: { ports: [{ name: http, port: 80 }] }
      endpointslices:
        - apiVersion: discovery.k8s.io/v1
          kind: EndpointSlice
          metadata: { name: web-1, namespace: shop, labels: { kubernetes.io/service-name: web } }
          addressType: IPv4
          ports: [{ name: http, port: 8080 }]
          endpoints:
            - { addresses: [10.0.0.1], targetRef: { kind: Pod, name: web-a } }
            - { addresses: [10.0.0.2], conditions: { ready: false }, targetRef: { kind: Pod, name: web-b } }
    assertions:
      - { type: haproxy_valid }
      - { type: contains, target: 'map:hosts', pattern: '^i80/shop\.test -\|i80/shop\.test$' }
      - { type: contains, target: 'map:hosts', pattern: '^i80/~\.shop\.test -\|i80/~\.shop\.test$' }
      - { type: contains, target: 'map:paths', pattern: '^i80/shop\.test/cart/ shop_web_80$' }
      - { type: contains, target: 'map:paths', pattern: '^i80/shop\.test/up/\? shop_web_80$' }
      - { type: contains, target: haproxy.cfg, pattern: '^    server web-a 10\.0\.0\.1:8080 ' }
      - { type: match_count, target: haproxy.cfg, pattern: '^    server ', expected: 1 }
      - { type: not_contains, target: events, pattern: '^(Ingress|Service) shop/' }
      - { type: deterministic }
      - type: routes
        description: A prefix matches whole segments.
        request: { host: shop.test, path: '/cart/1?x=y' }
        expect: { backend: shop_web_80, status: 200 }
      - type: routes
        request: { host: shop.test, path: /cartoon }
        expect: { backend: _404, status: 404 }
      - type: routes
        description: Neither the case of the host nor a port in it matters.
        request: { host: 'SHOP.test:80', path: /up }
        expect: { backend: shop_web_80 }
      - type: routes
        request: { host: shop.test, path: /up/ }
        expect: { backend: _404 }
      - type: routes
        description: A wildcard is one label.
        request: { host: a.shop.test, path: /any }
        expect: { backend: shop_web_80 }
      - type: routes
        request: { host: a.b.shop.test, path: /any }
        expect: { backend: _404 }
      - type: routes
        description: Dot segments are resolved before the decision.
        request: { host: shop.test, path: /x/../cart/%2e/ }
        expect: { backend: shop_web_80 }

  ingress-mistakes:
    description: An invalid rule has a warning and does not affect other rules.
    settings: { listeners: { i80: { bind: ':80' } }, ingress: { listeners: [i80] }, annotations: { useDefaults: false } }
    fixtures:
      ingresses:
        - apiVersion: networking.k8s.io/v1
          kind: Ingress
          metadata: { name: old, namespace: shop, creationTimestamp: '2030-01-01T00:00:00Z' }
          spec:
            ingressClassName: haptic
            rules:
              - host: shop.test
                http:
                  paths:
                    - { path: /, pathType: Prefix, backend: { service: { name: gone, port: { number: 80 } } } }
              - host: 'bad host'
                http:
                  paths:
                    - { path: /, pathType: Prefix, backend: { service: { name: gone, port: { number: 80 } } } }
        - apiVersion: networking.k8s.io/v1
          kind: Ingress
          metadata: { name: young, namespace: shop, creationTimestamp: '2030-01-02T00:00:00Z' }
          spec:
            ingressClassName: haptic
            rules:
              - host: shop.test
                http:
                  paths:
                    - { path: /, pathType: Prefix, backend: { service: { name: gone, port: { number: 80 } } } }
    assertions:
      - { type: haproxy_valid }
      - { type: contains, target: 'map:paths', pattern: '^i80/shop\.test/ _503$' }
      - { type: contains, target: events, pattern: '^Ingress shop/old ServiceMissing: ' }
      - { type: contains, target: events, pattern: '^Ingress shop/old RouteInvalid: .*no DNS name$' }
      - { type: contains, target: events, pattern: '^Ingress shop/young RouteShadowed: .*Ingress shop/old rule 0' }
      - { type: contains, target: events, pattern: '^Ingress shop/old RouteContested: .*Ingress shop/young$' }
      - type: routes
        description: A rule without a Service answers 503 and does not fall to other rules.
        request: { host: shop.test, path: / }
        expect: { backend: _503, status: 503 }
