# In the shape of WordPress with a rate limit and a misspelt name.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: wordpress
  namespace: wordpress
  annotations:
    haproxy.org/rate-limit-requests: '100' # differs
    haproxy.org/rate-limit-period: '1m' # exact
    haproxy.org/timeout-sever: '60s' # unknown
spec:
  ingressClassName: haproxy
  rules:
    - host: wordpress.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: wordpress, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: wordpress, namespace: wordpress }
spec: { ports: [{ name: http, port: 80 }] }
