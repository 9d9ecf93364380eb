# In the shape of Kubernetes Dashboard: TLS to the pod.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: dashboard
  namespace: dashboard
  annotations:
    haproxy-ingress.github.io/secure-backends: 'true' # exact
    haproxy-ingress.github.io/ssl-redirect: 'true' # exact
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
