# The structure of haproxy.cfg: one fixed frontend that routes all requests by map files. docs/concepts/requests.md explains it.
# Generated from plugins/routing/libraries/base by `npm run libraries`.

reservedNames:
  # The names of the first release. All others yield to an operator's own.
  [services, endpointslices, hosts, paths, lists, weights, spares, redirects, ids, global, defaults, frontend, builtin-backends, backends,
    route-maps, router.lua, base-without-routes, base-settings]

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

  # What servers get: "sent", the path and query as the client sent them but for dot segments, or "normalised", as rules see them.
  forwardedTarget: sent

  # Paths with %2F, ";" and the like, on hosts with guards. "compare" refuses those that a server could read as a path with further guards,
  # "refuse" all of them, and "allow" none.
  ambiguousPaths: compare

  # Whether common routes and features run as rules of HAProxy. False runs them in Lua, with the same answers at a higher cost.
  fastTier: true

  traffic:
    # Whether the agents count requests and connections by route.
    metrics: true
    # The most routes that an agent counts one by one. A route with two Services counts twice, and one without traffic not at all.
    maxRoutes: 5000
    # Whether the agents also export the series of ingress-nginx, for its dashboards and alerts, and for Flagger.
    nginxMetrics: false
    # The label `controller_class` of these series.
    nginxClass: k8s.io/ingress-nginx

  tracing:
    # Whether sampled requests get a span. The agent's variables OTEL_EXPORTER_OTLP_* name the collector.
    enabled: false
    # The share of requests without a trace that start one. With 0, only routes with a share of their own have spans.
    percent: 100
    # Whether a request with the header traceparent continues that trace, and is sampled if the header says so.
    continueTraces: true

  # Whether HAProxy has the rule that samples requests for the plugin "impact". The rule does nothing until that plugin asks.
  requestShapes: true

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

  # "<parent>/~<port>", "<parent>/*<port>" and "*<port>" -> the value in hosts.map
  wildcards: { match: str, value: str, layer: host, internal: true }
  # "?<list>|" -> rules; the digest in a rule -> its route value
  fast-lists: { match: str, value: str, layer: list, internal: true }

  # "<checksum of the route value>:<table><path>" -> "<id>,<labels>"
  route-labels: { match: beg, value: str, layer: leaf, internal: true }

  # "default", or the value of a route with a share of its own -> millionths
  trace-shares: { match: str, value: int, layer: leaf, internal: true }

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

