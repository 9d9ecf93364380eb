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
    - host: 'shop.test'
      http:
        {
          paths:
            [{ path: '/status', pathType: Exact, backend: { service: { name: api, port: { number: 80 } } } }],
        }
    - host: '*.shop.test'
      http:
        {
          paths: [{ path: '/', pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }],
        }
    - http:
        {
          paths:
            [{ path: '/help', pathType: Prefix, backend: { service: { name: api, port: { number: 80 } } } }],
        }
