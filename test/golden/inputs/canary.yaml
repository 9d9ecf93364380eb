apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  namespace: shop
spec:
  rules:
    - host: 'shop.test'
      http:
        {
          paths: [{ path: '/', pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }],
        }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: next
  namespace: shop
  annotations:
    haproxy-haptic.org/canary: 'true'
    haproxy-haptic.org/canary-weight: '10'
    haproxy-haptic.org/canary-header: 'x-canary'
spec:
  rules:
    - host: 'shop.test'
      http:
        {
          paths: [{ path: '/', pathType: Prefix, backend: { service: { name: api, port: { number: 80 } } } }],
        }
