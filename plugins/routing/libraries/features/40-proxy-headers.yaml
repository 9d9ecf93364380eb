templateSnippets:
  features-proxy-headers:
    template: |
      {# The headers that applications behind nginx expect. #}
          acl via-proxy var(txn.proxy) -m found
          acl over-https req.hdr(X-Forwarded-Proto) -m str https
          acl has-id req.fhdr(X-Request-ID) -m len gt 0
          {# Applications read "_" and "." in a name as "-", so such headers could pass for protected ones. #}
          http-request del-header [^a-z0-9-] -m reg if proxy-headers { req.hdr_names -m reg [^a-z0-9,-] }
          http-request del-header Proxy if proxy-headers
          {% if settings.trustedProxies === "any" %}
          {% include "base-original-headers" with {when: "{ var(txn.arrived) -m found } proxy-headers"} %}
          {% endif %}
          http-request del-header X-Forwarded-For if proxy-headers
          http-request set-header X-Real-IP %[src] if proxy-headers
          http-request set-header X-Request-ID %[var(txn.request_id)] if { var(txn.request_id) -m found } proxy-headers !has-id
          http-request set-header X-Request-ID %[uuid] if proxy-headers !has-id
          http-request set-header X-Forwarded-Scheme %[req.hdr(X-Forwarded-Proto)] if proxy-headers
          http-request set-header X-Scheme %[req.hdr(X-Forwarded-Proto)] if proxy-headers
          http-request set-header X-Forwarded-Host %[req.fhdr(host)] if proxy-headers !via-proxy or proxy-headers !{ req.hdr(X-Forwarded-Host) -m found }
          http-request set-header X-Forwarded-Port %[acl(over-https),iif(443,80)] if proxy-headers !via-proxy or proxy-headers !{ req.hdr(X-Forwarded-Port) -m found }
