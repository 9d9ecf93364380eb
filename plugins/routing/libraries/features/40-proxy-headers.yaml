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
          http-request del-header [^a-z0-9{% if settings.features.keepUnderscores %}_{% endif %}-] -m reg if {{ removes | raw }} { req.hdr_names -m reg [^a-z0-9,-] }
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
          {% if settings.features.forwardedHost && length(settings.trustedProxies) > 0 && settings.trustedProxies !== "any" %}
          http-request set-header X-Forwarded-Host %[var(txn.front),set-var(txn.new_host)] if {{ when | raw }} { var(txn.front) -m found }
          {% endif %}
          acl over-https var(txn.forwarded_scheme) -m str https
          http-request set-header X-Forwarded-Port %[acl(over-https),iif(443,80)] if {{ when | raw }} !{ var(txn.proxy) -m found } or {{ when | raw }} !{ req.hdr(X-Forwarded-Port) -m found }

  frontend-routed-030-forwarded-host:
    internal: true
    template: |
      {% if settings.features.forwardedHost && length(settings.trustedProxies) > 0 && settings.trustedProxies !== "any" %}
          http-request set-var(txn.front) req.hdr(X-Forwarded-Host,1) if { var(txn.proxy) -m found } { req.hdr(X-Forwarded-Host,1) -m reg ^[][A-Za-z0-9_.:-]{1,260}$ }
          http-request set-var(txn.own_host) req.fhdr(host,1) if { var(txn.front) -m found }
      {% endif %}

  # After the auth services, which decide by the host that was routed. A route that sets Host itself keeps it.
  features-forwarded-host:
    internal: true
    template: |
      {% if settings.features.forwardedHost && length(settings.trustedProxies) > 0 && settings.trustedProxies !== "any" %}
          http-request set-header Host %[var(txn.new_host)] if { var(txn.new_host) -m found } { req.fhdr(host,1),strcmp(txn.own_host) eq 0 }
      {% endif %}

  frontend-routed-950-forwarded-host:
    internal: true
    template: |
      {% include "features-forwarded-host" %}
