templateSnippets:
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

files:
  body-limit.lua:
    template: |
      {# lua body-limit.lua #}
