templateSnippets:
  features-proxy-headers:
    template: |
      {# The headers that applications behind nginx expect. #}
          acl via-proxy var(txn.proxy) -m found
          http-request del-header _ -m sub if proxy-headers
          http-request del-header Proxy if proxy-headers
          http-request set-header X-Original-Forwarded-For %[req.fhdr(X-Forwarded-For)] if proxy-headers { req.fhdr(X-Forwarded-For) -m found }
          http-request del-header X-Forwarded-For if proxy-headers
          http-request set-header X-Real-IP %[src] if proxy-headers
          http-request set-header X-Request-ID %[uuid] if proxy-headers !{ req.fhdr(X-Request-ID) -m found }
          http-request set-header X-Forwarded-Scheme %[req.hdr(X-Forwarded-Proto)] if proxy-headers
          http-request set-header X-Scheme %[req.hdr(X-Forwarded-Proto)] if proxy-headers
          http-request set-header X-Forwarded-Host %[req.fhdr(host)] if proxy-headers !via-proxy or proxy-headers !{ req.hdr(X-Forwarded-Host) -m found }
          http-request set-header X-Forwarded-Port %[acl(came-by-https),iif(443,80)] if proxy-headers !via-proxy or proxy-headers !{ req.hdr(X-Forwarded-Port) -m found }
