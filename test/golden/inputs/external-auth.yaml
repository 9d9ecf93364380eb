apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  namespace: shop
  annotations:
    haproxy-haptic.org/auth-url: 'http://api.shop.svc/check'
    haproxy-haptic.org/auth-copy-headers: 'x-user'
    haproxy-haptic.org/auth-cache-key: '$http_authorization'
spec:
  rules:
    - host: 'shop.test'
      http:
        {
          paths: [{ path: '/', pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }],
        }
