# In the shape of Nextcloud: discovery redirects and hidden folders.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: nextcloud
  namespace: nextcloud
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: '4G' # differs
    nginx.ingress.kubernetes.io/enable-cors: 'true' # differs
    nginx.ingress.kubernetes.io/server-snippet: | # exact
      server_tokens off;
      proxy_hide_header X-Powered-By;
      location = /.well-known/caldav { return 301 $scheme://$host/remote.php/dav; }
      location ~ ^/(?:config|data)/ { deny all; }
spec:
  ingressClassName: nginx
  tls: [{ hosts: [nextcloud.example.test], secretName: nextcloud-tls }]
  rules:
    - host: nextcloud.example.test
      http:
        paths:
          - { path: '/', pathType: Prefix, backend: { service: { name: nextcloud, port: { name: http } } } }
---
apiVersion: v1
kind: Service
metadata: { name: nextcloud, namespace: nextcloud }
spec: { ports: [{ name: http, port: 80 }] }
