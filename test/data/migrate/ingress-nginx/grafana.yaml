# In the shape of Grafana below a path.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: grafana
  namespace: grafana
  annotations:
    nginx.ingress.kubernetes.io/use-regex: 'true' # exact
    nginx.ingress.kubernetes.io/rewrite-target: '/$2' # differs
    nginx.ingress.kubernetes.io/x-forwarded-prefix: '/grafana' # exact
spec:
  ingressClassName: nginx
  rules:
    - host: grafana.example.test
      http:
        paths:
          - { path: '/grafana(/|$)(.*)', pathType: ImplementationSpecific, backend: { service: { name: grafana, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: grafana, namespace: grafana }
spec: { ports: [{ name: http, port: 80 }] }
