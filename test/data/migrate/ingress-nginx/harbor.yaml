# In the shape of Harbor: large uploads.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: harbor
  namespace: harbor
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: '0' # exact
    nginx.ingress.kubernetes.io/ssl-redirect: 'true' # exact
    nginx.ingress.kubernetes.io/proxy-read-timeout: '900' # exact
    nginx.ingress.kubernetes.io/proxy-buffering: 'off' # unneeded
spec:
  ingressClassName: nginx
  tls: [{ hosts: [harbor.example.test], secretName: harbor-tls }]
  rules:
    - host: harbor.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: harbor, port: { name: http } } } }
          - { path: '/v2', pathType: Prefix, backend: { service: { name: harbor, port: { name: http } } } }
          - { path: '/api', pathType: Prefix, backend: { service: { name: harbor, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: harbor, namespace: harbor }
spec: { ports: [{ name: http, port: 80 }] }
