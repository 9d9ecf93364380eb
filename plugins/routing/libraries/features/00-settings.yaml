# Features of routes: the rules, and the Lua code that reads a route's program. docs/features.md explains them.
# Needs the libraries features-http, features-access and features-backends.

settings:
  features:
    # Whether routes may add lines to the configuration of their backends. Their authors can then read every file of HAProxy.
    snippets: false
    # Whether the URL of an auth service or a mirror may name a Service of another namespace.
    otherNamespaces: true
    # The longest silence of an auth service, error service or mirror.
    callTimeout: 10s
    # Pairs of client and object that limits remember. The oldest are dropped.
    limitedClients: 200k
    # Salts the values of affinity cookies, which are hashes of the servers' addresses.
    cookieKey: haptic
    # The web application firewall: "HOST:PORT" of a Coraza SPOA, and the name of the application in its configuration.
    waf: { agent: '', application: haptic, timeout: 1s }

maps:
  features: { match: str, value: str, layer: leaf }
