# In the shape of Rancher: long WebSockets, with a value that never worked.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: rancher
  namespace: rancher
  annotations:
    nginx.ingress.kubernetes.io/proxy-connect-timeout: '30' # exact
    nginx.ingress.kubernetes.io/proxy-read-timeout: '1800s' # invalid
spec:
  ingressClassName: nginx
  tls: [{ hosts: [rancher.example.test], secretName: rancher-tls }]
  rules:
    - host: rancher.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: rancher, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: rancher, namespace: rancher }
spec: { ports: [{ name: http, port: 80 }] }
