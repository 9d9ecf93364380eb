# In the shape of Prometheus behind a password.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: prometheus
  namespace: prometheus
  annotations:
    nginx.ingress.kubernetes.io/auth-type: 'basic' # exact
    nginx.ingress.kubernetes.io/auth-secret: 'users' # exact
    nginx.ingress.kubernetes.io/auth-realm: 'Monitoring' # exact
    nginx.ingress.kubernetes.io/whitelist-source-range: '10.0.0.0/8,192.168.0.0/16' # exact
spec:
  ingressClassName: nginx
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
stringData: { auth: 'jane:$5$haptic$6BpAXRV5MNoMF9jq9MNWofYaVlruANUbTGsQuLrRaU9' }
