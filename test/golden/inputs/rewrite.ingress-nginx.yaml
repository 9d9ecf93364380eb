apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/use-regex: 'true'
    nginx.ingress.kubernetes.io/rewrite-target: '/$2'
    nginx.ingress.kubernetes.io/proxy-body-size: '8m'
spec:
  rules:
    - host: 'shop.test'
      http:
        {
          paths:
            [
              {
                path: '/api(/|$)(.*)',
                pathType: ImplementationSpecific,
                backend: { service: { name: api, port: { number: 80 } } },
              },
            ],
        }
