templateSnippets:
  # HAProxy cannot jump. So the common requests of light routes (plugins/routing/src/features/fast/light.ts) have an exit of their own,
  # before the rules that they do not need. Any other request goes on unchanged.
  base-exit-light-routes:
    internal: true
    template: |
      {% if routing.fastTier.light %}
          # --- light routes
          {# An operator's ACL of the same name would widen one of these, so they have a dot. #}
          {% include "features-fast-room" with {name: "light"} %}
          acl light.edits var(txn.fast) -m end |_light
          acl light.proxied var(txn.fast) -m end |_proxied
          acl light.whole internal.htx.has_eom -m bool
          acl light.empty req.body_len eq 0
          acl light.secure var(txn.secure) -m str yes
          acl light.http req.hdr(X-Forwarded-Proto,-1) -m str http
          acl light.https req.hdr(X-Forwarded-Proto,-1) -m str https
          acl light.scheme acl(!tls,light.http)
          acl light.scheme acl(samesni,light.https)
          acl light.name acl(!tls)
          acl light.name acl(samesni)
          {# Without these names, "features-nginx-headers" would remove nothing and keep nothing. #}
          acl light.taken req.hdr_names -m reg [^a-z0-9,-]|proxy|forwarded-(?!proto)|scheme|real-ip|request-id
          acl light.exit acl(light.proxied,light.whole,light.empty,!light.secure,light.scheme,!light.taken)
          acl light.exit acl(light.edits,light.whole,light.empty,!light.secure,light.name,light.served,light.fits)
          {# The step is last, since it changes a request that passes. #}
          acl light.stepped var(txn.fast) -m end |_stepped
          acl light.step lua.fast-step,set-var(txn.fast_step) -m int 1
          acl light.exit acl(light.stepped,light.whole,light.empty,!light.secure,light.name,light.served,light.fits,light.step)
          http-request unset-var(txn.fast) if { var(txn.r),map_str({{ path("map", "fast-features") }}),set-var(txn.fast) -m found } !light.exit
          {% include "features-fast-lines" with {rules: routing.fastRules.light} %}
          http-request allow if { var(txn.fast),field(1,|),set-var(txn.t) -m found } { var(txn.r),field(2,|),set-var(txn.rid) -m found } { var(txn.fast) -m end |_light |_stepped }
          {# Only proxied requests still have the variable. #}
          acl light.left var(txn.fast) -m found
          http-request add-header X-Real-IP %[src] if light.left
          http-request add-header X-Request-ID %[var(txn.request_id)] if { var(txn.request_id) -m found } light.left
          http-request add-header X-Request-ID %[uuid] if light.left !{ var(txn.request_id) -m found }
          http-request add-header X-Forwarded-Host %[req.fhdr(host,1)] if light.left
          {% include "features-fast-lines" with {rules: routing.fastRules.schemeHeaders} %}
          http-request allow if light.proxied
      {% endif %}
