# In the shape of MinIO: uploads from browsers.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: minio
  namespace: minio
  annotations:
    haproxy.org/cors-enable: 'true' # exact
    haproxy.org/load-balance: 'leastconn' # exact
    haproxy.org/timeout-server: '10m' # exact
spec:
  ingressClassName: haproxy
  rules:
    - host: minio.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: minio, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: minio, namespace: minio }
spec: { ports: [{ name: http, port: 80 }] }
