settings:
  features:
    # The Valkey or Redis in which shared limits count (docs/operate/shared-limits.md).
    limitStore:
      # redis://[USER@]HOST[:PORT][/DATABASE], or rediss:// for TLS. Empty: each pod counts for itself.
      url: ''
      # The start of all keys. Installations with the same prefix and store count together.
      prefix: haptic
      # The longest wait for an answer. Each pod then counts for itself until the store answers again.
      timeout: 100ms
      # The clients of one namespace that the store remembers. Beyond that it forgets clients with few requests.
      keysPerNamespace: 100000

templateSnippets:
  # Sorts before global-features-steps, which needs the steps.
  global-features-limits:
    internal: true
    template: |
      {# A file of its own, so that it is there beside copies of the others. #}
          lua-load-per-thread {{ path("file", "features-limits.lua") }}

  section-features-limit-counter:
    internal: true
    template: |
      {# Always there, so that the first limit with a key needs no reload. #}
      {% set wait = (routing.features.limitStore?.timeout ?? 0) + 500 %}
      {% section "backend _limit_counter" %}
      backend _limit_counter from base
          retries 0
          http-reuse always
          timeout connect {{ wait }}ms
          timeout queue {{ wait }}ms
          timeout server {{ wait }}ms
        server agent unix@{{ haproxy.paths.socketDir | word }}/plugin-own-limits.sock maxconn 256
      {% endsection %}

files:
  features-limits.lua:
    internal: true
    formerly: ['b1db576da41e']
    template: |
      local LINES_SOCKET = {{ json("unix@" + haproxy.paths.socketDir + "/plugin-own-counts.sock") }}
      local LINES_SECONDS = {{ (routing.features.limitStore?.timeout ?? 0) + 500 }} / 1000
      {# lua limits/answers.lua #}
      {# lua limits/lines.lua #}
      {# lua limits/keys.lua #}
      {# lua limits/keyed.lua #}

  # For the agent.
  limits.json:
    internal: true
    reloadOnChange: false
    template: |
      {{ json({store: routing.features.limitStore, keys: $byteCount(settings.features.limitedClients)}) }}
