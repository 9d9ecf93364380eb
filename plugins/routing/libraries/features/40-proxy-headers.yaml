templateSnippets:
  features-proxy-headers:
    template: |
      {% include "features-nginx-headers" with {when: "proxy-headers"} %}

  # The headers that applications behind nginx expect, for requests that meet the condition `when`.
  features-nginx-headers:
    internal: true
    template: |
      {# One search of the names spares most requests the removals. #}
          http-request set-var(txn.odd_names) bool(true) if {{ when | raw }} { req.hdr_names -m reg [^a-z0-9,-]|proxy|forwarded-[fh] }
          {% set removes = "{ var(txn.odd_names) -m found }" %}
          {# Applications read "_" and "." in a name as "-", so such headers could pass for protected ones. #}
          http-request del-header [^a-z0-9-] -m reg if {{ removes | raw }} { req.hdr_names -m reg [^a-z0-9,-] }
          http-request del-header Proxy if {{ removes | raw }}
          {% if settings.trustedProxies === "any" %}
          {% include "base-original-headers" with {when: removes} %}
          {% else %}
          http-request del-header X-Forwarded-For if {{ removes | raw }}
          {% endif %}
          http-request set-header X-Real-IP %[src] if {{ when | raw }}
          http-request set-header X-Request-ID %[var(txn.request_id)] if { var(txn.request_id) -m found } {{ when | raw }} !{ req.fhdr(X-Request-ID) -m len gt 0 }
          http-request set-header X-Request-ID %[uuid] if {{ when | raw }} !{ req.fhdr(X-Request-ID) -m len gt 0 }
          http-request set-header X-Forwarded-Scheme %[req.hdr(X-Forwarded-Proto),set-var(txn.forwarded_scheme)] if {{ when | raw }}
          http-request set-header X-Scheme %[var(txn.forwarded_scheme)] if {{ when | raw }}
          http-request set-header X-Forwarded-Host %[req.fhdr(host,1)] if {{ when | raw }} !{ var(txn.proxy) -m found } or {{ when | raw }} !{ req.hdr(X-Forwarded-Host) -m found }
          acl over-https var(txn.forwarded_scheme) -m str https
          http-request set-header X-Forwarded-Port %[acl(over-https),iif(443,80)] if {{ when | raw }} !{ var(txn.proxy) -m found } or {{ when | raw }} !{ req.hdr(X-Forwarded-Port) -m found }
