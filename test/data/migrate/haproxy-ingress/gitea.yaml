# In the shape of Gitea with the controller's own ACME client.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: gitea
  namespace: gitea
  annotations:
    haproxy-ingress.github.io/cert-signer: 'acme' # unsupported
    haproxy-ingress.github.io/limit-rps: '50' # exact
spec:
  ingressClassName: haproxy
  tls: [{ hosts: [gitea.example.test], secretName: gitea-tls }]
  rules:
    - host: gitea.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: gitea, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: gitea, namespace: gitea }
spec: { ports: [{ name: http, port: 80 }] }
