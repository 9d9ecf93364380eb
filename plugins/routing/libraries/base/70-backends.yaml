templateSnippets:
  # "profile-*" is included in every backend, also the built-in ones; `backend` is {name, profile, …}. The memo reuses the text
  # while `backend` is the same object, so "profile-*" may read only `backend`, settings and haproxy.
  backends:
    template: |
      {% for backend in routing.backends %}
      {% memo backend %}
      {% if backend.external %}
      {% section "backend " + backend.name, backend.objects %}
      backend {{ backend.name | word }} from base
          {% include "profile-*" with {backend} %}
          {% include "base-sent-target" %}
          server external {{ backend.external.host }}:{{ backend.port }} resolvers system resolve-prefer {{ settings.externalNameFamily }} init-addr none{% for word in backend.external.keywords %} {{ word }}{% endfor %}
      {% endsection %}
      {% else %}
      {% set zones = settings.topologyHints ? backend.zones ?? [] : [] %}
      {% for zone in zones %}
      {% entry "zones", zone.name, zone.name %}
      {% endfor %}
      {% for part in [backend].concat(zones) %}
      {% backend {name: part.name, from: "base", servers: part.servers, objects: backend.objects} %}
          {% if backend.sticky %}
          balance source
          hash-type consistent
          {% else %}
          balance roundrobin
          {% endif %}
          {% include "profile-*" with {backend} %}
          {% include "base-sent-target" %}
      {% endbackend %}
      {% endfor %}
      {% endif %}
      {% endmemo %}
      {% endfor %}

  section-resolvers:
    template: |
      {% if settings.externalNames %}
      {% section "resolvers system" %}
      resolvers system
          parse-resolv-conf
          accepted_payload_size 8192
      {% endsection %}
      {% endif %}
