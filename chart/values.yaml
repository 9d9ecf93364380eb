# The program of all pods: controller, agents and HAProxy.
image:
  # The name of the image, with its registry. Nodes never pull from `ghcr.io/haproxy-haptic`, which belongs to another project.
  repository: ghcr.io/haproxy-haptic/haptic
  # Empty: the version of this chart with the branch of HAProxy below.
  tag: ''
  # Pins the content of the image, such as sha256:4f3c….
  digest: ''
  # The digests of a published chart, by tag. They apply while `tag` and `digest` are empty.
  digests: {}
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
  # The user of HAProxy. An image with HAProxy Enterprise has another one (docs/operate/image.md). null: the cluster chooses, as OpenShift does.
  uid: 99

# Branch of HAProxy: 3.0, 3.2 or 3.4. From 3.4 on, new routes need no reload.
haproxyVersion: '3.4'

# Secrets with the credentials of a private registry, such as [{ name: registry }].
imagePullSecrets: []

# Labels of all objects and pods.
commonLabels: {}

# Template libraries beside "base", which is always there.
libraries:
  # Serves Ingresses.
  ingress: true
  # Serves https with the certificates that Ingresses name, and redirects to it (docs/guides/https.md).
  ssl: true
  # Whose annotations are read: haptic, ingress-nginx, haproxy-ingress, haproxytech. Each includes haptic (docs/concepts/annotations.md).
  annotations: [haptic]
  # Serves Gateway API, whose definitions must be installed. The controller may then create Services (docs/reference/gateway.md).
  gateway: false

# Merged into the spec of the HAProxyTemplateConfig: settings, templateSnippets, maps, controller and others (docs/reference/settings.md).
# Changes take effect without a restart.
config: {}

# Namespaces whose Ingresses and Services are read, and in which the controller gets rights. Empty: all.
watchNamespaces: []

# Serve only namespaces with these labels, written as for `kubectl get -l`, such as ingress=public (docs/operate/kubernetes.md).
watchNamespaceSelector: ''

# Listen on IPv6 as well, which a cluster with only IPv6 needs. For both families, set `service.spec.ipFamilyPolicy`, too.
ipv6: false

# The class that Ingresses name in ingressClassName.
ingressClass:
  # Create the IngressClass.
  create: true
  # The name of the class.
  name: haptic
  # Serve Ingresses without a class, too.
  default: false
  # Ties classes to this installation. A second installation in the cluster needs another one.
  controllerName: haproxy-haptic.org/ingress-controller
  # Classes of other controllers to serve beside them, such as [nginx]. Their status and admission are left alone (docs/move/migrate.md).
  shadow: []
  # Classes of other controllers to serve in their place, with status and admission.
  adopt: []

# The class that Gateways name in gatewayClassName, with libraries.gateway.
gatewayClass:
  # Create the GatewayClass.
  create: true
  # The name of the class.
  name: haptic
  # Ties classes to this installation. A second installation in the cluster needs another one.
  controllerName: haproxy-haptic.org/gateway-controller

# How clients reach HAProxy: ports 80 and 443.
service:
  # LoadBalancer, NodePort, ClusterIP, or None for no Service.
  type: LoadBalancer
  # More annotations.
  annotations: {}
  # Local keeps the addresses of clients, and needs a HAProxy pod on each node that gets traffic.
  externalTrafficPolicy: Cluster
  # Networks of load balancers that send the PROXY protocol with the addresses of clients, such as [10.0.0.0/24].
  proxyProtocol: []
  # Serve HTTP/3 on UDP port 443, too. The load balancer must support TCP and UDP in one Service.
  http3: false
  # Empty: the default of the cluster.
  loadBalancerClass: ''
  # Fixed ports of the nodes. 0: Kubernetes chooses.
  nodePorts: { http: 0, https: 0 }
  # Further ports by name, and changes to `http` and `https`: { ssh: { port: 22, targetPort: 2222 }, https: { targetPort: http } }.
  # Port 0 removes one.
  ports: {}
  # More fields of the Service, such as loadBalancerSourceRanges or ipFamilyPolicy.
  spec: {}

