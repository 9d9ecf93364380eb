templateSnippets:
  # txn.arrived keeps the headers of a request with forwarding headers, because later rules replace these.
  base-client-headers:
    internal: true
    template: |
      {# Headers with this prefix steer HAPTIC's own frontends. #}
          http-request del-header x-haptic- -m beg
          {# A further proxy would remove the headers that Connection names, also those that HAProxy sets. #}
          http-request set-header Connection upgrade if { req.hdr(connection) -m str -i upgrade }
          http-request del-header Connection if !{ req.hdr(connection) -m str upgrade }
          http-request set-var(txn.arrived) req.hdrs if { req.hdr_names -m sub forwarded real }

  # Addresses in X-Forwarded-For are read from the last one on. HAProxy adds the client's address again when it forwards the request.
  client-address:
    template: |
      {% if settings.trustedProxies !== "any" %}
          {% if length(settings.trustedProxies) > 0 %}
          {% for network in settings.trustedProxies %}
          acl trusted-proxy src {{ network }}
          {% endfor %}
          http-request set-var(txn.proxy) bool(true) if trusted-proxy
          {# No proxy vouches for what stands before an entry that is no address, such as "unknown". #}
          {% for hop in range(1, 6) %}
          http-request set-src req.hdr_ip(X-Forwarded-For,-{{ hop | word }}) if trusted-proxy {% for at in range(1, hop + 1) %}{ req.hdr(X-Forwarded-For,-{{ at | word }}),ipmask(0,0) -m found } {% endfor %}{ req.hdr_cnt(X-Forwarded-For) ge {{ hop }} }
          {% endfor %}
          {% endif %}
          acl forwarded req.hdr_names -m sub forwarded real
          {% include "base-original-headers" with {when: "{ var(txn.arrived) -m found }"} %}
          http-request del-header X-Forwarded-For
          {# CGI and its heirs read "_" in a name as "-". #}
          http-request del-header ^(x[-_.]forwarded[-_.].*|x[-_.]real[-_.]ip|forwarded)$ -m reg if !{ var(txn.proxy) -m found } forwarded
      {% endif %}

  base-original-headers:
    internal: true
    template: |
      {# X-Original-Forwarded-For and -Host are the headers as they arrived, never the client's own ones of these names. #}
          http-request del-header ^x[-_.]original[-_.]forwarded[-_.](for|host)$ -m reg if {{ when | raw }}
          http-request set-header X-Original-Forwarded-For %[req.fhdr(X-Forwarded-For)] if {{ when | raw }} { req.fhdr_cnt(X-Forwarded-For) eq 1 }
          http-request set-header X-Original-Forwarded-For %[req.hdrs,lua.forwarded-for] if {{ when | raw }} { req.fhdr_cnt(X-Forwarded-For) gt 1 }
          http-request set-header X-Original-Forwarded-Host %[req.fhdr(X-Forwarded-Host,1)] if {{ when | raw }} { req.fhdr(X-Forwarded-Host) -m found }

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
      {% elif settings.accessLog === "json" %}
          http-request set-var(txn.request_id) req.fhdr(X-Request-ID)
          http-request set-var(txn.request_id) uuid if !{ var(txn.request_id) -m reg ^[A-Za-z0-9_.:=+/@-]{1,128}$ }
      {% endif %}

files:
  forwarded-for.lua:
    internal: true
    template: |
      {# lua forwarded-for.lua #}
