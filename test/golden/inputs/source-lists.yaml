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
  name: admin
  namespace: shop
  annotations:
    haproxy-haptic.org/allow-list: '10.0.0.0/8'
    haproxy-haptic.org/rate-limit: '10/s burst 20'
spec:
  rules:
    - host: 'shop.test'
      http:
        {
          paths:
            [{ path: '/admin', pathType: Prefix, backend: { service: { name: api, port: { number: 80 } } } }],
        }
