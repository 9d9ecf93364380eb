# In the shape of JupyterHub: long WebSockets.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: jupyterhub
  namespace: jupyterhub
  annotations:
    haproxy-ingress.github.io/timeout-tunnel: '12h' # exact
    haproxy-ingress.github.io/timeout-server: '5m' # exact
    haproxy-ingress.github.io/app-root: '/hub' # exact
spec:
  ingressClassName: haproxy
  tls: [{ hosts: [jupyterhub.example.test], secretName: jupyterhub-tls }]
  rules:
    - host: jupyterhub.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: jupyterhub, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: jupyterhub, namespace: jupyterhub }
spec: { ports: [{ name: http, port: 80 }] }
