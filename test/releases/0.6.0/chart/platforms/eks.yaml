# Amazon EKS with the AWS Load Balancer Controller: a public Network Load Balancer whose targets are the nodes.
service:
  loadBalancerClass: service.k8s.aws/nlb
  externalTrafficPolicy: Local
  annotations:
    service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing
    service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: instance
    # Without it, a zone that has no HAProxy pod does not answer.
    service.beta.kubernetes.io/aws-load-balancer-attributes: load_balancing.cross_zone.enabled=true
    # Otherwise the load balancer resets the open connections of a node whose pod stops.
    service.beta.kubernetes.io/aws-load-balancer-target-group-attributes: target_health_state.unhealthy.connection_termination.enabled=false
internalService:
  loadBalancerClass: service.k8s.aws/nlb
  externalTrafficPolicy: Local
  annotations:
    service.beta.kubernetes.io/aws-load-balancer-scheme: internal
    service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: instance
    service.beta.kubernetes.io/aws-load-balancer-attributes: load_balancing.cross_zone.enabled=true
    service.beta.kubernetes.io/aws-load-balancer-target-group-attributes: target_health_state.unhealthy.connection_termination.enabled=false
# The load balancer needs two checks, 10 s apart, and some time to spread their result.
haproxy: { minReadySeconds: 60, shutdownDelaySeconds: 60 }
