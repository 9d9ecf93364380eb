templateSnippets:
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
          http-request del-header X-Forwarded-For
          {# CGI and its heirs read "_" in a name as "-". #}
          http-request del-header ^(x[-_]forwarded[-_].*|x[-_]real[-_]ip|forwarded)$ -m reg if !{ var(txn.proxy) -m found }
      {% endif %}

  base-request-id:
    template: |
      {% if settings.requestIdHeader %}
          http-request set-var(txn.request_id) req.fhdr({{ settings.requestIdHeader | word }})
          http-request set-var(txn.request_id) uuid if !{ var(txn.request_id) -m reg ^[A-Za-z0-9_.:=+/@-]{1,128}$ }
          http-request set-header {{ settings.requestIdHeader | word }} %[var(txn.request_id)]
          http-after-response set-header {{ settings.requestIdHeader | word }} %[var(txn.request_id)]
      {% elif settings.accessLog === "json" %}
          http-request set-var(txn.request_id) uuid
      {% endif %}
