# In the shape of Kubernetes Dashboard for the office.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: dashboard
  namespace: dashboard
  annotations:
    haproxy.org/server-ssl: 'true' # exact
    haproxy.org/allow-list: '10.0.0.0/8' # differs
spec:
  ingressClassName: haproxy
  tls: [{ hosts: [dashboard.example.test], secretName: dashboard-tls }]
  rules:
    - host: dashboard.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: dashboard, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: dashboard, namespace: dashboard }
spec: { ports: [{ name: http, port: 80 }] }
