templateSnippets:
  # HAProxy cannot jump. So the common requests of common routes (plugins/routing/src/features/fast/exit.ts) meet their fast rules here,
  # before the rules that they do not need. Any other request goes on unchanged.
  base-exit-features:
    internal: true
    template: |
      {% if routing.fastTier.features %}
          # --- the early exit of routes with features
          http-request set-var(txn.fast) var(txn.r),map_str({{ path("map", "fast-features") }}) if !tls or samesni
          {# An operator's ACL of the same name would widen one of these, so they have a dot. #}
          {% include "features-fast-lines" with {rules: routing.fastRules.exitChecks} %}
          {% include "features-fast-tests" with {name: "exit"} %}
          acl exit.whole internal.htx.has_eom -m bool
          acl exit.empty req.body_len eq 0
          acl exit.body acl(exit.whole,exit.empty)
          acl exit.body acl(exit._body,exit.small)
          {# Only requests with one of these names need all rules of "features-nginx-headers". #}
          acl exit.unusual req.hdr_names -m reg [^a-z0-9,-]|proxy|scheme|real-ip|request-id|forwarded-(host|for.*forwarded-for){% if settings.trustedProxies === "any" %}|original-forwarded{% endif %}
          acl exit.proxied var(txn.fast) -m end _proxied
          acl exit.takes var(txn.fast) -m end |_checked
          acl exit.checked-proxied var(txn.fast) -m end |_checked_proxied
          acl exit.takes acl(exit.checked-proxied,!exit.unusual)
          {% set lightProxied = "{ var(txn.fast) -m end |_light_proxied } !exit.unusual exit.body !exit.secure" %}
          {% set light = "{ var(txn.fast) -m end |_light } exit.body !exit.secure exit.served exit.fits" %}
          {% set entersGuard = "{ var(txn.r),field(2,|),map_str(" + path("map", "rewrites") + ") -m found }" %}
          {# A request that fails from here on goes straight to Lua. The step is last, since it changes a request that passes. #}
          {% set checked = "exit.takes !" + entersGuard + " { bool(true),set-var(txn.fast_tried) -m found } exit.body exit.checked !exit.secure exit.room exit.step" %}
          http-request unset-var(txn.fast) unless !{ var(txn.fast) -m found } or {{ [lightProxied, light, checked].join(" or ") | raw }}
          {% include "features-fast-lines" with {rules: routing.fastRules.exitEdits} %}
          http-request allow if { var(txn.fast),field(1,|),set-var(txn.t) -m found } { var(txn.r),field(2,|),set-var(txn.rid) -m found } !exit.proxied
          {% include "features-nginx-values" with {name: "exit", when: "{ var(txn.fast) -m found }", isUsual: true} %}
          http-request allow if { var(txn.fast) -m found }
      {% endif %}
