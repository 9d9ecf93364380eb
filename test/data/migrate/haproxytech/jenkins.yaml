# In the shape of Jenkins: headers for its links.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: jenkins
  namespace: jenkins
  annotations:
    haproxy.org/request-set-header: 'X-Forwarded-Port 443' # exact
    haproxy.org/response-set-header: 'X-Frame-Options SAMEORIGIN' # exact
    haproxy.org/ssl-redirect: 'true' # exact
    haproxy.org/ssl-redirect-port: '443' # exact
spec:
  ingressClassName: haproxy
  tls: [{ hosts: [jenkins.example.test], secretName: jenkins-tls }]
  rules:
    - host: jenkins.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: jenkins, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: jenkins, namespace: jenkins }
spec: { ports: [{ name: http, port: 80 }] }
