# k3s, started with `--disable=traefik`. Its own load balancer opens the ports 80 and 443 of the nodes for the Service.
ingressClass: { default: true }
# Each node has a pod, so each node answers and sees the addresses of clients.
service: { externalTrafficPolicy: Local }
haproxy: { kind: DaemonSet }
