# Azure AKS: a public load balancer, which keeps the addresses of clients.
service: { externalTrafficPolicy: Local }
internalService:
  externalTrafficPolicy: Local
  annotations: { service.beta.kubernetes.io/azure-load-balancer-internal: 'true' }
# Otherwise AKS and the controller undo each other's changes of the webhooks.
webhook:
  annotations: { admissions.enforcer/disabled: 'true' }
# The load balancer finds the nodes with a pod by health checks.
haproxy: { minReadySeconds: 45, shutdownDelaySeconds: 45 }