templateSnippets:
  global:
    template: |
      {% section "global" %}
      global
          # normalize-uri is experimental on every version.
          expose-experimental-directives
          hard-stop-after {{ settings.hardStopAfter | haproxyTime }}
          # By default HAProxy 3.4 ends a replaced worker after 50 further reloads, before hard-stop-after.
          mworker-max-reloads 2147483647
          stats socket {{ haproxy.paths.workerSocket | word }} mode 600 level admin
          {% if settings.accessLog %}
          {# A line that is cut off is no JSON. #}
          log stdout {% if settings.accessLog === "json" || settings.accessLogFormat %}len 65535 {% endif %}format raw local0 info
          {% endif %}
          {% if haproxy.supports.boolSampleConversion %}
          tune.lua.bool-sample-conversion normal
          {% endif %}
          {% if haproxy.supports.maxRulesAtOnce %}
          {# By default a request goes back to the scheduler after 50 rules, also if none of them applied. #}
          tune.max-rules-at-once 500
          {% endif %}
          {% include "base-header-limits" %}
          tune.lua.maxmem {{ settings.luaMemory | megabytes }}
          lua-load-per-thread {{ path("file", "router.lua") }}
          {% if settings.topologyHints %}
          set-var-fmt proc.zone %[env(HAPTIC_ZONE)]
          {% endif %}
          {% include "global-*" %}
      {% endsection %}

  defaults:
    template: |
      {% section "defaults" %}
      defaults base
          mode http
          option idle-close-on-response
          option http-keep-alive
          option forwardfor
          # A request that could not be sent goes to another server. A request that was sent is never repeated.
          retries 3
          option redispatch 1
          timeout check {{ settings.timeouts.connect | haproxyTime }}
          timeout connect {{ settings.timeouts.connect | haproxyTime }}
          timeout client {{ settings.timeouts.client | haproxyTime }}
          timeout server {{ settings.timeouts.server | haproxyTime }}
          timeout queue {{ settings.timeouts.queue | haproxyTime }}
          timeout tunnel {{ settings.timeouts.tunnel | haproxyTime }}
          timeout http-request {{ settings.timeouts.httpRequest | haproxyTime }}
          timeout http-keep-alive {{ settings.timeouts.httpKeepAlive | haproxyTime }}
      {% endsection %}

  # "frontend-before-*" runs for every request, between the normalisation of the path and the routing decision. Most requests
  # leave the frontend with the decision, so rules that need it go into "profile-*".
  frontend:
    template: |
      {% section "frontend http" %}
      frontend http from base
      {% for key, listener in settings.listeners %}
      {% bind listener.bind %}
          bind {{ listener.bind }} name {{ key | word }}
      {% endfor %}
          {% include "frontend-bind-*" %}
      {% for address in settings.proxyProtocol %}
          tcp-request connection expect-proxy layer4 if { src {{ address | word }} }
      {% endfor %}
          {% include "base-connection-limit" %}
          {% include "base-error-pages" %}
          {% include "base-access-log" %}
          {% include "base-request-id" %}
          {# Some applications read "post" as POST, which a guard for that method would miss. HAProxy 3.4 takes no pattern for "method". #}
          http-request deny deny_status 405 if !{ method GET POST } { internal.htx_blk.start_line(first) -m reg ^CONNECT[^!-~]|^[!-~]*[a-z] }
          {% include "base-client-headers" %}
          {% include "client-address" %}
          {% include "base-normalise" %}
          http-request set-var(txn.p) so_name,field(1,-)
          http-request set-var(txn.host) req.hdr(host),host_only,lower,rtrim(.)
          http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]{% if settings.trustedProxies !== "any" || length(routing.portProxies) > 0 %} if !{ var(txn.proxy) -m found } or !{ req.hdr(X-Forwarded-Proto) -m found }{% endif %}
          {% include "frontend-before-*" %}
          {% include "base-readings" %}
          # --- fast path: a lookup of the host, and one of the path
          acl host-known var(txn.p),concat(/,txn.host),map_str({{ path("map", "hosts") }}),set-var(txn.hv) -m found
          acl path-known var(txn.hv),word(2,|),set-var(txn.k),concat(,txn.lookup,/?),map_beg({{ path("map", "paths") }}),set-var(txn.r) -m found
          {% include "base-fast-lookups" %}
          http-request set-var(txn.t) var(txn.r) if host-known path-known
          acl tls ssl_fc
          acl plain var(txn.r) -m found
          acl special var(txn.r) -m sub |
          acl samesni var(txn.sni),strcmp(txn.host) eq 0
          http-request allow if plain !special !tls
          http-request set-var(txn.sni) ssl_fc_sni,lower,rtrim(.) if tls
          http-request allow if samesni plain !special
          {% include "base-fast-lists" %}
          # --- slow path: whatever the lookups leave undecided
          http-request set-var-fmt(txn.sg) "%[var(txn.p)]\t%[method]\t%[var(txn.lookup)]?%[query]\n%[var(txn.host)]\n%[req.hdrs]" if !plain or { var(txn.r) -m beg ? } or tls !samesni
          acl routed var(txn.sg),lua.route,set-var(txn.rt),word(2,' '),set-var(txn.k) -m found
          http-request set-var(txn.r) var(txn.rt),word(3,' ') if routed
          acl host-context var(txn.rt),word(1,' '),rtrim(!),set-var(txn.hc) -m found
          acl same-context var(txn.p),concat(/,txn.sni),lua.ctx,set-var(txn.sc),strcmp(txn.hc) eq 0
          http-request return status 421 content-type text/plain string "misdirected\n" if tls !samesni !{ acl(host-context,same-context) } !{ var(txn.rt) -m beg -- '- - ' }
          {# A port with an entry of its own has no default backend. #}
          http-request set-var(txn.r) str(_404),map_str({{ path("map", "default-backend") }}) if { var(txn.k) -m str -- - } !{ var(txn.p),map_str({{ path("map", "default-backend") }}) -m found }
          # --- weights: "%id" -> "<total>|<one letter per share>", "%id|<letter>" -> route value
          acl weighted var(txn.r) -m beg %
          acl has-shares var(txn.r),field(1,|),set-var(txn.wk),map_str({{ path("map", "weights") }}),set-var(txn.w),field(1,|),set-var(txn.wn) -m found
          acl draws rand,mod(txn.wn),set-var(txn.wi) -m found
          acl has-letter var(txn.w),field(2,|),bytes(txn.wi,1),set-var(txn.wl) -m found
          http-request set-var(txn.r) var(txn.wk),concat(|,txn.wl),map_str({{ path("map", "weights") }},_500) if weighted has-shares draws has-letter
          # --- target|route id|
          http-request set-var(txn.t) var(txn.r),field(1,|)
          http-request set-var(txn.rid) var(txn.r),field(2,|)
          {# For requests that have left the fast path. #}
          {% include "frontend-routed-*" %}
          {% include "base-use-zone" %}
          {% if !haproxy.supports.runtimeBackends %}
          use_backend %[var(txn.t),map_str({{ path("map", "spares") }})] if { var(txn.t),map_str({{ path("map", "spares") }}) -m found }
          {% endif %}
          use_backend %[var(txn.t)]
          default_backend _503
      {% endsection %}
      {% if settings.readiness.bind %}
      {% section "frontend _ready" %}
      frontend _ready from base
          {% bind settings.readiness.bind %}
          bind {{ settings.readiness.bind }}
          http-request return status 200 content-type text/plain string "ready\n"
      {% endsection %}
      {% endif %}
      {% if settings.metrics.bind %}
      {% section "frontend _metrics" %}
      frontend _metrics from base
          {% bind settings.metrics.bind %}
          bind {{ settings.metrics.bind }}
          http-request use-service prometheus-exporter if { path /metrics }
          http-request return status 404
      {% endsection %}
      {% endif %}

  # The backend of this pod's zone, while one of its servers is up.
  base-use-zone:
    template: |
      {% if settings.topologyHints %}
          acl zoned var(txn.t),concat(:,proc.zone),map_str({{ path("map", "zones") }}),set-var(txn.near) -m found
          {% if !haproxy.supports.runtimeBackends %}
          use_backend %[var(txn.near)] if zoned { var(txn.near),map_str({{ path("map", "spares") }}),set-var(txn.near),nbsrv gt 0 }
          {% endif %}
          use_backend %[var(txn.near)] if zoned { var(txn.near),nbsrv gt 0 }
      {% endif %}

  # Rules see the normalised target. txn.sent is the target for the server, and is set only if there may be anything to normalise.
  # txn.path is the path with repeated slashes merged, and txn.lookup is txn.path as the keys of the maps spell it.
  base-normalise:
    internal: true
    formerly: ['fd5d86174934']
    template: |
      {% if !["sent", "normalised"].includes(settings.forwardedTarget) %}
      {% do fail('settings.forwardedTarget must be "sent" or "normalised"') %}
      {% endif %}
          # --- normalise the target
          acl unusual var(txn.sent) -m found
          {# Every request meets each rule, so conditions set the variables. #}
          acl keeps-sent pathq,set-var(txn.sent) -m found
          http-request set-path '%[path,regsub("/%2e(?=/|$)",/.,gi),regsub("/(%2e|\.){2}(?=/|$)",/..,gi)]' if { pathq -m reg [%;\\\\]|/[./] } keeps-sent { path -m sub -i %2e }
          http-request normalize-uri path-strip-dot if unusual
          http-request normalize-uri path-strip-dotdot full if unusual
          {# With a condition but without "strict", many releases of HAProxy merge slashes instead. "strict" refuses a stray "%". #}
          acl stray-percent var(txn.sent) -m reg %(?![0-9A-Fa-f]{2})
          http-request set-pathq %[var(txn.normal)] if unusual {% if settings.forwardedTarget === "sent" %}keeps-sent {% endif %}stray-percent { pathq,lua.normal-escapes,set-var(txn.normal) -m found }
          http-request normalize-uri percent-decode-unreserved strict if unusual !{ var(txn.normal) -m found }
          http-request normalize-uri percent-to-uppercase strict if unusual !{ var(txn.normal) -m found }
          {% if settings.forwardedTarget !== "sent" %}
          http-request set-var(txn.sent) pathq if unusual
          {% endif %}
          http-request set-var(txn.lookup) path,set-var(txn.path)
          acl target.doubled path -m sub //
          acl target.merged acl(!target.doubled)
          acl target.merged path,regsub(//+,/,g),set-var(txn.path),set-var(txn.lookup) -m found
          {# Not with regsub: it fails when the replacements make a long path longer than HAProxy's buffer, and such a path would miss its rule. #}
          http-request set-var(txn.lookup) var(txn.path),lua.lookup if unusual { pathq,set-var(txn.normal) -m found } target.merged { path -m sub % }

  # Puts back the client's path and query, each unless a rule has changed it.
  base-sent-target:
    internal: true
    template: |
      {# strcmp takes only a variable. #}
          http-request set-path %[var(txn.sent),field(1,?)] if { var(txn.sent) -m found } { path,set-var(txn.part) -m found } { var(txn.normal),field(1,?),strcmp(txn.part) eq 0 }
          http-request set-query %[var(txn.sent),field(2,?,0)] if { var(txn.sent) -m found } { query,set-var(txn.part) -m found } { var(txn.normal),field(2,?,0),strcmp(txn.part) eq 0 }

  global-base-readings:
    internal: true
    template: |
      {# router.lua uses tables.lua only for requests, so it may be loaded first. #}
          lua-load-per-thread {{ path("file", "tables.lua") }}
          lua-load-per-thread {{ path("file", "readings.lua") }}

  # Paths that applications read in several ways: with separators that only some know, or with escapes that not all decode once.
  base-readings:
    internal: true
    template: |
      {% if !["compare", "refuse", "allow"].includes(settings.ambiguousPaths) %}
      {% do fail('settings.ambiguousPaths must be "compare", "refuse" or "allow"') %}
      {% endif %}
          acl ambiguous-path var(txn.sent),field(1,?) -m reg -i [;\\\\]|%(00|2[35DEF]|3[0-9BF]|4[1-9A-F]|5[0-9ACF]|6[1-9A-F]|7[0-9AE]|(?![0-9A-F]{2}))
          http-request lua.readings if ambiguous-path { str(unchecked),set-var(txn.ambiguous) -m found }
          http-request return status 400 content-type text/plain lf-string "ambiguous path: %[var(txn.ambiguous)]\n" if { var(txn.ambiguous) -m found }

  route-maps:
    template: |
      {% entries "hosts", routing.hosts %}
      {% entries "paths", routing.paths %}
      {% entries "lists", routing.lists %}
      {% entries "weights", routing.weights %}
      {% entries "redirects", routing.redirects %}
      {% if routing.defaultBackend %}
      {% entry "default-backend", "_404", routing.defaultBackend %}
      {% endif %}
      {# Only the log format names this map, and HAProxy loads only maps that its configuration names. #}
      {% if settings.accessLog %}
      {% entries "ids", routing.ids %}
      {% endif %}
      {% for warning in routing.warnings %}
      {% memo warning %}
      {% do warn(warning.object, warning.reason, warning.message) %}
      {% endmemo %}
      {% endfor %}

  # The first line of an ACL that holds ends it, so these are tried in order, and only by requests that need them.
  base-fast-lookups:
    internal: true
    template: |
      {% if routing.fastTier.routes %}
      {% entries "wildcards", routing.wildcards %}
          {# A host that is too long for the lines below gets no value. #}
          acl host-known var(txn.host) -m len gt 253
          acl host-known var(txn.host),field(2,.,0),concat(/~,txn.p),map_str({{ path("map", "wildcards") }}),set-var(txn.hv) -m found
          {% for label in range(2, 7) %}
          acl host-known var(txn.host),field({{ label | word }},.,0),concat(/*,txn.p),map_str({{ path("map", "wildcards") }}),set-var(txn.hv) -m found
          {% endfor %}
          acl host-known var(txn.host),field(7,.) -m found
          acl host-known str(*),concat(,txn.p),map_str({{ path("map", "wildcards") }}),set-var(txn.hv) -m found
          acl path-known var(txn.hv),word(3,|),set-var(txn.k),concat(,txn.lookup,/?),map_beg({{ path("map", "paths") }}),set-var(txn.r) -m found
      {% endif %}

  # No fetch takes the name of a header from a variable. So one fixed expression searches the text "<method>\n<rules>\n<path>\n<headers>"
  # for the first rule whose conditions recur in the request. If it finds none, or fails, the text is no key of the map.
  base-fast-lists:
    internal: true
    formerly: ['aaa95321afee']
    template: |
      {% if routing.fastTier.routes %}
      {% entries "fast-lists", routing.fastLists %}
      {% set line = "[^\\n]*+\\n" %}
      {% set otherHeaders = "(?:(?!\\2)" + line + ")*+" %}
      {% set conditions = [
        "p([^&]++)&(?=" + line + "\\2)",
        "i([^&]++)&(?=" + line + "(?i:\\2))",
        "P([^&]++)&(?=" + line + "\\2[/\\n])",
        "I([^&]++)&(?=" + line + "(?i:\\2)[/\\n])",
        "m:\\1&",
        "h([^:]++:)([^&]++)&(?=" + line + line + otherHeaders + "\\2.\\3\\r\\n" + otherHeaders + "\\z)"
      ] %}
      {# HAProxy cuts a text that exceeds its buffer, and a rule must not miss its header by that. #}
      {% set isWhole = "(?=[^:\\n]*+\\n|(?s:.*+)(?<=\\r\\n\\r\\n))" %}
      {% set request = "method,concat(\\n,txn.fast_list,\\n),concat(,txn.lookup,\\n),concat(,txn.fast_head)" %}
      {% set search = "^([^&\\n]++)\\n" + isWhole + "(?:[^,\\n]*+,)*?(?|" + conditions.join("|") + ")*+>(\\w++)(?s:.*)" %}
          http-request set-var(txn.fast_head) req.hdrs if { var(txn.r) -m beg ? } { var(txn.r),map_str({{ path("map", "fast-lists") }}),set-var(txn.fast_list) -m sub : }
          http-request set-var(txn.r) {{ (request + ",regsub('" + search + "',\\4),map_str(" + path("map", "fast-lists") + ")") | expr }} if { var(txn.fast_list) -m found }
      {% endif %}
      {% include "base-exit-*" %}

  base-header-limits:
    template: |
      {% set size = $byteCount(settings.limits.headerBytes) %}
      {# Lines of maps and runtime commands must fit into the same buffer. #}
      {% if size < 15360 || size > 524288 %}
      {% do fail("settings.limits.headerBytes must be between 15k and 512k") %}
      {% endif %}
      {# A body fills the buffer up to this reserve, so it must hold the headers that rules add, such as a token from an auth service. #}
      {% set reserve = routing.features.hasOwnBufferSize ? 1024 : 7168 %}
          tune.bufsize {{ size + reserve }}
          tune.maxrewrite {{ reserve }}
          {# The default cache of a thread holds so few buffers of this size that most requests would call the allocator. #}
          tune.memory.hot-size 4194304
          tune.http.maxhdr {{ settings.limits.headers }}

  base-connection-limit:
    template: |
      {% if !matches(text(settings.limits.connectionsPerClient), "^[0-9]+$") %}
      {% do fail("settings.limits.connectionsPerClient must be a whole number; 0 is no limit") %}
      {% elif number(text(settings.limits.connectionsPerClient)) > 0 %}
      {% set hasProxies = settings.trustedProxies !== "any" && length(settings.trustedProxies) > 0 %}
          {% for network in hasProxies ? settings.trustedProxies : [] %}
          acl unlimited src {{ network }}
          {% endfor %}
          tcp-request session track-sc2 src,ipmask(32,64) table _clients{% if hasProxies %} if !unlimited{% endif %}
          tcp-request session reject if { sc2_conn_cur gt {{ settings.limits.connectionsPerClient }} }
      {% endif %}

  section-base-connection-limit:
    template: |
      {% if settings.limits.connectionsPerClient !== 0 %}
      {% section "backend _clients" %}
      backend _clients from base
          stick-table type ipv6 size 1m expire 10s store conn_cur
      {% endsection %}
      {% endif %}

  global-base-body-limit:
    template: |
      {# The filter that counts bodies without a Content-Length. #}
          lua-load-per-thread {{ path("file", "body-limit.lua") }}

  # A later rule of the frontend may set txn.max_body to another limit, or to 0 for none.
  frontend-before-base-body-limit:
    template: |
      {% if $byteCount(settings.limits.body) > 0 %}
          filter lua.body-limit
          http-request set-var(txn.max_body,ifnotset) int({{ $byteCount(settings.limits.body) | word }})
      {% endif %}

  profile-base-body-limit:
    template: |
      {% if $byteCount(settings.limits.body) > 0 %}
          http-request deny deny_status 413 if { var(txn.max_body) -m int gt 0 } { req.hdr_val(content-length),sub(txn.max_body) gt 0 }
      {% endif %}

  base-client-headers:
    internal: true
    formerly: ['708686a7e258']
    template: |
      {# Headers with this prefix steer HAPTIC's own frontends. #}
          http-request del-header x-haptic- -m beg
          {# A further proxy would remove the headers that Connection names, also those that HAProxy sets. #}
          http-request set-header Connection upgrade if { req.hdr(connection),set-var(txn.hop_name) -m str -i upgrade }
          http-request del-header Connection if { var(txn.hop_name) -m found } !{ req.hdr(connection) -m str upgrade }

  # Addresses in X-Forwarded-For are read from the last one on. HAProxy adds the client's address again when it forwards the request.
  # txn.arrived keeps the headers of a request with forwarding headers, because later rules replace these.
  client-address:
    template: |
      {# One search of the names spares most requests the rules below. #}
          http-request set-var(txn.arrived) req.hdrs if { req.hdr_names -m reg forwarded|real }
          acl forwarded var(txn.arrived) -m found
      {% set ports = routing.portProxies %}
      {% if settings.trustedProxies !== "any" || length(ports) > 0 %}
          {% set common = settings.trustedProxies === "any" ? [] : settings.trustedProxies %}
          {% set removes = settings.trustedProxies === "any" ? "forwarded own-proxies" : "forwarded" %}
          {% include "base-port-proxies" with {ports, common} %}
          {% if length(common) > 0 || ports.some(port => length(port.networks) > 0) %}
          {% for network in length(ports) > 0 ? [] : common %}
          acl trusted-proxy src {{ network }}
          {% endfor %}
          http-request set-var(txn.proxy) bool(true) if trusted-proxy
          {# No proxy vouches for what stands before an entry that is no address, such as "unknown". #}
          {% set header = settings.clientAddressHeader ?? "X-Forwarded-For" %}
          {% for hop in range(1, 6) %}
          http-request set-src req.hdr_ip({{ header | word }},-{{ hop | word }}) if trusted-proxy {% for at in range(1, hop + 1) %}{ req.hdr({{ header | word }},-{{ at | word }}),ipmask(0,0) -m found } {% endfor %}{ req.hdr_cnt({{ header | word }}) ge {{ hop }} }
          {% endfor %}
          {% endif %}
          {% include "base-original-headers" with {when: removes} %}
          {# CGI and its heirs read "_" in a name as "-". #}
          http-request del-header ^(x[-_.]forwarded[-_.].*|x[-_.]real[-_.]ip|forwarded)$ -m reg if !{ var(txn.proxy) -m found } {{ removes | raw }}
      {% endif %}

  # Defines trusted-proxy where some ports have a list of their own.
  base-port-proxies:
    internal: true
    template: |
      {% for port in ports %}
          acl own-proxies so_name,field(1,-) -m str {{ port.portKey | word }}
          {% if length(port.networks) > 0 %}
          acl port-{{ port.portKey | word }} so_name,field(1,-) -m str {{ port.portKey | word }}
          {% for network in port.networks %}
          acl proxy-{{ port.portKey | word }} src {{ network }}
          {% endfor %}
          acl trusted-proxy acl(port-{{ port.portKey | word }},proxy-{{ port.portKey | word }})
          {% endif %}
      {% endfor %}
      {% if length(ports) > 0 && length(common) > 0 %}
          {% for network in common %}
          acl common-proxy src {{ network }}
          {% endfor %}
          acl trusted-proxy acl(!own-proxies,common-proxy)
      {% endif %}

  base-original-headers:
    internal: true
    template: |
      {# X-Original-Forwarded-For and -Host are the headers as they arrived. The buffer may be full, so the long one is moved, not copied. #}
          http-request del-header ^x[-_.]original[-_.]forwarded[-_.](for|host)$ -m reg if {{ when | raw }}
          http-request set-var(txn.chain) req.hdrs,lua.forwarded-for if {{ when | raw }} { req.fhdr_cnt(X-Forwarded-For) gt 1 }
          http-request del-header X-Forwarded-For if {{ when | raw }} { var(txn.chain) -m found } or {{ when | raw }} { req.fhdr(X-Forwarded-For),set-var(txn.chain) -m found }
          http-request set-header X-Original-Forwarded-For %[var(txn.chain)] if { var(txn.chain) -m found }
          http-request set-header X-Original-Forwarded-Host %[req.fhdr(X-Forwarded-Host,1)] if {{ when | raw }} { req.fhdr(X-Forwarded-Host,1) -m len 1:300 }

  global-base-client-headers:
    internal: true
    template: |
      {# Joins the lines of X-Forwarded-For. #}
          lua-load-per-thread {{ path("file", "forwarded-for.lua") }}

  base-request-id:
    template: |
      {% if settings.requestIdHeader %}
          http-request set-var(txn.request_id) req.fhdr({{ settings.requestIdHeader | word }})
          http-request set-var(txn.request_id) uuid if !{ var(txn.request_id) -m reg ^[A-Za-z0-9_.:=+/@-]{1,128}$ }
          http-request set-header {{ settings.requestIdHeader | word }} %[var(txn.request_id)]
          http-after-response set-header {{ settings.requestIdHeader | word }} %[var(txn.request_id)]
      {% elif settings.accessLog === "json" || settings.accessLog && settings.accessLogFormat %}
          http-request set-var(txn.request_id) req.fhdr(X-Request-ID)
          http-request set-var(txn.request_id) uuid if !{ var(txn.request_id) -m reg ^[A-Za-z0-9_.:=+/@-]{1,128}$ }
      {% endif %}

  base-access-log:
    template: |
      {% if settings.accessLog %}
          log global
          {% if routing.logFormat %}
          {% include "base-own-log" %}
          {% elif settings.accessLog === "json" %}
          {% include "json-log" %}
          {% else %}
          log-format "%ci:%cp [%tr] %ft %b/%s %TR/%Tw/%Tc/%Tr/%Ta %ST %B %ts %{+Q}r route=%[str(),concat(,txn.rid),concat(,txn.k),concat(,txn.lookup,/?),map_beg({{ path("map", "ids") }},-){% if routing.features.waf.isOn %},concat(,txn.waf_note){% endif %}]"
          {% endif %}
          {% set percent = number(text(settings.accessLogPercent)) %}
          {% if percent < 0 || percent > 100 %}
          {% do fail("settings.accessLogPercent must be between 0 and 100") %}
          {% elif percent < 100 %}
          http-request set-var(txn.sampled) bool(true) if { req.hdr(traceparent) -m reg ^..-.{32}-.{16}-.[13579bdf] }
          http-after-response set-log-level {{ routing.records.quietLevel | word }} if { status ge 200 } { status lt 500 } !{ var(txn.sampled) -m found }{% if routing.records.traces %} !{ var(txn.span) -m found }{% endif %} { rand(1000000) ge {{ (percent * 10000).toFixed(0) }} }
          {% endif %}
      {% endif %}

  base-own-log:
    internal: true
    template: |
      {% for kept in routing.logFormat.request %}
          http-request set-var({{ kept.variable | raw }}) {{ kept.sample | raw }}
      {% endfor %}
      {% for kept in routing.logFormat.response %}
          http-after-response set-var({{ kept.variable | raw }}) {{ kept.sample | expr }}
      {% endfor %}
      {% if routing.logFormat.namesRoute %}
          http-after-response set-var(txn.log_route) str(),concat(,txn.rid),concat(,txn.k),concat(,txn.lookup,/?),map_beg({{ path("map", "ids") }})
      {% endif %}
          option dontlognull
          log-format {{ routing.logFormat.format | expr }}

  json-log:
    template: |
      {# HAProxy writes a value that is missing as null. 3.0 does not escape control characters, so "json" does. #}
          http-request set-var(txn.trace) req.hdr(traceparent)
          log-format "%{+json}o %(time)tr %(client)ci %(method)HM %(host)[var(txn.host),json] %(path)HPO %(version)HV %(status:sint)ST %(bytes:sint)B %(route)[str(),concat(,txn.rid),concat(,txn.k),concat(,txn.lookup,/?),map_beg({{ path("map", "ids") }},-)] %(backend)b %(server)s %(tls)sslv %(cipher)sslc %(sni)[ssl_fc_sni,json] %(id)[var(txn.request_id)] %(trace)[var(txn.trace),json] %(capture)[var(txn.capture),json] {% if routing.features.waf.isOn %}%(waf)[var(txn.waf_result)] {% endif %}%(end)ts %(request_ms:sint)TR %(queue_ms:sint)Tw %(connect_ms:sint)Tc %(response_ms:sint)Tr %(total_ms:sint)Ta"

  global-base-records:
    internal: true
    template: |
      {% if routing.records.isOn %}
          {# Process ids repeat in containers, and "rand" has no seed yet. #}
          set-var proc.worker date(0,us),mod(100000000)
      {% endif %}

  frontend-before-000-records:
    internal: true
    template: |
      {% if routing.records.isOn %}
      {% entries "route-labels", routing.routeLabels %}
          {% include "base-records" with {name: "requests", hasFormat: settings.accessLog || routing.records.hasFormat.requests} %}
          http-response set-var(txn.grpc_status) res.hdr_val(grpc-status)
      {% endif %}

  # For a frontend in mode tcp. `key` is the expression that finds its route in the map.
  base-connection-records:
    internal: true
    template: |
      {% if routing.records.isOn %}
          {% include "base-records" with {name: "connections", hasFormat: isLogged || routing.records.hasFormat.connections} %}
          tcp-request content set-var(txn.labels) {{ key | raw }},map_beg({{ path("map", "route-labels") }}),bytes(0,11)
      {% endif %}

  # Only `haptic haproxy` sets the variables. With the level "emerg", a HAProxy that was started without the FIFO writes nothing.
  # HAProxy ignores the quotes in the keywords. Copies of this library have a test that allows no "log-format" without an access log.
  base-records:
    internal: true
    formerly: ['217ab5eab38e']
    template: |
      {% set format = routing.records.format %}
      {% set options = {own: "len 3072 format raw", profile: "len 3072 format raw profile haptic-" + name, data: "len " + (routing.records.traces ? 2048 : routing.features.waf.isOn ? 384 : 256) + " format rfc5424"} %}
      {% if routing.records.hasRing %}
      .if defined(HAPTIC_RING) && version_before(3.5)
          log ring@haptic-records {{ options[format] | raw }} local7
      .else
      {% endif %}
          log fd@3 {{ options[format] | raw }} local7 "${HAPTIC_RECORDS-emerg}"
      {% if routing.records.hasRing %}
      .endif
      {% endif %}
      {% if format === "own" %}
          log-'format' {% include "base-record-format" with {name} %}
          {# A failed handshake takes a number, too. #}
          error-log-'format' {% include "base-record-format" with {name} %}
      {% else %}
          {# HAProxy logs nothing without a format of the frontend, and keeps method and bytes only if one of its formats has them. #}
          {% if !hasFormat %}
          log-'format' %B
          {% endif %}
          {% if format === "data" %}
          log-'format'-sd {% include "base-record-format" with {name} %}
          {% elif !routing.records.usesStructuredData %}
          log-'format'-sd %B{% if name === "requests" %}%HM{% endif %}
          {% endif %}
      {% endif %}

  base-record-format:
    internal: true
    formerly: ['c216930120e6']
    template: |-
      {% set late = routing.records.format === "profile" ? 1 : 0 %}
      {% if name === "requests" -%}
      "~@1 r{{ late }} %[var(proc.worker)] %lc %[var(txn.r),crc32,concat(:,txn.k),concat(,txn.lookup,/?),map_beg({{ path("map", "route-labels") }}),bytes(0,11)] %ST %[capture.req.method,bytes(0,8)] %ts %Tw %Tc %Tr %Ta %U %B %[var(txn.cause)] %[var(txn.grpc_status)] {% if routing.records.traces %}%[var(txn.span)]{% else %}-{% endif %}{% if routing.features.waf.isOn %} %[var(txn.waf_result),field(1,',',8)]{% endif %}"
      {%- else -%}
      "~@1 c{{ late }} %[var(proc.worker)].%[fe_id] %lc %[var(txn.labels)] - - %ts %Tw %Tc - %Tt %U %B - - -"
      {%- endif %}

  section-base-records:
    internal: true
    template: |
      {% if routing.records.isOn && routing.records.format === "profile" %}
      {% section "log profiles" %}
      {% for name in ["requests", "connections"] %}
      log-profile haptic-{{ name | word }}
          on any format {% include "base-record-format" with {name} %}
          {# An operator's do-log is no further request. #}
          {% for step in ["tcp-req-conn", "tcp-req-sess", "tcp-req-cont", "tcp-res-cont", "http-req", "http-res", "http-after-res"] %}
          on {{ step | word }} drop
          {% endfor %}
      {% endfor %}
      {% endsection %}
      {% endif %}

  # A thread drops its line if another one is writing to the same descriptor, but waits for a ring. agent/src/traffic/ring-file.ts
  # reads the file, and knows its layout up to HAProxy 3.4.
  section-base-ring:
    internal: true
    template: |
      {% if routing.records.isOn && routing.records.hasRing %}
      {% section "ring of records" %}
      .if defined(HAPTIC_RING) && version_before(3.5)
      ring haptic-records
          format {% if routing.records.format === "data" %}rfc5424{% else %}raw{% endif %}
          size 1048576
          {# HAProxy 3.2 warns of an empty word even in a block that it skips. #}
          backing-file "${HAPTIC_RING-none}"
      .endif
      {% endsection %}
      {% endif %}

  frontend-before-000-traces:
    internal: true
    template: |
      {% if routing.records.traces %}
      {% entry "trace-shares", "default", routing.records.share %}
      {% entries "trace-shares", routing.traceShares %}
          # --- traces
          {% if routing.records.continuesTraces %}
          acl trace-context req.fhdr(traceparent) -m reg ^(?!ff)(?!00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-|$)
          http-request set-var(txn.trace_parent) req.fhdr(traceparent) if trace-context { req.fhdr_cnt(traceparent) eq 1 }
          {% endif %}
          acl traced var(txn.span_id) -m found
          http-request set-var(txn.sent_parent) req.fhdr(traceparent)
          http-request set-var(txn.sent_state) req.fhdr(tracestate)
          http-request set-var(txn.trace_share) str(default),map_str_int({{ path("map", "trace-shares") }},0)
          {% include "base-trace-decision" with {when: ""} %}
      {% endif %}

  # Plain routes leave the frontend with their decision, so all requests are sampled before it. A route with a share takes that back.
  frontend-routed-010-traces:
    internal: true
    template: |
      {% if routing.records.traces %}
          acl own-share var(txn.route_share) -m found
          acl traced var(txn.span_id) -m found
          http-request set-var(txn.route_share) var(txn.r),map_str_int({{ path("map", "trace-shares") }}),set-var(txn.trace_share)
          http-request del-header traceparent if own-share traced
          http-request set-header traceparent %[var(txn.sent_parent)] if own-share traced { var(txn.sent_parent) -m found }
          http-request set-header tracestate %[var(txn.sent_state)] if own-share traced { var(txn.sent_state) -m found } !{ var(txn.trace_parent) -m found }
          {% for name in ["trace", "trace_id", "span", "span_id"] %}
          http-request unset-var(txn.{{ name | raw }}) if own-share traced
          {% endfor %}
          {% include "base-trace-decision" with {when: " own-share"} %}
      {% endif %}

  # agent/src/tracing/span.ts reads the fields of txn.span. A request that is not sampled keeps its headers.
  base-trace-decision:
    internal: true
    template: |
      {# The last digit of the flags is odd if the caller has sampled the request. #}
          http-request set-var(txn.trace_id) var(txn.trace_parent),field(2,-) if{{ when | raw }} { var(txn.trace_share) -m int gt 0 } { var(txn.trace_parent),bytes(54,1) -m str 1 3 5 7 9 b d f }
          http-request set-var(txn.trace_id) uuid,regsub(-,,g) if{{ when | raw }} !{ var(txn.trace_parent) -m found } { rand(1000000),sub(txn.trace_share) lt 0 }
          http-request set-var(txn.span_id) uuid,sha1,bytes(0,8),hex,lower if{{ when | raw }} { var(txn.trace_id) -m found }
          http-request set-var-fmt(txn.span) "%[var(txn.trace_id)],%[var(txn.span_id)],%[var(txn.trace_parent),field(3,-)],%[request_date(us)],%[src],%[ssl_fc],%[req.ver],%[var(txn.host),bytes(0,100),url_enc],%[var(txn.path),bytes(0,200),url_enc],%[req.fhdr(user-agent),bytes(0,160),url_enc]" if{{ when | raw }} traced
          http-request set-var-fmt(txn.trace) 00-%[var(txn.trace_id)]-%[var(txn.span_id)]-01 if{{ when | raw }} traced
          http-request set-header traceparent %[var(txn.trace)] if{{ when | raw }} traced
          http-request del-header tracestate if{{ when | raw }} traced !{ var(txn.trace_parent) -m found }

  global-base-shapes:
    internal: true
    template: |
      {% if routing.samplesRequests %}
          {# Not for each thread, since one command fetches the requests of all. #}
          lua-load {{ path("file", "shapes.lua") }}
      {% endif %}

  frontend-before-000-shapes:
    internal: true
    template: |
      {% if routing.samplesRequests %}
          http-request lua.haptic-shape if { rand(65536),sub(proc.shape_share) lt 0 } { ssl_fc,iif(yes,no),set-var(txn.shape_tls) -m found } { var(txn.p),concat(/,txn.host),map_str({{ path("map", "hosts") }},none),set-var(txn.shape_host) -m found }
      {% endif %}

  frontend-before-base-compression:
    internal: true
    template: |
      {% if length(settings.compressTypes ?? []) > 0 %}
          filter compression
          compression algo gzip
          {% for type in settings.compressTypes %}
          compression type {{ type }}
          {% endfor %}
      {% endif %}

  # A map holds the pages. Errors always read it, so that their first page needs no reload either. txn.own_page may name another entry
  # than that of the status.
  base-error-pages:
    template: |
      {% set usual = ["500", "502", "503", "504", "404"] %}
      {% set further = ["400", "401", "403", "405", "407", "408", "410", "413", "421", "422", "425", "429", "501"] %}
      {% set always = routing.features.hasOwnErrorFiles ? usual : usual.concat(further) %}
      {% include "base-error-lines" with {statuses: always} %}
      {% for status, page in settings.errorPages %}
          {% if length(page) > 12000 %}
          {% do fail("settings.errorPages." + status + " is longer than 12000 characters") %}
          {% endif %}
          {% memo status, page %}
          {% entry "error-pages", status, b64encode(page.trim().replaceAll("\n", " ")) %}
          {% endmemo %}
          {% if !always.includes(status) %}
          http-error status {{ status | word }} content-type text/html lf-string {% include "error-page" with {status} %}
          {% endif %}
      {% endfor %}

  # Makes HAProxy take its errors with these statuses from the map.
  base-error-lines:
    internal: true
    template: |
      {% set stock = {
        "500": ["Internal Server Error", "An internal server error occurred."],
        "502": ["Bad Gateway", "The server returned an invalid or incomplete response."],
        "503": ["Service Unavailable", "No server is available to handle this request: the Service has no endpoints that take it."],
        "504": ["Gateway Time-out", "The server didn't respond in time."],
        "404": ["Not Found", "The resource could not be found."],
        "400": ["Bad request", "Your browser sent an invalid request."],
        "401": ["Unauthorized", "You need a valid user and password to access this content."],
        "403": ["Forbidden", "Request forbidden by administrative rules."],
        "405": ["Method Not Allowed", "The resource does not support the method."],
        "407": ["Unauthorized", "You need a valid user and password to access this content."],
        "408": ["Request Time-out", "Your browser didn't send a complete request in time."],
        "410": ["Gone", "The resource is no longer available and will not be available again."],
        "413": ["Payload Too Large", "The request entity exceeds the maximum allowed."],
        "421": ["Misdirected Request", "Request sent to a non-authoritative server."],
        "422": ["Unprocessable Content", "The server cannot process the contained instructions."],
        "425": ["Too Early", "Your browser sent early data."],
        "429": ["Too Many Requests", "You have sent too many requests in a given amount of time."],
        "501": ["Not Implemented", "The server does not support the functionality required to fulfill the request."]
      } %}
      {% for status in statuses %}
      {% set title = stock[status][0] %}
      {% set cause = stock[status][1] %}
      {% memo status, title, cause %}
      {% set page = "<html><body><h1>" + status + " " + title + "</h1> " + cause + " </body></html>" %}
          http-error status {{ status | word }} content-type text/html hdr cache-control no-cache{% if status === "503" %} hdr haptic-reason %[be_name,nbsrv,bool,iif(,no-endpoints)]{% endif %} lf-string %[var(txn.own_page,{{ status | word }}),map_str({{ path("map", "error-pages") }},{{ b64encode(page) | arg }}),b64dec]
      {% endmemo %}
      {% endfor %}

  own-answer:
    template: |
      {# The error page of the status, or a line of text. #}
          http-request return status {{ status | word }} content-type text/html lf-string {% include "error-page" with {status} %} if { var(txn.own_page,{{ status | word }}),map_str({{ path("map", "error-pages") }}) -m found }
          http-request return status {{ status | word }} content-type text/plain string "{{ text }}\n"

  # Tells the kind of a 503, but names no object. A route with features gets here unfinished if one of its steps has failed.
  base-unavailable:
    internal: true
    formerly: ['82abb04f0d64']
    template: |
      {% set texts = {
        closed: "closed: a guard of this route is invalid or cannot run",
        quarantined: "quarantined: the definition of this route was refused",
        "no-endpoints": "no backend: the route has no endpoints"
      } %}
          http-request set-var(txn.cause) str(closed) if { var(txn.r) -m end ||closed } or { var(txn.stage) -m found }
          http-request set-var(txn.cause) str(quarantined) if { var(txn.r) -m end ||quarantined }
          http-request set-var(txn.cause,ifnotset) str(no-endpoints)
          http-after-response set-header haptic-reason %[var(txn.cause)] if { var(txn.cause) -m found }
          {% for cause, text in texts %}
          http-request return status 503 content-type text/plain string "{{ text }}\n" if { var(txn.cause) -m str {{ cause | word }} } !{ var(txn.own_page,503),map_str({{ path("map", "error-pages") }}) -m found }
          {% endfor %}
          {% include "own-answer" with {status: "503", text: "no backend"} %}

  # Closes a route whose guard cannot run, if the condition `when` holds.
  base-closed:
    internal: true
    formerly: ['f74f896c51c8']
    template: |
      {# The stock page of "deny" would speak of endpoints. #}
          http-request return status 503 hdr haptic-reason closed content-type text/html lf-string {% include "error-page" with {status: "503"} %} if {{ when | raw }} { var(txn.own_page,503),map_str({{ path("map", "error-pages") }}) -m found }
          http-request return status 503 hdr haptic-reason closed content-type text/plain string "closed: a guard of this route is invalid or cannot run\n" if {{ when | raw }}

  error-page:
    template: |-
      "%[var(txn.own_page,{{ status | word }}),map_str({{ path("map", "error-pages") }}),b64dec]"

  builtin-backends:
    template: |
      {% section "builtin backends" %}
      backend _404 from base
          {% include "profile-*" with {backend: {name: "_404", profile: ""}} %}
          {% include "own-answer" with {status: "404", text: "no route"} %}
      backend _500 from base
          {% include "profile-*" with {backend: {name: "_500", profile: ""}} %}
          {% include "own-answer" with {status: "500", text: "invalid backend reference"} %}
      backend _503 from base
          {% include "profile-*" with {backend: {name: "_503", profile: ""}} %}
          {% include "base-unavailable" %}
      # code|scheme|host|port|mode|segments of the matched prefix|path; an empty part is taken from the request.
      backend _redirect from base
          {% include "profile-*" with {backend: {name: "_redirect", profile: ""}} %}
          {% include "base-sent-target" %}
          http-request set-var(txn.a) var(txn.rid),map_str({{ path("map", "redirects") }})
          http-request set-var-fmt(txn.ls) %[ssl_fc,iif(https,http)]
          {% if settings.trustedProxies !== "any" %}
          http-request set-var(txn.ls) str(https) if { req.hdr(X-Forwarded-Proto) -m str https }
          {% endif %}
          http-request set-var(txn.ls) var(txn.a),field(2,|) if { var(txn.a),field(2,|) -m len gt 0 }
          http-request set-var(txn.lh) var(txn.host)
          http-request set-var(txn.lh) var(txn.a),field(3,|) if { var(txn.a),field(3,|) -m len gt 0 }
          http-request set-var(txn.lo) var(txn.a),field(4,|)
          http-request set-var(txn.lp) path
          http-request set-var(txn.ln) var(txn.a),field(6,|)
          http-request set-var(txn.lq) var(txn.a),field(7,|)
          http-request set-var-fmt(txn.lp) %[var(txn.lq)] if { var(txn.a),field(5,|) -m str full }
          http-request set-var-fmt(txn.lp) %[var(txn.lq)]%[var(txn.ln),concat(,txn.path),lua.below] if { var(txn.a),field(5,|) -m str prefix }
          http-request set-var(txn.lp) str(/) if { var(txn.lp) -m len 0 }
          http-request set-var-fmt(txn.lp) %[var(txn.lp)]?%[query] if { query -m len gt 0 }
          http-request set-var-fmt(txn.loc) %[var(txn.ls)]://%[var(txn.lh)]%[var(txn.lo)]%[var(txn.lp)]
          http-request redirect location %[var(txn.loc)] code 301 if { var(txn.a),field(1,|) -m str 301 }
          http-request redirect location %[var(txn.loc)] code 302 if { var(txn.a),field(1,|) -m str 302 }
          http-request redirect location %[var(txn.loc)] code 303 if { var(txn.a),field(1,|) -m str 303 }
          http-request redirect location %[var(txn.loc)] code 307 if { var(txn.a),field(1,|) -m str 307 }
          http-request redirect location %[var(txn.loc)] code 308 if { var(txn.a),field(1,|) -m str 308 }
          http-request return status 500 content-type text/plain string "invalid redirect\n"
      {% endsection %}

  # "profile-*" is included in every backend, also the built-in ones; `backend` is {name, profile, …}. The memo reuses the text
  # while `backend` is the same object, so "profile-*" may read only `backend`, settings and haproxy.
  backends:
    template: |
      {% for backend in routing.backends %}
      {% memo backend %}
      {% if backend.external %}
      {% section "backend " + backend.name, backend.objects %}
      backend {{ backend.name | word }} from base
          {% include "profile-*" with {backend} %}
          {% include "base-sent-target" %}
          server external {{ backend.external.host }}:{{ backend.port }} resolvers system resolve-prefer {{ settings.externalNameFamily }} init-addr none{% for word in backend.external.keywords %} {{ word }}{% endfor %}
      {% endsection %}
      {% else %}
      {% set zones = settings.topologyHints ? backend.zones ?? [] : [] %}
      {% for zone in zones %}
      {% entry "zones", zone.name, zone.name %}
      {% endfor %}
      {% for part in [backend].concat(zones) %}
      {% backend {name: part.name, from: "base", servers: part.servers, objects: backend.objects} %}
          {% if backend.sticky %}
          balance source
          hash-type consistent
          {% else %}
          balance roundrobin
          {% endif %}
          {% include "profile-*" with {backend} %}
          {% include "base-sent-target" %}
      {% endbackend %}
      {% endfor %}
      {% endif %}
      {% endmemo %}
      {% endfor %}

  section-resolvers:
    template: |
      {% if settings.externalNames %}
      {% section "resolvers system" %}
      resolvers system
          parse-resolv-conf
          accepted_payload_size 8192
      {% endsection %}
      {% endif %}

  # A copy of router.lua from the first release lacks two converters that the frontend calls.
  global-base-first-router:
    internal: true
    template: |
      {% if routing.features.hasFirstRouter %}
          lua-load-per-thread {{ path("file", "first-router.lua") }}
      {% endif %}

files:
  tables.lua:
    internal: true
    formerly: ['27ea5df9cfed']
    template: |
      {% verbatim %}
      do -- tables.lua
      -- Searches the maps of routes, for router.lua and readings.lua. Each thread has its own state. docs/project/haproxy.md describes the maps.
      -- luacheck: globals tables
      local hostm = Map.new("maps/hosts.map", Map._str)
      local pathm = Map.new("maps/paths.map", Map._beg)
      local listm = Map.new("maps/lists.map", Map._str)

      -- Compiled lists by id. An id is a digest of the content, so entries never become outdated. A thread empties its cache
      -- when it exceeds this estimated number of bytes.
      local CACHE_BYTES = 8 * 1024 * 1024
      local RULE_BYTES, CONDITION_BYTES, ITEM_BYTES = 250, 400, 16
      local DEEPEST_LIST = 4
      local UNDECIDED = {}
      local DELIMITERS = { ["%"] = "%25", ["&"] = "%26", ["="] = "%3D", ["+"] = "%2B", [" "] = "+" }
      local cache, cached = {}, 0

      local function dec(s)
        return (s:gsub("%%(%x%x)", function(x) return string.char(tonumber(x, 16)) end))
      end
      local function qdec(s) return dec((s:gsub("+", " "))) end
      local function regex(p)
        local ok, re = Regex.new(p, true) -- an invalid pattern disables its own rule only
        return ok and re or nil
      end

      -- HAProxy reports a search that reaches its limit as a mismatch, so a guarding pattern also has to prove its mismatches.
      -- An invalid one decides no value that begins with its literal start.
      local function guard(c, pattern)
        local body = pattern:match("%^(.*)")
        c.guards, c.re = true, regex("(*LIMIT_MATCH=50000)^" .. body)
        c.absent = c.re and regex("(*LIMIT_MATCH=50000)^(?!" .. body .. ")")
        if c.absent then return end
        core.Warning(("a rule with access checks answers 503, because PCRE refuses %q"):format(body))
        local start, rest = body:lower():match("^[(?:i)^]*(/[%w/_-]*)(.*)")
        c.start = (not start or rest:find("|")) and "" or start:sub(1, rest:find("^[*?{]") and -2 or -1)
      end
      local function guarded_match(c, v)
        if c.start then return v:lower():sub(1, #c.start) == c.start and UNDECIDED end
        return c.re:exec(v) or not c.absent:exec(v) and UNDECIDED
      end

      -- cond = m=METHOD | p~regex | h:name=value | h:name~regex | q:name=value | q:name~regex  (values percent-encoded)
      -- "!" as the second character marks a regex of a rule with access checks.
      local function condition(text)
        local subject, op, x = text:match("^([^=~]+)([=~])(.*)$")
        local kind, name = subject:sub(1, 1), dec(subject:sub(3))
        local c = { kind = kind }
        if subject:sub(2, 2) == "!" then
          guard(c, dec(x))
        elseif op == "~" then
          c.re = regex(dec(x))
          c.dead = not c.re
        else
          c.x = dec(x)
        end
        c.key = kind == "h" and "\n" .. name:lower() .. ": " or "&" .. name .. "="
        c.decoded_key = kind == "q" and name:find("[^%w._~-]") and "&" .. name:gsub("[%%&=+ ]", DELIMITERS) .. "="
        return c
      end

      -- list = rule { "," rule };  rule = [ cond { "&" cond } ] ">" route value  |  "@" list id
      local lists
      local function compile(text, depth)
        local out, bytes = {}, #text
        for rule in text:gmatch("[^,]+") do
          if rule:sub(1, 1) == "@" then
            for _, r in ipairs(depth < DEEPEST_LIST and lists(rule:sub(2), depth + 1) or {}) do
              out[#out + 1] = r
            end
          else
            local conds, value = rule:match("^([^>]*)>(.*)$")
            local r = { value = dec(value) }
            for cond in conds:gmatch("[^&]+") do
              r[#r + 1] = condition(cond)
            end
            out[#out + 1] = r
            bytes = bytes + RULE_BYTES + CONDITION_BYTES * #r
          end
        end
        return out, bytes + ITEM_BYTES * #out
      end
      lists = function(id, depth)
        local l = cache[id]
        if l then return l end
        local text = listm:lookup(id)
        if not text then return nil end
        local bytes
        l, bytes = compile(text, depth)
        if cached + bytes > CACHE_BYTES then
          cache, cached = {}, 0
        end
        cache[id], cached = l, cached + bytes
        return l
      end

      -- req is { sig, headers = offset of the header lines in sig, method, path, query }
      local function query_value(key, q)
        local _, b = q:find(key, 1, true)
        return b and qdec(q:sub(b + 1, q:find("&", b, true) - 1)) -- the first parameter of that name
      end
      -- The frontend decodes only letters, digits and "._~-". With the other escapes decoded too, a name has one spelling.
      local IN_QUERY = { ["20"] = "+" }
      for code = 0x21, 0xff do
        IN_QUERY[("%02X"):format(code)] = string.char(code):match("[^%w%%&=+]")
      end
      local function parameter(c, req)
        local q = "&" .. req.query .. "&"
        if not c.decoded_key then return query_value(c.key, q) end
        req.decoded_query = req.decoded_query or q:gsub("%%(%x%x)", IN_QUERY)
        return query_value(c.decoded_key, req.decoded_query) or query_value(c.key, q)
      end
      local function header_value(key, req)
        local sig = req.sig
        local _, b = sig:find(key, req.headers, true)
        if not b then return nil end
        local v = sig:sub(b + 1, sig:find("\r", b, true) - 1)
        _, b = sig:find(key, b, true)
        while b do
          v = v .. "," .. sig:sub(b + 1, sig:find("\r", b, true) - 1)
          _, b = sig:find(key, b, true)
        end
        return v
      end
      local function holds(c, req)
        if c.dead then return false end
        local v
        if c.kind == "m" then
          v = req.method
        elseif c.kind == "p" then
          v = req.path
        elseif c.kind == "q" then
          v = parameter(c, req)
        else
          v = header_value(c.key, req)
        end
        if not v then return false end
        if c.guards then return guarded_match(c, v) end
        if c.re then return (c.re:match(v)) end
        return v == c.x
      end

      local function hostval(port, host)
        local v = hostm:lookup(port .. "/" .. host)
        if v then return v end
        if #host <= 253 then
          local d, one = host, true
          while true do
            local i = d:find(".", 1, true)
            if not i then break end
            d = d:sub(i + 1)
            v = one and hostm:lookup(port .. "/~." .. d) or hostm:lookup(port .. "/*." .. d)
            if v then return v end
            one = false
          end
        end
        return hostm:lookup(port .. "/*") or "-"
      end

      -- The value of the first rule of the list whose conditions hold. A request that may belong to a guarded rule reaches no other.
      local function decide(id, req)
        for _, r in ipairs(lists(id, 0) or {}) do
          local hit = true
          for j = 1, #r do
            local result = holds(r[j], req)
            if result ~= true then hit = result end
            if not hit then break end
          end
          if hit then return hit == UNDECIDED and "_503|||closed" or r.value end
        end
        return nil
      end

      -- The route value of a table for a request, or nil.
      local function search(name, req)
        local v = pathm:lookup(name .. req.path .. "/?")
        -- "?<list id>|"
        if v and v:byte() == 63 then return decide(v:match("^%?([^|]+)"), req) end
        return v
      end

      -- The digits of an escape -> its spelling in the keys of the maps, unless it stays as it is
      local printable = {}
      for code = 0x21, 0x7e do
        printable[("%02X"):format(code)] = string.char(code)
      end
      for _, delimiter in ipairs({ "2F", "3F", "23", "25" }) do
        printable[delimiter] = nil
      end
      local function decoded(hex) return printable[hex] or #hex < 2 and "%25" .. hex end

      tables = { of_host = hostval, search = search, decoded = decoded, paths = pathm }
      end
      {% endverbatim %}

  readings.lua:
    internal: true
    template: |
      local MODE = {{ json(settings.ambiguousPaths) }}
      {% verbatim %}
      do -- readings.lua
      -- Applications differ in whether %2F, a backslash, ";" and a second decoding separate segments. A path is served only if none of its
      -- readings leads to a guard that its route lacks. docs/concepts/requests.md explains it, and guards/reading-tables.ts writes the entries.
      -- luacheck: read globals tables MODE
      -- luacheck: globals readings
      readings = {}
      local MOST_READINGS, MOST_BYTES = 64, 128 * 1024

      local unreserved = {}
      for code = 0x21, 0x7e do
        local character = string.char(code)
        unreserved[("%02X"):format(code)] = character:match("[%w._~-]")
      end

      local function replacing(pattern, replacement)
        return function(path) return (path:gsub(pattern, replacement)) end
      end
      local upper_escapes = replacing("%%%x%x", string.upper)
      local without_parameters = replacing(";[^/]*", "")
      local function decoded_again(path) return upper_escapes((path:gsub("%%(%x%x)", unreserved):gsub("%%25", "%%"))) end

      -- What HAProxy's percent-decode-unreserved and percent-to-uppercase do, for a target with a "%" that begins no escape.
      local function unreserved_of(hex) return unreserved[hex:upper()] end
      core.register_converters("normal-escapes", function(target) return upper_escapes((target:gsub("%%(%x%x)", unreserved_of))) end)

      local SEPARATORS = {
        without_parameters,
        replacing("\\", "/"),
        replacing("%%2F", "/"),
        replacing("%%5C", "/"),
        without_parameters,
        function(path) return without_parameters((path:gsub("%%3B", ";"))) end,
        replacing(";.*", ""),
        replacing("%%00.*", ""),
        function(path) return (path:gsub("%%3F.*", ""):gsub("%%23.*", "")) end,
      }
      -- An application may take or leave each step.
      local STEPS = { table.unpack(SEPARATORS) }
      STEPS[#STEPS + 1] = decoded_again
      table.move(SEPARATORS, 1, #SEPARATORS, #STEPS + 1, STEPS)

      local function add(list, value)
        if not list[value] then
          list[#list + 1], list[value] = value, true
        end
      end

      local function kept_or_decoded(hex) return not unreserved[hex] and tables.decoded(hex) end
      local function spelled(path, decoder)
        path = path:gsub("%%(%x?%x?)", decoder)
        if path:find("/.", 1, true) then path = path:gsub("/([^/]+)", { ["."] = "/" }) end
        return (path:gsub("//+", "/"))
      end

      -- Every way to read a path that a server gets, spelled as the keys of the maps are; nil if there are too many.
      function readings.of(sent)
        local forms, found = {}, {}
        add(forms, upper_escapes(sent))
        for _, step in ipairs(STEPS) do
          for index = 1, #forms do
            add(forms, step(forms[index]))
          end
          if #forms > MOST_READINGS or #forms * #sent > MOST_BYTES then return nil end
        end
        for _, form in ipairs(forms) do
          add(found, spelled(form, tables.decoded))
          add(found, spelled(form, kept_or_decoded))
        end
        return found
      end

      function readings.climbs(path) return (path .. "/"):find("/../", 1, true) end

      local function search(names, request, path)
        request.path = path
        for _, name in ipairs(names) do
          local value = tables.search(name, request)
          if value then
            local namespace, mode, has, needs, services, route = value:match("^([^|]*)|=%x*|([^|]*)|([^|]*)|([^|]*)|([^|]*)|(.*)$")
            -- The search for a guarded regular expression may be undecided.
            if not namespace then return { value = value, has = "", needs = "undecided:", services = "*", route = "" } end
            return { value = value, namespace = namespace, mode = mode, has = has, needs = needs, services = services, route = route }
          end
        end
      end

      -- The route of a request on a host with guards, or nil. Its field `guarded` says whether its namespace has guards there, and `find(path)`
      -- searches the routes of that namespace.
      function readings.route_of(txn)
        local host = tables.of_host(txn:get_var("txn.p"), txn:get_var("txn.host") or "")
        if not host:find("^[^|]*!") then return nil end
        local names, own = {}, {}
        for name in host:gmatch("|([^|]+)") do
          names[#names + 1] = "!" .. name
        end
        local fetch = txn.f
        local request = { sig = "\n" .. fetch:req_hdrs(), headers = 1, method = fetch:method(), query = fetch:query() or "" }
        local chosen = search(names, request, txn:get_var("txn.lookup") or "")
        if not chosen or not chosen.namespace then return nil end
        for _, name in ipairs(names) do
          local table_name, guarded = (tables.paths:lookup(name .. "@" .. chosen.namespace .. "?") or ""):match("^([^|]+)|(.*)$")
          own[#own + 1], chosen.guarded = table_name, chosen.guarded or guarded == "guarded"
        end
        function chosen.find(path) return search(own, request, path) end
        return chosen
      end

      -- The names of the guards of another route that the chosen one lacks, as a set; nil if there are none.
      function readings.lacking(chosen, other)
        if not other or other.value == chosen.value then return nil end
        local names
        for guard, name in other.needs:gmatch("(([^:,]+):%x*)") do
          if not ("," .. chosen.has .. ","):find("," .. guard .. ",", 1, true) then
            names = names or {}
            names[name] = true
          end
        end
        return names
      end

      local REFUSED = select(2, Regex.new([[[;\\]|%(00|2[DEF]|3[0-9]|4[1-9A-F]|5[0-9ACF]|6[1-9A-F]|7[0-9AE]|(?![0-9A-F]{2}))]], true))

      -- Why the request is refused, or nil.
      local function objection(txn)
        local chosen = readings.route_of(txn)
        local mode = chosen and (chosen.mode ~= "" and chosen.mode or MODE)
        if not chosen or not chosen.guarded and chosen.mode ~= "refuse" or mode == "allow" and MODE == "allow" then return nil end
        local path = txn.f:path()
        -- An operator's copy of features-http.lua may not try its rules on each reading.
        local refuses = mode == "refuse" or features and not features.denial
        if refuses and REFUSED:exec(path) then return 'this route takes no paths with ";", a backslash or escaped separators' end
        local is_unchanged = path == txn:get_var("txn.normal"):match("^[^?]*")
        local all = readings.of(is_unchanged and txn:get_var("txn.sent"):match("^[^?]*") or path)
        if not all then return "servers can read it in too many ways" end
        for _, reading in ipairs(mode == "allow" and {} or all) do
          if readings.climbs(reading) then return 'servers can read a part of it as ".."' end
          if readings.lacking(chosen, chosen.find(reading)) then return "servers can read it as a path with other access rules" end
        end
        txn:set_var("txn.readings", table.concat(all, "\n"))
      end

      -- The variable stays set after an error, which refuses the request.
      core.register_action("readings", { "http-req" }, function(txn)
        local why = objection(txn)
        if why then
          txn:set_var("txn.ambiguous", why)
        else
          txn:unset_var("txn.ambiguous")
        end
      end)
      end
      {% endverbatim %}

  router.lua:
    template: |
      {% verbatim %}
      do -- router.lua
      -- Routes requests that need more than one lookup: wildcard and default hosts, less specific tables, conditions.
      -- Converters over one string; each thread has its own state. docs/project/haproxy.md describes the maps.
      -- luacheck: read globals tables
      collectgarbage("generational")

      -- "<port>/<sni>" -> TLS context
      core.register_converters("ctx", function(s)
        local port, host = s:match("^([^/]*)/(.*)$")
        return port and tables.of_host(port, host):match("^[^|!]+") or "-"
      end)

      -- A normalised path -> the path as the keys of the maps spell it. Clients differ in which characters they escape, so all
      -- printable ones are decoded, except "/", "?", "#" and "%". A "%" that begins no escape becomes "%25".
      -- HAProxy 3.4 drops a result that is longer than its buffer, so the end of such a path is cut off.
      core.register_converters("lookup", function(path) return path:gsub("%%(%x?%x?)", tables.decoded):sub(1, #path + 500) end)

      -- "<n>/a/b/c" -> the path below its first n segments, for redirects that replace a prefix
      core.register_converters("below", function(s)
        local n, rest = s:match("^(%d*)(.*)$")
        for _ = 1, tonumber(n) or 0 do
          rest = rest:match("^/[^/]*(.*)$") or ""
        end
        return rest
      end)

      -- "<port>\t<method>\t<path>?[query]\n<host>\n<headers>" -> "<TLS context>[!] <table> <route value>"
      -- A host cannot hold a line feed, so no part of a request can imitate another one.
      core.register_converters("route", function(sig)
        local port, method, path, query, host, headers = sig:match("^([^\t]*)\t([^\t]*)\t([^?\n]*)%?([^\n]*)\n([^\n]*)()\n")
        if not port then return "- - _404" end
        local req = { sig = sig, headers = headers, method = method, path = path, query = query }
        local hv = tables.of_host(port, host)
        local ctx = hv:match("^[^|]+")
        for tab in hv:gmatch("|([^|]+)") do
          local v = tables.search(tab, req)
          if v then return ctx .. " " .. tab .. " " .. v end
        end
        return ctx .. " - _404"
      end)
      end
      {% endverbatim %}

  body-limit.lua:
    template: |
      {% verbatim %}
      do -- body-limit.lua
      -- Applies txn.max_body to request bodies without Content-Length, which no rule can measure.
      local BodyLimit = { id = "body limit", flags = filter.FLT_CFG_FL_HTX }
      BodyLimit.__index = BodyLimit
      function BodyLimit:new() return setmetatable({}, BodyLimit) end
      -- While a filter reads one direction of a stream, HAProxy holds back the other one unless a filter reads that, too.
      function BodyLimit:http_headers(txn, msg)
        if msg:is_resp() then
          if self.reads and not self.ended then filter.register_data_filter(self, msg.channel) end
          return
        end
        local limit = tonumber(txn:get_var("txn.max_body")) or 0
        self.left = limit > 0 and limit or math.huge
        -- The filter that limits the bandwidth reads the response.
        self.reads = (limit > 0 or txn:get_var("txn.bandwidth")) and not txn.f:req_hdr("content-length")
        if self.reads then filter.register_data_filter(self, msg.channel) end
      end
      function BodyLimit:http_payload(txn, msg)
        if msg:is_resp() or self.ended then return end -- what follows the end belongs to a WebSocket
        self.ended = msg:eom()
        -- input() also counts trailers, which come with the end.
        self.left = self.left - (self.ended and #(msg:body() or "") or msg:input())
        if self.left < 0 then txn:done({ status = 413, headers = { connection = { "close" } } }) end
      end
      core.register_filter("body-limit", BodyLimit, function(limit) return limit end)
      end
      {% endverbatim %}

  forwarded-for.lua:
    internal: true
    template: |
      {% verbatim %}
      do -- forwarded-for.lua
      -- The headers of a request -> all values of X-Forwarded-For as one list
      core.register_converters("forwarded-for", function(headers)
        local values = {}
        for value in ("\n" .. headers):gmatch("\nx%-forwarded%-for: ([^\r]*)") do
          values[#values + 1] = value
        end
        return table.concat(values, ", ")
      end)
      end
      {% endverbatim %}

  route-metrics.json:
    internal: true
    reloadOnChange: false
    template: |
      {{ json({
        metrics: routing.records.isOn && routing.records.traffic.metrics,
        maxRoutes: routing.records.traffic.maxRoutes,
        nginxMetrics: routing.records.traffic.nginxMetrics,
        nginxClass: routing.records.traffic.nginxClass,
        tracing: routing.records.traces,
        logsPlan: (routing.logFormat?.format ?? "").includes("proc.plan")
      }) }}

  shapes.lua:
    internal: true
    template: |
      {% verbatim %}
      do -- shapes.lua
      -- Keeps the sampled requests until the agent fetches them. agent/src/shapes/line.ts reads the lines.
      local ALL, PER_SECOND, BURST = 65536, 25, 100
      local lines, requests, since, names = {}, 0, 0, {}

      local function escape(character) return ("%%%02X"):format(character:byte()) end
      local function word(text, longest) return "=" .. (text or ""):sub(1, longest):gsub("[^!-$&-~]", escape) end

      -- Whether the path may have several readings. Escapes of a blank and of bytes above ASCII have one.
      local function is_ambiguous(sent) return sent:match("^[^?]*"):gsub("%%20", ""):gsub("%%[89A-Fa-f]%x", ""):find("[%%;\\]") end

      core.register_action("haptic-shape", { "http-req" }, function(txn)
        local share = txn:get_var("proc.shape_share") or 0
        if share < 1 then return end
        local scheme = txn:get_var("txn.shape_tls") == "yes" and "https"
          or txn.f:req_hdr("x-forwarded-proto", -1) == "https" and "proxied"
          or "http"
        local line = {
          ALL / share,
          scheme,
          (txn:get_var("txn.shape_host") == "none" and "other" or "served") .. (is_ambiguous(txn:get_var("txn.sent") or "") and "?" or ""),
          word(txn:get_var("txn.p"), 32),
          word(txn:get_var("txn.host"), 254),
          word(txn.f:method(), 32),
          word(txn:get_var("txn.lookup"), 513),
        }
        local watched = names
        for name, values in pairs(next(watched) and txn.http:req_get_headers() or {}) do
          if watched[name] then line[#line + 1] = name .. word(watched[name] == "value" and table.concat(values, ",", 0) or "", 257) end
        end
        lines[#lines + 1] = table.concat(line, " ")
        requests = requests + ALL / share
        -- This bounds the list, also if no agent fetches it.
        if #lines % BURST == 0 then txn:set_var("proc.shape_share", share // 2) end
      end)

      -- The argument lists headers: "a" for the value, "!a" for its presence alone. The first call starts the sampling, and ":stop" ends it.
      core.register_cli({ "haptic-shapes" }, "haptic-shapes [HEADERS]: fetch the sampled requests", function(applet, _, list)
        local taken, count, watched, time = lines, requests, {}, core.now()
        local now = time.sec + time.usec / 1e6
        local seconds = math.max(now - since, 1)
        for mark, name in (list or ""):gmatch("(!?)([^,!]+)") do
          watched[name] = mark == "" and "value" or "presence"
        end
        lines, requests, since, names = {}, 0, now, watched
        local share = math.ceil(ALL * math.min(1, PER_SECOND * seconds / math.max(count, 1)))
        applet:set_var("proc.shape_share", list == ":stop" and 0 or share)
        if #taken > 0 then applet:send(table.concat(taken, "\n") .. "\n") end
      end)
      end
      {% endverbatim %}

  first-router.lua:
    internal: true
    template: |
      {% if routing.features.hasFirstRouter %}
      {% verbatim %}
      do -- first-router.lua
      -- The converters "lookup" and "below" of router.lua, for a copy of it that has neither.
      local function decoded(hex)
        if #hex < 2 then return "%25" .. hex end
        return string.char(tonumber(hex, 16)):match("^[^%c /?#%%\128-\255]")
      end
      core.register_converters("lookup", function(path) return path:gsub("%%(%x?%x?)", decoded):sub(1, #path + 500) end)
      core.register_converters("below", function(s)
        local count, rest = s:match("^(%d*)(.*)$")
        return rest:match("^" .. ("/[^/]*"):rep(tonumber(count) or 0) .. "(.*)$") or ""
      end)
      end
      {% endverbatim %}
      {% endif %}

validationTests:
  base-without-routes:
    description: Without routes, the configuration is valid and every request is answered 404.
    settings:
      listeners: { i80: { bind: ':80' } }
      accessLog: false
    assertions:
      - { type: haproxy_valid }
      - { type: contains, target: haproxy.cfg, pattern: '^    bind :80 name i80$' }
      - { type: contains, target: haproxy.cfg, pattern: '^backend _404 from base$' }
      - { type: not_contains, target: haproxy.cfg, pattern: 'log-format' }
      - { type: equals, target: 'map:paths', expected: '' }
      - { type: deterministic }
      - type: routes
        request: { host: nobody.test, path: / }
        expect: { backend: _404, status: 404 }

  base-settings:
    description: The settings for the access log, readiness, metrics, timeouts, limits, error pages, proxies and the default backend take effect.
    settings:
      listeners: { i80: { bind: ':80' } }
      accessLog: true
      readiness: { bind: ':8404' }
      metrics: { bind: ':8405' }
      # HAProxy itself would read 1m30s as one minute.
      timeouts: { client: 7s, server: 1m30s }
      errorPages: { 404: '<p>Not here</p>' }
      trustedProxies: [10.0.0.0/8, 'fd00::/8']
      limits: { body: 1M, headerBytes: 31k, connectionsPerClient: 100 }
      accessLogPercent: 10
      requestIdHeader: X-Request-ID
      topologyHints: true
      defaultBackend: shop/rest:80
    fixtures:
      services:
        - { apiVersion: v1, kind: Service, metadata: { name: rest, namespace: shop }, spec: { ports: [{ port: 80 }] } }
    assertions:
      - { type: haproxy_valid }
      - { type: contains, target: haproxy.cfg, pattern: 'txn\.max_body.* int\(1048576\)$' }
      - { type: contains, target: haproxy.cfg, pattern: '^backend shop_rest_80 ' }
      - { type: contains, target: haproxy.cfg, pattern: 'log-format .*map_beg\(maps/ids\.map,-\)' }
      - { type: contains, target: haproxy.cfg, pattern: '^    bind :8404$' }
      - { type: contains, target: haproxy.cfg, pattern: '^    timeout client 7s$' }
      - { type: contains, target: haproxy.cfg, pattern: '^    timeout server 90000ms$', needs: { defaults: haproxyTime }, description: HAProxy gets durations such as 1m30s in its own notation. }
      - { type: contains, target: haproxy.cfg, pattern: '^    acl trusted-proxy src .*fd00::/8$', needs: { frontend: client-address }, description: settings.trustedProxies takes effect. }
      - { type: contains, target: haproxy.cfg, pattern: '^    http-request return status 404 content-type text/html ', needs: { builtin-backends: own-answer }, description: Requests without a route get the error page. }
      - { type: contains, target: 'map:error-pages', pattern: '^404 PHA\+Tm90IGhlcmU8L3A\+$', needs: { frontend: error-page }, description: settings.errorPages takes effect. }
      - type: routes
        description: settings.limits.body takes effect.
        needs: { frontend: frontend-before-, backends: profile-, builtin-backends: profile- }
        request: { host: nobody.test, path: /, method: POST, headers: { content-length: '1048577' } }
        expect: { status: 413 }
      - type: routes
        request: { path: /, bind: ':8404' }
        expect: { status: 200 }
      - type: routes
        description: settings.metrics takes effect.
        needs: { frontend: settings.metrics }
        request: { path: /metrics, bind: ':8405' }
        expect: { status: 200 }
