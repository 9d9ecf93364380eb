# In the shape of Prometheus behind a password.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: prometheus
  namespace: prometheus
  annotations:
    haproxy.org/auth-type: 'basic-auth' # exact
    haproxy.org/auth-secret: 'users' # exact
    haproxy.org/auth-realm: 'Monitoring' # exact
spec:
  ingressClassName: haproxy
  tls: [{ hosts: [prometheus.example.test], secretName: prometheus-tls }]
  rules:
    - host: prometheus.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: prometheus, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: prometheus, namespace: prometheus }
spec: { ports: [{ name: http, port: 80 }] }
---
apiVersion: v1
kind: Secret
metadata: { name: users, namespace: prometheus }
stringData: { jane: '$5$haptic$6BpAXRV5MNoMF9jq9MNWofYaVlruANUbTGsQuLrRaU9' }
