# All pods in the network of the nodes, with containers, labels and a pace of the operator's own.
commonLabels: { app.kubernetes.io/part-of: edge }
service: { type: ClusterIP, http3: true }
networkPolicies: { enabled: true }
controller:
  hostNetwork: true
  ports: { health: 18080, metrics: 19090 }
  updateStrategy: { type: Recreate }
  initContainers: [{ name: fetch, image: 'registry.example.com/fetch:1' }]
haproxy:
  hostNetwork: true
  hostPorts: { http: 80, https: 443 }
  minReadySeconds: 5
  updateStrategy: { rollingUpdate: { maxUnavailable: 50% } }
  podSecurityContext: { runAsNonRoot: false, runAsUser: 0 }
  securityContext: { capabilities: { add: [NET_BIND_SERVICE] } }
  sidecars: [{ name: logs, image: 'registry.example.com/logs:1' }]
