# In the shape of Grafana below a path.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: grafana
  namespace: grafana
  annotations:
    haproxy-ingress.github.io/rewrite-target: '/' # exact
spec:
  ingressClassName: haproxy
  rules:
    - host: grafana.example.test
      http:
        paths:
          - { path: '/grafana', pathType: Prefix, backend: { service: { name: grafana, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: grafana, namespace: grafana }
spec: { ports: [{ name: http, port: 80 }] }
