# In the shape of Vault with a mistyped network. Blocked.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: vault
  namespace: vault
  annotations:
    haproxy-ingress.github.io/hsts-max-age: '31536000' # exact
    haproxy-ingress.github.io/allowlist-source-range: '10.0.0.0/88' # invalid
spec:
  ingressClassName: haproxy
  tls: [{ hosts: [vault.example.test], secretName: vault-tls }]
  rules:
    - host: vault.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: vault, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: vault, namespace: vault }
spec: { ports: [{ name: http, port: 80 }] }
