# OpenShift, with the constraint restricted-v2. For manifests, add `--api-versions security.openshift.io/v1` to `helm template`.
# The user and the group come from the range of the namespace.
image: { uid: null }
service: { externalTrafficPolicy: Local }
# The load balancer finds the nodes with a pod by health checks.
haproxy: { minReadySeconds: 60, shutdownDelaySeconds: 60 }
