templateSnippets:
  # A copy of router.lua from the first release lacks two converters that the frontend calls.
  global-base-first-router:
    internal: true
    template: |
      {% if routing.features.hasFirstRouter %}
          lua-load-per-thread {{ path("file", "first-router.lua") }}
      {% endif %}

files:
  first-router.lua:
    internal: true
    template: |
      {% if routing.features.hasFirstRouter %}
      {# lua first-router.lua #}
      {% endif %}
