maps:
  # Route id -> "*" if a rule rewrites without `break`, and the literal starts of the route's new paths. Only for routes whose rewrites may lead to the guard of another.
  rewrites: { match: str, value: str, layer: leaf, internal: true }

templateSnippets:
  # Sorts after global-features, whose code it extends.
  global-features-target:
    internal: true
    template: |
      {# A file of its own, so that it also works with an operator's copy of features.lua. #}
          lua-load-per-thread {{ path("file", "features-target.lua") }}

  frontend-routed-040-rewrites:
    internal: true
    template: |
      {% entries "rewrites", routing.rewrites %}
          http-request set-var(txn.enters_guard) var(txn.rid),map_str({{ path("map", "rewrites") }})

  frontend-routed-900-rewrites:
    internal: true
    template: |
      {# The request has passed the features of its own route. #}
          http-request lua.guards-of-rewrite if { var(txn.enters_guard) -m found }
          {% include "base-closed" with {when: "{ var(txn.enters_guard) -m found }"} %}

files:
  features-target.lua:
    internal: true
    formerly: ['c3366e7a271a', '47487170204a']
    template: |
      {# lua arrived.lua #}
      {# lua refusals.lua #}
      {# lua rewrites/guards.lua #}
      {# lua rules/reroute.lua #}
