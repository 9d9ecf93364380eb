templateSnippets:
  # Sorts before global-features-steps, which needs the step.
  global-features-cache:
    internal: true
    template: |
      {# A file of its own, so that it is there beside copies of the others. #}
          lua-load-per-thread {{ path("file", "features-cache.lua") }}

  # The cache is in a backend, so all rules of the frontend come before it, and other routes pass no filter.
  frontend-routed-960-cache:
    internal: true
    template: |
      {% if routing.features.cache %}
          acl to-cache var(txn.flags) -m sub N
          acl own-target var(txn.t),strcmp(txn.target) eq 0
          acl own-target var(txn.t) -m str _relay _backoff
          http-request lua.cache-request {{ (settings.requestIdHeader || "x-request-id").toLowerCase() | word }} if to-cache own-target
          {# No key covers a body. #}
          http-request unset-var(txn.cache_key) if to-cache !{ internal.htx.has_eom } or to-cache { req.body_len gt 0 }
          http-request set-var(txn.t) str(_cache) if { var(txn.cache_key) -m found } !{ var(txn.t) -m str _backoff }
          http-after-response lua.cache-invalidate if { var(txn.cache_slot) -m found } { status 200:399 }
      {% endif %}

  section-features-cache:
    internal: true
    template: |
      {% if routing.features.cache %}
      {% section "cache _responses" %}
      cache _responses
          total-max-size {{ routing.features.cache.megabytes | word }}
          max-object-size {{ routing.features.cache.maxObjectSize | word }}
          max-age 31536000
      {% endsection %}
      {% endif %}

  # For the backends that lead to _internal.
  features-cache-rules:
    internal: true
    template: |
      {# The key stands in for the path, for one rule. HAProxy would look nothing up for a request with Authorization. #}
          acl keyed var(txn.cache_key) -m found
          http-request set-var(txn.cache_target) pathq if keyed
          http-request set-var(txn.cache_credentials) req.fhdr(authorization) if keyed
          http-request del-header authorization if keyed
          http-request set-pathq /%[var(txn.cache_key)] if keyed
          http-request cache-use _responses if keyed
          http-request set-pathq %[var(txn.cache_target)] if keyed
          http-request set-header authorization %[var(txn.cache_credentials)] if { var(txn.cache_credentials) -m found }
          acl hit res.cache_hit
          acl kept res.cache_hit
          acl kept var(txn.cache_stores) -m found
          http-response lua.cache-response if keyed !hit { status 200 } !METH_HEAD
          http-response cache-store _responses if kept !hit
          http-response del-header cache-control if kept
          {% for name in ["cache-control", "vary"] %}
          http-response set-header {{ name | word }} %[res.fhdr(x-haptic-{{ name | word }})] if kept { res.fhdr(x-haptic-{{ name | word }}) -m found }
          {% endfor %}
          http-response set-var(txn.cache_age) res.hdr_val(age) if hit
          http-response set-var(txn.cache_age,ifnotset) int(0) if kept
          http-response set-header age %[res.hdr_val(x-haptic-age),add(txn.cache_age)] if kept { res.hdr(x-haptic-age) -m found }
          http-response del-header x-haptic- -m beg if kept
          http-response set-header x-cache %[res.cache_hit,iif(HIT,MISS)] if keyed
          http-response set-var(txn.cause) str(cache) if hit

files:
  features-cache.lua:
    internal: true
    formerly: ['ba3b2d0de209']
    template: |
      local CHANGES = {{ json(path("file", "cache-changes")) }}
      {# lua cache/request.lua #}
      {# lua cache/response.lua #}

  # HAProxy 3.0 refuses a map without a file in the second thread.
  cache-changes:
    internal: true
    template: |
      # Lua fills this map at run time.
