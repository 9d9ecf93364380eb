templateSnippets:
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

files:
  forwarded-for.lua:
    internal: true
    template: |
      {# lua forwarded-for.lua #}
