apiVersion: v1
kind: Secret
metadata: { name: users, namespace: shop }
data: { auth: YW5uOntTSEF9WDhmamkvL2dES1JxM1lrVVZHU2k2dmRaMWNJPQ== }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  namespace: shop
  annotations:
    haproxy-haptic.org/auth-secret: 'users'
spec:
  rules:
    - host: 'shop.test'
      http:
        {
          paths: [{ path: '/', pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }],
        }
