# In the shape of Jaeger's collector: gRPC.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: jaeger
  namespace: jaeger
  annotations:
    haproxy.org/server-proto: 'h2' # exact
    haproxy.org/scale-server-slots: '10' # unneeded
spec:
  ingressClassName: haproxy
  tls: [{ hosts: [jaeger.example.test], secretName: jaeger-tls }]
  rules:
    - host: jaeger.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: jaeger, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: jaeger, namespace: jaeger }
spec: { ports: [{ name: http, port: 80 }] }
