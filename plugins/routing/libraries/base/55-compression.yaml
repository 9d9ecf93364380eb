templateSnippets:
  frontend-before-base-compression:
    internal: true
    template: |
      {% if length(settings.compressTypes ?? []) > 0 %}
          filter compression
          compression algo gzip
          {% for type in settings.compressTypes %}
          compression type {{ type }}
          {% endfor %}
      {% endif %}
