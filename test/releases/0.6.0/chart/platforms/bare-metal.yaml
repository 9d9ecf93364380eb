# No load balancer: each node answers on its ports 80 and 443. The namespace needs Pod Security "privileged".
service: { type: None }
haproxy:
  kind: DaemonSet
  hostPorts: { http: 80, https: 443 }
  # A node does not answer from the end of the pause until its new pod is ready.
  drainSeconds: 30
  minReadySeconds: 10