# A second Service for the same pods and routes, such as a load balancer inside your network.
internalService:
  # LoadBalancer, NodePort, ClusterIP, or None for no Service.
  type: None
  # More annotations. Clouds need one to keep the address private.
  annotations: {}
  # Local keeps the addresses of clients.
  externalTrafficPolicy: Cluster
  # Empty: the default of the cluster.
  loadBalancerClass: ''
  # Fixed ports of the nodes. 0: Kubernetes chooses.
  nodePorts: { http: 0, https: 0 }
  # As `service.ports`.
  ports: {}
  # More fields of the Service.
  spec: {}

# Validate Ingresses at `kubectl apply`: a change that HAProxy or a validator refuses is denied.
webhook:
  # Switches the webhook on.
  enabled: true
  # The port of the controllers that API servers call. The firewall of a private GKE cluster allows 10250.
  port: 9443
  # Lets admission load only the certificates that a change touches; the render gate still checks all. `haptic doctor` says when you need it
  # (docs/operate/admission.md).
  skipUnchangedCertificates: false
  # More annotations of the ValidatingWebhookConfiguration.
  annotations: {}

# Says what a change will break, before it is applied (docs/operate/impact.md).
impact:
  # Switches the plugin on.
  enabled: true
  # Admission denies a change that would harm a larger share of a host's sampled requests. 100: it only warns.
  denyAbovePercent: 100
  # Admission also reviews deletions of routes, policies, Gateways and Services.
  deletions: true

# The controller issues and renews all certificates, unless cert-manager does.
certificates:
  # An Issuer of cert-manager in this namespace, such as { name: haptic }. Other kinds are not used (docs/operate/certificates.md).
  issuerRef: {}

# Reads Ingresses, renders the configuration, and deploys it to the HAProxy pods.
controller:
  # One leads, the others are ready to take over.
  replicas: 2
  # The request covers 3,000 sites and their checks, the limit 30,000 (docs/operate/production.md).
  resources:
    requests: { cpu: 100m, memory: 320Mi }
    limits: { memory: 2Gi }
  # Plugins of your own, and options of shipped ones (docs/extend/plugins.md):
  # [{ use: ./no-wildcard-hosts.mjs }, { use: '@haptic/health', options: { debug: { memory: true } } }].
  plugins: []
  # Files of your own plugins by name. `--set-file` reads them from disk.
  pluginFiles: {}
  # Programs of your own that judge each configuration (docs/extend/validators.md). Each runs as a sidecar and listens on
  # /var/run/haptic-validators/<name>.sock:
  # [{ name: policy, files: [haproxy.cfg], container: { image: example.com/policy:1 } }].
  validators: []
  # Use the network of the nodes, for API servers that do not reach pods. Each pod needs a node of its own.
  hostNetwork: false
  # Ports of probes and metrics. With `hostNetwork` they must be free on the nodes.
  ports: { health: 8080, metrics: 9090 }
  # How long a new pod must be ready before the next old one stops.
  minReadySeconds: 0
  # How pods are replaced, as `strategy` of a Deployment. Empty: a new pod is ready before an old one stops.
  updateStrategy: {}
  # Containers that run to their end before the others start.
  initContainers: []
  # Containers that start before the controller and stop after it.
  sidecars: []
  # Merged into the security context of the pods.
  podSecurityContext: {}
  # Merged into the security context of the chart's own containers.
  securityContext: {}
  # More arguments of `haptic run`, such as [--log-level=debug].
  args: []
  # More environment variables of the container.
  env: []
  # More volumes of the pods.
  volumes: []
  # Where the container has these volumes.
  volumeMounts: []
  # More labels of the pods.
  labels: {}
  # More annotations.
  annotations: {}
  # Labels of the nodes that may run the pods.
  nodeSelector: { kubernetes.io/os: linux }
  # Taints of nodes that the pods tolerate.
  tolerations: []
  # Nodes and pods near which the pods run, or do not.
  affinity: {}
  # Empty: spread over nodes and zones.
  topologySpreadConstraints: []
  # Pods of a higher PriorityClass displace others.
  priorityClassName: ''

