# In the shape of MinIO: large uploads from browsers.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: minio
  namespace: minio
  annotations:
    haproxy-ingress.github.io/proxy-body-size: 'unlimited' # exact
    haproxy-ingress.github.io/cors-enable: 'true' # exact
    haproxy-ingress.github.io/cors-allow-origin: 'https://console.example.test' # differs
    haproxy-ingress.github.io/balance-algorithm: 'leastconn' # exact
spec:
  ingressClassName: haproxy
  tls: [{ hosts: [minio.example.test], secretName: minio-tls }]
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
