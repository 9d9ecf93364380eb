apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  namespace: shop
  annotations:
    haproxy-haptic.org/cookie: 'pod'
    haproxy-haptic.org/balance: 'leastconn'
    haproxy-haptic.org/backend-protocol: 'http2'
    haproxy-haptic.org/timeout-server: '5m'
    haproxy-haptic.org/retries: '1'
spec:
  rules:
    - host: 'shop.test'
      http:
        {
          paths: [{ path: '/', pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }],
        }
