# In the shape of Jira: sticky sessions and health checks.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: jira
  namespace: jira
  annotations:
    haproxy-ingress.github.io/affinity: 'cookie' # differs
    haproxy-ingress.github.io/session-cookie-name: 'NODE' # exact
    haproxy-ingress.github.io/health-check-uri: '/status' # exact
    haproxy-ingress.github.io/slots-min-free: '4' # unneeded
spec:
  ingressClassName: haproxy
  tls: [{ hosts: [jira.example.test], secretName: jira-tls }]
  rules:
    - host: jira.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: jira, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: jira, namespace: jira }
spec: { ports: [{ name: http, port: 80 }] }
