# In the shape of Keycloak: sticky sessions and health checks.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: keycloak
  namespace: keycloak
  annotations:
    haproxy.org/cookie-persistence: 'KC_ROUTE' # differs
    haproxy.org/check: 'true' # exact
    haproxy.org/check-http: '/health/ready' # exact
spec:
  ingressClassName: haproxy
  tls: [{ hosts: [keycloak.example.test], secretName: keycloak-tls }]
  rules:
    - host: keycloak.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: keycloak, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: keycloak, namespace: keycloak }
spec: { ports: [{ name: http, port: 80 }] }
