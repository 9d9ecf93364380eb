templateSnippets:
  features-proxy-headers:
    template: |
      {% include "features-nginx-headers" with {when: "proxy-headers"} %}

  # The headers that applications behind nginx expect, for requests that meet the condition `when`.
  features-nginx-headers:
    internal: true
    formerly: ['1e30745d4ed2']
    template: |
      {# One search of the names spares most requests the removals. #}
          http-request set-var(txn.odd_names) bool(true) if {{ when | raw }} { req.hdr_names -m reg [^a-z0-9,-]|proxy|forwarded-[fh] }
          {% set removes = "{ var(txn.odd_names) -m found }" %}
          {# Applications read "_" and "." in a name as "-", so such headers could pass for protected ones. #}
          http-request del-header [^a-z0-9{% if settings.features.keepUnderscores %}_{% endif %}-]|^proxy$ -m reg if {{ removes | raw }}
          {% if settings.trustedProxies === "any" %}
          {% include "base-original-headers" with {when: removes} %}
          {% else %}
          http-request del-header X-Forwarded-For if {{ removes | raw }}
          {% endif %}
          {% include "features-nginx-values" with {name: "nginx", when, isUsual: false} %}

  # A usual request has at most one X-Forwarded-For and an X-Forwarded-Port, and no other header that these two snippets remove, replace or keep.
  features-nginx-values:
    internal: true
    template: |
      {% set put = isUsual ? "add-header" : "set-header" %}
      {% set noId = isUsual ? "" : " !{ req.fhdr(X-Request-ID) -m len gt 0 }" %}
      {% set unvouched = when + " !{ var(txn.proxy) -m found } or " + when %}
          {% if isUsual %}
          http-request del-header X-Forwarded-For if {{ when | raw }} { req.fhdr(X-Forwarded-For),set-var(txn.fast_chain) -m found }
          {% if settings.trustedProxies === "any" %}
          http-request add-header X-Original-Forwarded-For %[var(txn.fast_chain)] if { var(txn.fast_chain) -m found }
          {% endif %}
          {% endif %}
          http-request {{ put | word }} X-Real-IP %[src] if {{ when | raw }}
          http-request {{ put | word }} X-Request-ID %[var(txn.request_id)] if { var(txn.request_id) -m found } {{ (when + noId) | raw }}
          http-request {{ put | word }} X-Request-ID %[uuid] if {{ (when + (noId || " !{ var(txn.request_id) -m found }")) | raw }}
          http-request {{ put | word }} X-Forwarded-Scheme %[req.hdr(X-Forwarded-Proto),set-var(txn.forwarded_scheme)] if {{ when | raw }}
          http-request {{ put | word }} X-Scheme %[var(txn.forwarded_scheme)] if {{ when | raw }}
          http-request {{ put | word }} X-Forwarded-Host %[req.fhdr(host,1)] if {{ (isUsual ? when : unvouched + " !{ req.hdr(X-Forwarded-Host) -m found }") | raw }}
          {% if !isUsual && settings.features.forwardedHost && length(settings.trustedProxies) > 0 && settings.trustedProxies !== "any" %}
          http-request set-header X-Forwarded-Host %[var(txn.front),set-var(txn.new_host)] if {{ when | raw }} { var(txn.front) -m found }
          {% endif %}
          acl {{ name | word }}.https var(txn.forwarded_scheme) -m str https
          http-request set-header X-Forwarded-Port %[acl({{ name | word }}.https),iif(443,80)] if {{ unvouched | raw }} !{ req.hdr(X-Forwarded-Port) -m found }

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
