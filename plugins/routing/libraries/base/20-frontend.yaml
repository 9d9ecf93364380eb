templateSnippets:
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
