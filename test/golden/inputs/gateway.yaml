apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: main, namespace: shop }
spec:
  gatewayClassName: haptic
  listeners: [{ name: web, port: 8000, protocol: HTTP }, { name: database, port: 5432, protocol: TCP }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: shop, namespace: shop }
spec:
  parentRefs: [{ name: main }]
  hostnames: [shop.test]
  rules:
    - backendRefs: [{ name: web, port: 80, weight: 9 }, { name: api, port: 80, weight: 1 }]
    - matches: [{ path: { value: /api }, headers: [{ name: x-version, value: '2' }] }]
      filters:
        [{ type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: x-edge, value: one }] } }]
      backendRefs: [{ name: api, port: 80 }]
    - matches: [{ path: { value: /old } }]
      filters:
        [
          {
            type: RequestRedirect,
            requestRedirect: { path: { type: ReplacePrefixMatch, replacePrefixMatch: /new } },
          },
        ]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: { name: database, namespace: shop }
spec:
  parentRefs: [{ name: main }]
  rules: [{ backendRefs: [{ name: api, port: 80 }] }]
