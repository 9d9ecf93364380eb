apiVersion: haproxy-haptic.org/v1alpha1
kind: HAProxyTemplateConfig
metadata: { name: own }
spec:
  settings:
    accessLog: json
    requestIdHeader: X-Request-ID
    trustedProxies: [10.0.0.0/8]
    limits: { body: 1M, connectionsPerClient: 100 }
    errorPages: { 404: '<p>Not here</p>' }
    defaultBackend: shop/web:80
