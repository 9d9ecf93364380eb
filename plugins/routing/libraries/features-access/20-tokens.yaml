settings:
  features:
    # How often the controller fetches the keys and discovery documents of issuers. Tokens with a newer key get 401 until then.
    issuerRefresh: 1m

templateSnippets:
  # Sorts before global-features-steps, which needs the steps.
  global-features-identity:
    internal: true
    template: |
      {# A file of its own, so that it is there beside copies of the others. #}
          lua-load-per-thread {{ path("file", "features-identity.lua") }}

  section-features-token-keys:
    internal: true
    template: |
      {% set publicKeys = routing.features.tokenKeys %}
      {% if length(publicKeys) > 0 && routing.features.addsTokenKeys %}
      {# The planner knows this name: runtime commands follow the files, so a change of the section needs no reload. #}
      {% section "token keys" %}
      crt-store
          {% for file in publicKeys %}
          {% do files.put("token-key", file.key, file.value) %}
          load crt {{ path("token-key", file.key) }} jwt on
          {% endfor %}
      {% endsection %}
      {% elif length(publicKeys) > 0 %}
      {# HAProxy loads only the keys that a rule names. No request meets these. #}
      {% section "backend _token_keys" %}
      backend _token_keys from base
          {% for file in publicKeys %}
          {% do files.put("file", file.key, file.value) %}
          http-request deny if { str(-),jwt_verify(RS256,{{ path("file", file.key) }}) -m int 1 }
          {% endfor %}
      {% endsection %}
      {% endif %}

  section-features-login:
    internal: true
    template: |
      {# Always there, so that the first login needs no reload. Lua asks it about requests without a session. #}
      {% section "backend _login" %}
      backend _login from base
          http-reuse never
        server agent unix@{{ haproxy.paths.socketDir | word }}/plugin-login.sock maxconn 256
      {% endsection %}

files:
  features-identity.lua:
    internal: true
    formerly: ['3a4056608e64', 'e349d7b8d05c']
    template: |
      {# lua json.lua #}
      {# lua lazy-json.lua #}
      {# lua identity.lua #}
      {# lua jwt/step.lua #}
      {# lua api-key/step.lua #}
      {# lua oidc/step.lua #}