# Carries the traffic. Each pod has HAProxy and an agent.
haproxy:
  # Deployment, or DaemonSet for a pod on each node.
  kind: Deployment
  # Number of pods. null: an autoscaler of yours, such as KEDA, sets it.
  replicas: 2
  # Scales the Deployment by the CPU that HAProxy requests.
  autoscaling:
    # Replaces `replicas`.
    enabled: false
    # The smallest number of pods.
    minReplicas: 2
    # The largest number of pods.
    maxReplicas: 10
    # More pods start above this share of the requested CPU.
    cpuPercent: 80
  # Ports of the node that lead to HAProxy, such as { http: 80, https: 443 }. Pod Security "restricted" and "baseline" forbid them.
  hostPorts: {}
  # Use the network of the nodes. HAProxy then listens on `hostPorts`, or on 8080 and 8443 (docs/operate/platforms.md).
  hostNetwork: false
  # How long a new pod must be ready before the next old one stops: until every load balancer sends to it (docs/operate/production.md).
  minReadySeconds: 0
  # How pods are replaced, as `strategy` of a Deployment. Empty: a new pod is ready before an old one stops, unless they use ports of the node.
  updateStrategy: {}
  # How long a pod that stops still accepts connections: until every load balancer has noticed (docs/operate/production.md).
  shutdownDelaySeconds: 10
  # How long open connections may last after that.
  drainSeconds: 300
  # Limits also set the threads and connections of HAProxy (docs/operate/production.md).
  resources:
    requests: { cpu: 250m, memory: 256Mi }
  # The sidecar that changes and reloads HAProxy.
  agent:
    # The limit covers the largest message and its files (docs/operate/production.md).
    resources:
      requests: { cpu: 10m, memory: 96Mi }
      limits: { memory: 512Mi }
    # More arguments of `haptic agent`, such as [--reload-interval-min=5s].
    args: []
    # Environment variables of the agent, such as OTEL_EXPORTER_OTLP_ENDPOINT for spans (docs/guides/tracing.md).
    env: []
    # Plugins of the agent (docs/extend/agent-plugins.md): [{ use: ./audit.mjs }].
    plugins: []
    # Files of these plugins by name. `--set-file` reads them from disk.
    pluginFiles: {}
    # Where the agent has volumes of `haproxy.volumes`.
    volumeMounts: []
  # Containers that run to their end before the others start.
  initContainers: []
  # Containers that start before HAProxy and stop after it.
  sidecars: []
  # Merged into the security context of the pods.
  podSecurityContext: {}
  # Merged into the security context of the chart's own containers.
  securityContext: {}
  # More environment variables of the container.
  env: []
  # More volumes of the pods.
  volumes: []
  # Where the container has these volumes.
  volumeMounts: []
  # More labels of the pods.
  labels: {}
  # More annotations.
  annotations: {}
  # Labels of the nodes that may run the pods.
  nodeSelector: { kubernetes.io/os: linux }
  # Taints of nodes that the pods tolerate.
  tolerations: []
  # Nodes and pods near which the pods run, or do not.
  affinity: {}
  # Empty: spread over nodes and zones.
  topologySpreadConstraints: []
  # Pods of a higher PriorityClass displace others.
  priorityClassName: ''

# The store in which all HAProxy pods count shared rate limits (docs/operate/shared-limits.md).
sharedLimits:
  # Your own Valkey or Redis: redis://[USER@]HOST[:PORT][/DATABASE], or rediss:// for TLS.
  url: ''
  # A Secret of this namespace with the key `password`. For TLS it may have `ca.crt`, `tls.crt` and `tls.key`.
  secretName: ''
  # One Valkey pod in place of `url`. It keeps the counts in memory.
  valkey:
    # Starts it. Needs `secretName`.
    enabled: false
    # Its image.
    image: docker.io/valkey/valkey:9.1.0-alpine
    # The memory for counts. A client takes about 100 bytes.
    maxMemory: 128mb
    # The limit has to be well above `maxMemory`.
    resources:
      requests: { cpu: 50m, memory: 64Mi }
      limits: { memory: 256Mi }
    # A NetworkPolicy admits only the HAProxy pods. With `haproxy.hostNetwork` it admits every client to the port.
    networkPolicy: true
    # Merged into the security context of the pod.
    podSecurityContext: {}
    # Merged into the security context of the container.
    securityContext: {}
    # More labels of the pod.
    labels: {}
    # More annotations.
    annotations: {}
    # Labels of the nodes that may run the pod.
    nodeSelector: { kubernetes.io/os: linux }
    # Taints of nodes that the pod tolerates.
    tolerations: []
    # Nodes and pods near which the pod runs, or does not.
    affinity: {}
    # Pods of a higher PriorityClass displace others.
    priorityClassName: ''

