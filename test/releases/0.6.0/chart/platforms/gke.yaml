# Google GKE: a public passthrough load balancer, which keeps the addresses of clients.
service: { externalTrafficPolicy: Local }
internalService:
  externalTrafficPolicy: Local
  annotations: { networking.gke.io/load-balancer-type: Internal }
# The firewall of a private cluster lets the API servers reach only the ports 443 and 10250.
webhook: { port: 10250 }
# The load balancer finds the nodes with a pod by health checks.
haproxy: { minReadySeconds: 45, shutdownDelaySeconds: 45 }
