# In the shape of Keycloak: sticky sessions and large cookies.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: keycloak
  namespace: keycloak
  annotations:
    nginx.ingress.kubernetes.io/affinity: 'cookie' # differs
    nginx.ingress.kubernetes.io/session-cookie-name: 'KC_ROUTE' # exact
    nginx.ingress.kubernetes.io/proxy-buffer-size: '128k' # exact
spec:
  ingressClassName: nginx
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
