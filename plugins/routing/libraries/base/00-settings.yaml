# The structure of haproxy.cfg: one fixed frontend that routes all requests by map files. docs/concepts/requests.md explains it.

watchedResources:
  services:
    apiVersion: v1
    resources: services
    indexBy: [metadata.namespace]
  endpointslices:
    apiVersion: discovery.k8s.io/v1
    resources: endpointslices
    indexBy: [metadata.namespace, 'metadata.labels.kubernetes\.io/service-name']
    debounce: 0s

settings:
  # Where HAProxy listens, by name. A name counts up to its first "-": i80-local serves the routes of i80. Libraries add their own.
  listeners: {}
  # Load balancers that send the PROXY protocol: their addresses, such as [10.0.0.0/16]. All others send plain requests.
  proxyProtocol: []
  # Address that answers 200 to readiness probes. Empty: none.
  readiness: { bind: '' }
  # Address with HAProxy's own metrics for Prometheus, at /metrics. Empty: none.
  metrics: { bind: '' }
  timeouts:
    # How long a server may take to accept a connection. Then another one is tried.
    connect: 2s
    # The longest silence of a client that should send or read.
    client: 50s
    # The longest silence of a server. Then the client gets 504.
    server: 50s
    # How long a request waits for a server that has reached its limit of connections.
    queue: 30s
    # The longest silence of a WebSocket or TCP connection.
    tunnel: 1h
    # The time for all headers of a request, however the client spreads them. Then it gets 408.
    httpRequest: 10s
    # How long an idle connection waits for its next request.
    httpKeepAlive: 60s
  limits:
    # The first line and all headers of a request or response, from 15k to 512k. The default takes what nginx takes.
    # Each request in flight needs up to two buffers, which are 7k larger, for the headers that rules add.
    headerBytes: 33k
    # The number of headers of a request or response.
    headers: 1000
    # Larger request bodies are answered 413. 0: no limit.
    body: 0
    # Open connections of one address, or IPv6 /64, to one HAProxy pod, except trusted proxies. 0: no limit.
    # Set it only if HAProxy sees the addresses of clients, directly or by the PROXY protocol.
    connectionsPerClient: 0
  # The Service for requests that match no rule: "namespace/name:port". Empty: they are answered 404.
  defaultBackend: ''
  # Prefer the endpoints that Kubernetes hints for the zone in HAProxy's environment variable HAPTIC_ZONE.
  topologyHints: false
  # Serve Services of type ExternalName, whose authors can lead requests to every address that HAProxy reaches.
  externalNames: false
  # Which address of an external name HAProxy takes if there are both: ipv4 or ipv6. Choose ipv4 where pods have no IPv6.
  externalNameFamily: ipv6
  # Begins every server line. Three failed connections make HAProxy check a server each second, three failed checks take it out
  # of the balance until it accepts a connection. A server without failures is checked once an hour.
  serverKeywords: check inter 1h fastinter 1s downinter 250ms rise 1 fall 3 observe layer4 error-limit 3
  # How long a replaced worker may finish its connections.
  hardStopAfter: 30m
  # Empty backends of each profile for HAProxy before 3.4: as many new backends need no reload.
  spareBackends: 4
  # Log requests to the standard output of the HAProxy container: true for lines of text, "json" for objects.
  accessLog: false
  # A line of your own for `accessLog`, with variables of nginx: '$remote_addr "$request" $status "$http_user_agent"'. Empty: the usual one.
  accessLogFormat: ''
  # The fields of a JSON line, such as [time, client, route, status, user_agent, referer, plan, answered_by]. Empty: the usual ones.
  accessLogFields: []
  # The share of requests that is logged. Answers from 500 on and requests of a sampled trace always are.
  accessLogPercent: 100
  # A header, such as X-Request-ID, that carries the id of each request to the server and back to the client. Empty: none.
  requestIdHeader: ''
  # HTML pages for errors, by status: { 404: '<h1>Not here</h1>' }. Line breaks become blanks.
  errorPages: {}
  # Networks of proxies whose headers X-Forwarded-* and Forwarded count. Those of other clients are removed, and the last address that
  # is no such proxy is the client's. "any" keeps the headers of all clients, and the client is whoever connects; only X-Forwarded-Proto
  # is then replaced, by the scheme of the connection.
  trustedProxies: any
  # The header in which trusted proxies name the client, such as CF-Connecting-IP.
  clientAddressHeader: X-Forwarded-For
  # Responses of these content types are compressed with gzip, on all routes: [text/html, application/json].
  compressTypes: []
  # Lua memory of all threads together: megabytes, or a size such as "1GiB". HAProxy may not survive reaching it. router.lua
  # needs at most 8 MiB for each thread, and what one decision takes.
  luaMemory: 1024

maps:
  hosts: { match: str, value: str, layer: host }
  paths: { match: beg, value: str, layer: path }
  lists: { match: str, value: str, layer: list }
  weights: { match: str, value: str, layer: leaf }
  # The spare backend that serves a new backend. The renderer fills it.
  spares: { match: str, value: str, layer: leaf }
  redirects: { match: str, value: str, layer: leaf }
  ids: { match: beg, value: str, layer: leaf }
  # "_404" and the backend that answers in its place.
  default-backend: { match: str, value: str, layer: path }
  # "<backend>:<zone>" as key and value, if there is a backend of this name.
  zones: { match: str, value: str, layer: path }
  # Pages in base64, by status.
  error-pages: { match: str, value: str, layer: leaf }

haproxyConfig:
  template: |
    {% include "global" %}
    {% include "defaults" %}
    {% profiles %}
    {% include "frontend" %}
    {% include "builtin-backends" %}
    {% include "backends" %}
    {% include "route-maps" %}
    {% include "section-*" %}
