templateSnippets:
  global-features:
    template: |
      {# Counters 0 to 2 are free for other libraries. #}
          tune.stick-counters 4
          lua-load-per-thread {{ path("file", "features.lua") }}
          lua-load-per-thread {{ path("file", "features-calls.lua") }}
          lua-load-per-thread {{ path("file", "features-attempts.lua") }}
          lua-load-per-thread {{ path("file", "features-names.lua") }}
          lua-load-per-thread {{ path("file", "features-grpc.lua") }}
          lua-load-per-thread {{ path("file", "features-passwords.lua") }}
          lua-load-per-thread {{ path("file", "features-access.lua") }}
          lua-load-per-thread {{ path("file", "features-http.lua") }}

files:
  features.lua:
    template: |
      {# lua runtime.lua #}
