# In the shape of Argo CD: TLS ends in the pod.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: argo-cd
  namespace: argo-cd
  annotations:
    nginx.ingress.kubernetes.io/ssl-passthrough: 'true' # exact
    nginx.ingress.kubernetes.io/force-ssl-redirect: 'true' # exact
    nginx.ingress.kubernetes.io/backend-protocol: 'HTTPS' # exact
spec:
  ingressClassName: nginx
  tls: [{ hosts: [argo-cd.example.test], secretName: argo-cd-tls }]
  rules:
    - host: argo-cd.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: argo-cd, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: argo-cd, namespace: argo-cd }
spec: { ports: [{ name: http, port: 80 }] }
