# In the shape of Kubernetes Dashboard behind oauth2-proxy.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: dashboard
  namespace: dashboard
  annotations:
    nginx.ingress.kubernetes.io/auth-url: 'http://dashboard.dashboard.svc.cluster.local/oauth2/auth' # exact
    nginx.ingress.kubernetes.io/auth-signin: 'https://$host/oauth2/start?rd=$escaped_request_uri' # exact
    nginx.ingress.kubernetes.io/auth-response-headers: 'Authorization' # exact
spec:
  ingressClassName: nginx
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
