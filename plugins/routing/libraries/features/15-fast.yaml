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
          {# Only these three give work to the response rules from here on. #}
          http-after-response allow if !{ var(txn.flags) -m found } !{ var(txn.hsts) -m found } !{ var(txn.fast),param(_responses,|) -m found }
          http-request allow if !{ var(txn.t) -m str _503 } !{ var(txn.secure) -m str yes }
          http-request set-var(txn.fast) var(txn.r),map_str({{ path("map", "fast-features") }}) if !{ var(txn.enters_guard) -m found } !{ var(txn.fast_tried) -m found }
          {% include "features-fast-lines" with {rules: routing.fastRules.checks} %}
          {% include "features-fast-tests" with {name: "fast"} %}
          {# The step is last, since it changes a request that passes. #}
          http-request unset-var(txn.fast) if { var(txn.fast) -m found } !{ acl(!fast.secure,fast.room,fast.small,fast.step) }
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

  # The ACLs NAME.* for the tests that belong to no single feature.
  features-fast-tests:
    internal: true
    template: |
      {# Lua answers 503 without a server, and 431 if a change does not fit into the buffer. #}
          acl {{ name | word }}.served var(txn.fast),field(1,|),nbsrv gt 0
          {% if !haproxy.supports.runtimeBackends %}
          acl {{ name | word }}.served var(txn.fast),field(1,|),map_str({{ path("map", "spares") }}),nbsrv gt 0
          {% endif %}
          acl {{ name | word }}.fits internal.htx.free gt 4000
          acl {{ name | word }}.needs-room var(txn.fast),param(_server,|) -m found
          acl {{ name | word }}.room acl(!{{ name | word }}.needs-room)
          acl {{ name | word }}.room acl({{ name | word }}.served,{{ name | word }}.fits)
          acl {{ name | word }}.secure var(txn.secure) -m str yes
          {% if $byteCount(settings.limits.body) > 0 %}
          acl {{ name | word }}.limited var(txn.max_body) -m int gt 0
          acl {{ name | word }}.large req.hdr_val(content-length),sub(txn.max_body) gt 0
          acl {{ name | word }}.small acl(!{{ name | word }}.limited)
          acl {{ name | word }}.small acl(!{{ name | word }}.large)
          {% else %}
          acl {{ name | word }}.small always_true
          {% endif %}
          acl {{ name | word }}.needs-step var(txn.fast),param(_step,|) -m found
          acl {{ name | word }}.step acl(!{{ name | word }}.needs-step)
          acl {{ name | word }}.step lua.fast-step -m int 1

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
