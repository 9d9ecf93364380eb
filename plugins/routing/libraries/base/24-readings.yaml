settings:
  # Paths with %2F, ";" and the like, on hosts with guards. "compare" refuses those that a server could read as a path with further guards,
  # "refuse" all of them, and "allow" none.
  ambiguousPaths: compare

templateSnippets:
  global-base-readings:
    internal: true
    template: |
      {# router.lua uses tables.lua only for requests, so it may be loaded first. #}
          lua-load-per-thread {{ path("file", "tables.lua") }}
          lua-load-per-thread {{ path("file", "readings.lua") }}

  # Paths that applications read in several ways: with separators that only some know, or with escapes that not all decode once.
  base-readings:
    internal: true
    template: |
      {% if !["compare", "refuse", "allow"].includes(settings.ambiguousPaths) %}
      {% do fail('settings.ambiguousPaths must be "compare", "refuse" or "allow"') %}
      {% endif %}
          acl ambiguous-path var(txn.sent),field(1,?) -m reg -i [;\\\\]|%(00|2[35DEF]|3[0-9BF]|4[1-9A-F]|5[0-9ACF]|6[1-9A-F]|7[0-9AE]|(?![0-9A-F]{2}))
          http-request lua.readings if ambiguous-path { str(unchecked),set-var(txn.ambiguous) -m found }
          http-request return status 400 content-type text/plain lf-string "ambiguous path: %[var(txn.ambiguous)]\n" if { var(txn.ambiguous) -m found }

files:
  tables.lua:
    internal: true
    formerly: ['27ea5df9cfed']
    template: |
      {# lua tables.lua #}

  readings.lua:
    internal: true
    template: |
      local MODE = {{ json(settings.ambiguousPaths) }}
      {# lua readings.lua #}