# A web application firewall in each HAProxy pod: Coraza SPOA with the OWASP Core Rule Set (docs/guides/firewall.md).
waf:
  # Runs it. Routes ask for it with `waf: deny` or `waf: detect`.
  enabled: false
  # The image of Coraza SPOA.
  image:
    # Its name, with the registry.
    repository: ghcr.io/corazawaf/coraza-spoa
    # Empty: 0.7.2, whose rules this chart knows.
    tag: ''
    # Pins the content of the image, such as sha256:4f3c….
    digest: ''
  # Your own directives for all routes. A change replaces the pods.
  rules:
    # Before the Core Rule Set: its variables, and rules with ids below 100000.
    before: ''
    # After it: SecRuleRemoveById, SecRuleUpdateTargetById and the like.
    after: ''
  # Further directives by name, which routes choose with `waf-application`: { blog: { before: '…', after: '…' } }.
  applications: {}
  # HAProxy asks the agent on the loopback interface. With `haproxy.hostNetwork` both ports must be free on the nodes.
  ports: { agent: 5559, metrics: 5560 }
  # Inspecting a request takes far more CPU than forwarding it.
  resources:
    requests: { cpu: 250m, memory: 128Mi }
    limits: { memory: 1Gi }

# For Prometheus and Grafana (docs/guides/prometheus.md). All but the dashboard needs the kinds of the Prometheus Operator.
monitoring:
  # PodMonitor or ServiceMonitor: scrapes controllers and agents. Empty: neither.
  monitor: ''
  # How often the monitors scrape.
  interval: 30s
  # A PrometheusRule with alerts.
  alerts: false
  # When the alerts of traffic fire.
  thresholds:
    # The share of answers with a status from 500.
    errorPercent: 5
    # The 95th percentile of a route's durations.
    latencySeconds: 2.5
    # The days that the certificate of a site has left.
    certificateDays: 14
  # Labels by which your Prometheus selects monitors and rules, such as { release: prometheus }.
  labels: {}
  # A ConfigMap with dashboards for Grafana.
  dashboard: false
  # Labels by which the sidecar of Grafana finds it.
  dashboardLabels: { grafana_dashboard: '1' }

# Limits who reaches the pods. Needs a network plugin that enforces policies.
networkPolicies:
  # Switches the policies on.
  enabled: false
  # Ports of the HAProxy pods that everyone reaches. Add those of your own listeners.
  trafficPorts: [8080, 8443]
  # Who reads metrics, as in `from` of a NetworkPolicy. By default every pod of the cluster.
  metricsFrom: [{ namespaceSelector: {} }]
  # Addresses of the API servers, such as [10.0.0.1/32], which alone may then use the webhook. Empty: every client.
  apiServers: []
  # Pods that pass on the calls of these API servers, as in `from` of a NetworkPolicy. By default those of AKS and GKE.
  apiServerProxies:
    - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } }
      podSelector: { matchLabels: { app: konnectivity-agent } }
    - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } }
      podSelector: { matchLabels: { k8s-app: konnectivity-agent } }

# The definitions of the configuration kinds.
crds:
  # A Job updates them before each release, which Helm itself does not.
  apply: true

# A Job checks each release before any of its objects is applied (docs/operate/preflight.md).
preRolloutValidation:
  # Switches the Job on. The image must belong to this chart.
  enabled: true
  # Then it moves the controllers to the new image, before they get the new templates.
  prepare: true

# All Jobs. They run on the nodes of the controllers.
hooks:
  # A Job fails after this time. Helm's `--timeout` must be 30 s longer.
  timeoutSeconds: 270
  # The check renders all sites, so it has the limit of a controller.
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 2Gi }
  # More labels of the pods.
  labels: {}
  # More annotations.
  annotations: {}

# For the `condition` of a parent chart. This chart does not read it.
enabled: true

# Replaces the name of all objects, which is made of the release's name.
fullnameOverride: ''

# More objects to install with this release, as in manifests.
extraManifests: []
