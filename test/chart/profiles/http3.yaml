# HTTP/3 behind a public and an internal load balancer.
service: { http3: true }
internalService: { type: LoadBalancer, annotations: { networking.gke.io/load-balancer-type: Internal } }
