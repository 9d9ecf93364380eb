apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  namespace: shop
  annotations:
    haproxy-haptic.org/rewrite-prefix: '/v2'
    haproxy-haptic.org/cors-origins: 'https://app.test'
    haproxy-haptic.org/request-headers: 'x-edge: one'
    haproxy-haptic.org/response-headers-remove: 'server'
spec:
  rules:
    - host: 'shop.test'
      http:
        {
          paths:
            [{ path: '/api', pathType: Prefix, backend: { service: { name: api, port: { number: 80 } } } }],
        }
