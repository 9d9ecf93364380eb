templateSnippets:
  route-maps:
    template: |
      {% entries "hosts", routing.hosts %}
      {% entries "paths", routing.paths %}
      {% entries "lists", routing.lists %}
      {% entries "weights", routing.weights %}
      {% entries "redirects", routing.redirects %}
      {% if routing.defaultBackend %}
      {% entry "default-backend", "_404", routing.defaultBackend %}
      {% endif %}
      {# Only the log format names this map, and HAProxy loads only maps that its configuration names. #}
      {% if settings.accessLog %}
      {% entries "ids", routing.ids %}
      {% endif %}
      {% for warning in routing.warnings %}
      {% memo warning %}
      {% do warn(warning.object, warning.reason, warning.message) %}
      {% endmemo %}
      {% endfor %}

files:
  router.lua:
    template: |
      {# lua router.lua #}
