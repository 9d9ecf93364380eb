apiVersion: haproxy-haptic.org/v1alpha1
kind: HAProxyTemplateConfig
metadata: { name: own }
spec:
  settings:
    ssl: { listeners: { i80-tls: { bind: ':443' } }, hsts: max-age=600 }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  namespace: shop
spec:
  tls: [{ hosts: [shop.test] }]
  rules:
    - host: 'shop.test'
      http:
        {
          paths: [{ path: '/', pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }],
        }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: bank
  namespace: shop
  annotations:
    haproxy-haptic.org/ssl-passthrough: 'true'
spec:
  rules:
    - host: 'bank.test'
      http:
        {
          paths: [{ path: '/', pathType: Prefix, backend: { service: { name: api, port: { number: 80 } } } }],
        }
