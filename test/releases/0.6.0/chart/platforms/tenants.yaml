# Tenants who do not trust each other, each in namespaces of their own. Add it to the file of a platform.
config:
  # The namespace of the oldest rule owns a host.
  tenancy: { hosts: strict }
  settings:
    # Routes lead only to Services of their own namespace, and add no lines to HAProxy's configuration.
    externalNames: false
    features: { otherNamespaces: false, snippets: false }
    # A route answers 503 instead of losing a protection of a dialect that is off.
    annotations: { whenOff: close }
networkPolicies:
  enabled: true
  # HAProxy's metrics name the Services and pods of all tenants.
  metricsFrom:
    - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } }
  # Only the installation knows these addresses. Without them, every pod can ask the webhook (docs/operate/platforms.md).
  apiServers: []
