templateSnippets:
  # Lua and _relay reach backends through _internal, so that these requests get balancing, checks, TLS and kept connections.
  section-features-internal:
    template: |
      {% section "frontend _internal" %}
      {% set cache = routing.features.cache %}
      {# HAProxy keeps no response that the frontend of the client compresses, so the cache gets it compressed from a second one. #}
      {% set compresses = cache && length(settings.compressTypes ?? []) > 0 %}
      {% for frontend in compresses ? ["_internal", "_compress"] : ["_internal"] %}
      frontend {{ frontend | word }} from base
          {% if frontend === "_compress" %}
          bind unix@{{ haproxy.paths.workerSocket | word }}.c mode 600
          {% include "features-compression-of-all" %}
          {% else %}
          bind unix@{{ haproxy.paths.workerSocket | word }}.i mode 600
          {% include "features-compression-filter" %}
          {% endif %}
          timeout client 12d
          {% include "base-error-lines" with {statuses: routing.features.hasOwnErrorFiles ? [] : ["502", "503", "504"]} %}
          http-request set-src req.hdr_ip(x-haptic-source,-1)
          http-request set-dst req.fhdr(x-haptic-connection),word(1,' ')
          http-request set-dst-port req.fhdr(x-haptic-connection),word(2,' ')
          http-request set-src-port req.fhdr(x-haptic-connection),word(3,' ')
          http-request set-var(txn.t) req.fhdr(x-haptic-backend)
          http-request set-var(txn.server) req.fhdr(x-haptic-server)
          http-request set-var(txn.r) req.fhdr(x-haptic-route)
          {# Requests with a route come from clients, whose headers must not choose a server. #}
          http-request set-var(txn.probe) req.fhdr(x-haptic-probe) if !{ var(txn.r) -m found }
          http-request set-var(txn.named) var(txn.probe)
          http-request set-var(txn.server_name) req.fhdr(x-haptic-nameless) if { var(txn.probe) -m found }
          acl backs-off var(txn.r),{# field flags #} -m sub K
          http-request set-var(txn.request) req.fhdr(x-haptic-request) if backs-off
          http-request set-var(txn.called) req.fhdr(x-haptic-called) if !{ var(txn.r) -m found }
          http-request set-var(txn.time_left) req.hdr_val(x-haptic-timeout) if !{ var(txn.r) -m found }
          http-request del-header x-haptic- -m beg
          http-request set-var(txn.rid) var(txn.r),{# field routeId #}
          http-request set-var(txn.host) req.hdr(host),host_only,lower,rtrim(.)
          {% include "base-normalise" %}
          http-request set-var(txn.server_timeout) int({{ routing.features.callTimeout | word }}) if !{ var(txn.r) -m found }
          http-request set-var(txn.server_timeout) var(txn.time_left) if { var(txn.time_left) -m int lt {{ routing.features.callTimeout | word }} }
          {% include "features-timeouts" %}
          http-request track-sc3 var(txn.request),sha1 table _backoff if backs-off
          http-request lua.before-attempt if backs-off
          {% include "features-called-route" %}
          http-response set-var(txn.answered) bool(true)
          http-after-response set-header x-haptic-error 1 if !{ var(txn.answered) -m found } { status ge 400 }
          {# After a retry, the answer to a probe may come from another server. #}
          http-after-response set-header x-haptic-error 1 if { var(txn.probe) -m found } !{ srv_name,strcmp(txn.probe) eq 0 }
          http-after-response lua.after-attempt if backs-off
          {% include "base-use-zone" %}
          {% if !haproxy.supports.runtimeBackends %}
          use_backend %[var(txn.t),map_str({{ path("map", "spares") }})] if { var(txn.t),map_str({{ path("map", "spares") }}) -m found }
          {% endif %}
          use_backend %[var(txn.t)]
          default_backend _503
      {% endfor %}
      {% for name in cache ? ["_relay", "_backoff", "_cache"] : ["_relay", "_backoff"] %}
      {% set caches = cache && name !== "_relay" %}
      backend {{ name | word }} from base
          {% if caches %}
          filter cache _responses
          {% endif %}
          {% if name === "_backoff" %}
          stick-table type binary len 20 size 100k expire 1d store http_req_cnt
          retries 100
          retry-on 425
          http-request set-header x-haptic-request %[date(0,ms)]/%[uuid]
          http-response lua.restore-status
          {% endif %}
          {% if name !== "_cache" && $byteCount(settings.limits.body) === 0 && !routing.features.countsInFrontend %}
          filter lua.body-limit
          {% endif %}
          option forwardfor header x-haptic-source
          timeout server 12d
          timeout tunnel 12d
          filter bwlim-out bandwidth default-limit 1m default-period 1s
          http-request set-header x-haptic-backend %[var(txn.target)]
          http-request set-header x-haptic-connection "%[dst] %[dst_port] %[src_port]"
          http-request set-header x-haptic-route %[var(txn.r)]
          http-request set-timeout server var(txn.r),{# field requestTimeout #} if { var(txn.r),{# field requestTimeout #} -m len gt 0 }
          {% include "base-sent-target" %}
          http-response set-bandwidth-limit bandwidth limit var(txn.bandwidth) if { var(txn.bandwidth) -m found }
          http-response set-var(txn.own_error) res.hdr(x-haptic-error)
          {% for status, cause in {"502": "bad-response", "503": "connect-failed", "504": "timeout"} %}
          http-response set-var(txn.cause) str({{ cause | word }}) if { var(txn.own_error) -m found } { status {{ status | word }} }
          {% endfor %}
          http-response set-var(txn.cause) str(queue-full) if { var(txn.own_error) -m found } { res.hdr(haptic-reason) -m str queue-full }
          http-response del-header x-haptic-error
          {% if caches %}
          {% include "features-cache-rules" %}
          {% endif %}
          use-server http2 if { req.hdr(content-type) -m beg application/grpc }
        {# Indented less, so that validation tests which count the servers of Services do not count these. #}
        {% if caches && compresses %}
        server http1 unix@{{ haproxy.paths.workerSocket | word }}.c
        server http2 unix@{{ haproxy.paths.workerSocket | word }}.c proto h2 weight 0
        {% else %}
        server http1 unix@{{ haproxy.paths.workerSocket | word }}.i
        server http2 unix@{{ haproxy.paths.workerSocket | word }}.i proto h2 weight 0
        {% endif %}
      {% endfor %}
      {% if settings.externalNames %}
      # txn.server is "scheme name port".
      backend _external from base
          timeout server {{ routing.features.callTimeout }}ms
          http-request set-var(txn.name) var(txn.server),word(2,' ')
          http-request set-var(txn.address) var(txn.name),ipmask(32,128) if { var(txn.name) -m reg :|^[0-9.]+$ }
          http-request do-resolve(txn.address,system,ipv4) var(txn.name) if !{ var(txn.address) -m found }
          http-request deny deny_status 503 if !{ var(txn.address) -m found }
          http-request set-dst var(txn.address)
          http-request set-dst-port var(txn.server),word(3,' ')
          use-server https if { var(txn.server) -m beg https }
        server http {% include "features-external-address" %}
        server https {% include "features-external-address" %} weight 0 ssl verify required ca-file @system-ca sni var(txn.name) no-ssl-reuse
      {% endif %}
      {% endsection %}

  # A call to a host that HAPTIC serves gets the guards, rewrites and headers of the route, which the controller has chosen.
  features-called-route:
    internal: true
    template: |
      {# The last rules for requests in _internal. #}
          http-request allow if !{ var(txn.called) -m found }
          http-request set-var(txn.r) var(txn.called)
          http-request set-var(txn.rid) var(txn.r),{# field routeId #}
          http-request set-var(txn.target) var(txn.r),{# field backend #}
      {# A refusal by the route is its answer. #}
          http-request set-var(txn.answered) bool(true)
      {# The call needs no redirect to HTTPS. #}
          http-request set-var(txn.scheme) req.fhdr(x-forwarded-proto)
          http-request set-header X-Forwarded-Proto https
          http-request set-var(txn.stage) str(early)
          http-request lua.features
          http-request set-header X-Forwarded-Proto %[var(txn.scheme)] if { var(txn.scheme) -m found }
          http-request allow if { var(txn.stage) -m found }
          http-request set-var(txn.stage) str(request)
          http-request lua.features
          http-request allow if { var(txn.stage) -m found }
          http-request set-pathq %[path] if { var(txn.drops_query) -m found }
          http-request unset-var(txn.answered)
          http-request set-var(txn.t) var(txn.target)
          http-after-response set-header x-haptic-error 1 if { var(txn.called) -m found } { res.fhdr(haptic-reason) -m found }

  # This address stands for the one that set-dst chose. With any other, all calls outside the cluster go there.
  features-external-address:
    template: 0.0.0.0:0

files:
  features-calls.lua:
    template: |
      local SOCKET = {{ json("unix@" + haproxy.paths.workerSocket + ".i") }}
      local TIMEOUT_SECONDS = {{ routing.features.callTimeout }} / 1000 + 1
      local HEADER_BYTES = {{ routing.features.hasOwnBufferSize ? 15360 : $byteCount(settings.limits.headerBytes) }}
      local OTHER_NAMESPACES = {{ settings.features.otherNamespaces === true }}
      local LISTED_SERVICES = {{ json("," + routing.features.listedServices.join(",") + ",") }}
      local spares = {{ !haproxy.supports.runtimeBackends }} and Map.new("maps/spares.map", Map._str)
      {# lua calls.lua #}
      {# lua call-sockets.lua #}
      {# lua mirrors/step.lua #}

  features-attempts.lua:
    template: |
      {# lua backoff/step.lua #}
