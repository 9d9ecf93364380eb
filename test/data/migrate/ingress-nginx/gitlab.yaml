# In the shape of GitLab with an access check in Lua. Blocked.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: gitlab
  namespace: gitlab
  annotations:
    nginx.ingress.kubernetes.io/service-upstream: 'true' # exact
    nginx.ingress.kubernetes.io/configuration-snippet: | # unsupported
      more_set_headers "X-Frame-Options: DENY";
      access_by_lua_block { require("guard").check() }
spec:
  ingressClassName: nginx
  tls: [{ hosts: [gitlab.example.test], secretName: gitlab-tls }]
  rules:
    - host: gitlab.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: gitlab, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: gitlab, namespace: gitlab }
spec: { ports: [{ name: http, port: 80 }] }
