templateSnippets:
  # HAProxy gives a filter to each backend of the file that inherits "compression", spare ones included. One that is added at run time
  # gets none, and needs that of the frontend. "filter compression" would add a second filter, for requests.
  features-compression-filter:
    internal: true
    formerly: ['da807ef73977']
    template: |
      {% if routing.features.sharesCompression && haproxy.supports.runtimeBackends %}
          filter comp-res
      {% endif %}

  frontend-before-features-compression:
    internal: true
    template: |
      {% if length(settings.compressTypes ?? []) === 0 %}
      {% include "features-compression-filter" %}
      {% endif %}

  features-compression-of-all:
    internal: true
    template: |
      {# The lines that settings.compressTypes gives to the frontend of clients. #}
          filter compression
          compression algo gzip
          {% for type in settings.compressTypes %}
          compression type {{ type }}
          {% endfor %}
