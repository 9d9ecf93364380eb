maps:
  # The value of a route with features -> "<backend>|" and the values for their fast rules
  fast-features: { match: str, value: str, layer: leaf, internal: true }

templateSnippets:
  # The rules of plugins/routing/src/features/fast. A request without txn.fast has no entry or has failed a check, and goes on to Lua.
  frontend-routed-050-fast:
    internal: true
    formerly: ['ed1242cd1cac']
    template: |
      {% if routing.fastTier.features %}
      {% entries "fast-features", routing.fastFeatures %}
      {% entries "fast-features", routing.fastSteps %}
          # --- features without Lua
          http-request allow if !{ var(txn.t) -m str _503 } !{ var(txn.secure) -m str yes }
          http-request set-var(txn.fast) var(txn.r),map_str({{ path("map", "fast-features") }}) if !{ var(txn.enters_guard) -m found }
          {% include "features-fast-lines" with {rules: routing.fastRules.checks} %}
          {% include "features-fast-room" with {name: "fast"} %}
          http-request unset-var(txn.fast) if { var(txn.fast),param(_server,|) -m found } !{ acl(fast.served,fast.fits) } or { var(txn.secure) -m str yes }
          {% if $byteCount(settings.limits.body) > 0 %}
          http-request unset-var(txn.fast) if { var(txn.max_body) -m int gt 0 } { req.hdr_val(content-length),sub(txn.max_body) gt 0 }
          {% endif %}
          {# The last check, since it changes a request that passes. It may have failed at the exit of light routes. #}
          acl fast.failed var(txn.fast_step) -m found
          acl fast.step lua.fast-step -m int 1
          http-request unset-var(txn.fast) if { var(txn.fast),param(_step,|) -m found } !{ acl(!fast.failed,fast.step) }
          {% include "features-fast-lines" with {rules: routing.fastRules.before} %}
          {% include "features-nginx-headers" with {when: "{ var(txn.fast_proxied) -m found }"} %}
          {% include "features-fast-lines" with {rules: routing.fastRules.after} %}
          {% include "features-forwarded-host" %}
          http-request allow if { var(txn.fast),field(1,|),set-var(txn.t) -m found }
      {% endif %}

  frontend-routed-999-fast-responses:
    internal: true
    template: |
      {% if routing.fastTier.features %}
          http-after-response allow if !{ var(txn.fast),param(_responses,|) -m found }
          {# As in Lua, a header that does not fit is left out. #}
          http-after-response strict-mode off
          {% include "features-fast-lines" with {rules: routing.fastRules.responses} %}
      {% endif %}

  # Defines the ACLs NAME.served and NAME.fits.
  features-fast-room:
    internal: true
    template: |
      {# Lua answers 503 without a server, and 431 if a change does not fit into the buffer. #}
          acl {{ name | word }}.served var(txn.fast),field(1,|),nbsrv gt 0
          {% if !haproxy.supports.runtimeBackends %}
          acl {{ name | word }}.served var(txn.fast),field(1,|),map_str({{ path("map", "spares") }}),nbsrv gt 0
          {% endif %}
          acl {{ name | word }}.fits internal.htx.free gt 4000

  features-fast-lines:
    internal: true
    formerly: ['82d828664694']
    template: |
      {% set quiet = "set-log-level " + routing.records.quietLevel %}
      {% memo rules, quiet %}
      {% for line in rules %}
          {{ line.replaceAll("set-log-level silent", quiet) | raw }}
      {% endfor %}
      {% endmemo %}
