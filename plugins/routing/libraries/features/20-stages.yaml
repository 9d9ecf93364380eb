templateSnippets:
  # txn.r has the fields of plugins/routing/src/features/route-value.ts.
  frontend-routed-100-features:
    template: |
      {% entries "features", routing.features.programs %}
          # --- features that answer before the redirect to https
          http-request set-var(txn.flags,ifnotempty) var(txn.r),{# field flags #}
          acl featured var(txn.flags) -m found
          http-request allow if !featured !{ var(txn.secure) -m str yes }
          {# acls of flags #}
          acl unfinished var(txn.stage) -m found
          {# Any client can claim this, so no feature that protects may depend on it. #}
          acl grpc-stream req.fhdr(content-type,1) -m beg application/grpc
          acl came-by-https req.hdr(X-Forwarded-Proto) -m str https
          http-request set-var(txn.t) str(_404) if plain-only tls
          http-request allow if plain-only tls
          http-request set-log-level {{ routing.records.quietLevel | word }} if quiet
          http-request set-var(txn.target) var(txn.r),{# field backend #}
          http-request set-var(txn.max_body,ifnotempty) var(txn.r),{# field maxBody #}
          http-request set-var(txn.hsts,ifnotempty) var(txn.r),{# field hsts #},url_dec if tls
          http-request set-var(txn.too_large) bool(true) if { req.hdr_val(content-length),sub(txn.max_body) gt 0 } { var(txn.max_body) -m int gt 0 } featured or counts-body { req.body_len,sub(txn.max_body) gt 0 }
          http-request set-var(txn.stage) str(early) if answers-early or { var(txn.too_large) -m found } or own-https { var(txn.secure) -m str yes } or forces-https !came-by-https
          {% include "features-stage" %}

  frontend-routed-300-features:
    template: |
      {# Not for a route without features that nothing has redirected. #}
          http-request allow if !featured
          # --- features that guard and change the request
          http-request set-src var(txn.source)
          http-request set-var-fmt(txn.counted) "%[var(txn.r),{# field object #}] %[src,ipmask(32,64)]" if limited
          http-request track-sc3 var(txn.counted),sha1 table _limits if limited
          http-request set-var(txn.stage) str(limits) if limited
          {% include "features-stage" %}
          http-request sc-set-gpt(0,3) var(txn.bucket0) if limited { var(txn.bucket0) -m found }
          http-request sc-set-gpt(1,3) var(txn.bucket1) if limited { var(txn.bucket1) -m found }
          {% include "features-enforced-buckets" %}
          {% include "features-waf" %}
          {% include "features-proxy-headers" %}
          http-request wait-for-body time {{ settings.timeouts.client | haproxyTime }} if needs-body !grpc-stream
          http-request set-var(txn.stage) str(request) if edits-request
          {% include "features-stage" %}
          http-request set-pathq %[path] if edits-request { var(txn.drops_query) -m found }
          {% include "features-timeouts" %}
          http-request set-var(txn.t) var(txn.target)
          http-request set-var(txn.t) str(_relay) if relayed
          {% include "features-body-count" %}
          http-request set-var(txn.t) str(_backoff) if backs-off !{ var(txn.target) -m beg _ }
          http-response lua.feature-errors if replaces-errors
          http-after-response set-header Strict-Transport-Security %[var(txn.hsts)] if { var(txn.hsts) -m len gt 1 }
          http-after-response lua.feature-response if edits-response

  features-stage:
    template: |
      {# HAProxy goes on after an error in Lua. A stage unsets txn.stage at its end; otherwise the request leaves for _503. #}
          http-request lua.features if unfinished
          http-request allow if unfinished
