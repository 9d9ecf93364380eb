# Features that protect a route: source lists, limits, the firewall, external and basic auth. Part of the library features.

maps:
  # <route id>|<list>|<user> -> hash of the password
  features-users: { match: str, value: str, layer: leaf, secret: true }

templateSnippets:
  section-features-access:
    template: |
      {% entries "features-users", routing.features.users %}
      {% section "backend _limits" %}
      backend _limits from base
          stick-table type binary len 20 size {{ settings.features.limitedClients | word }} expire 1d store gpt(2),conn_cur
      {% endsection %}
      {% if length(routing.features.userlist) > 0 %}
      {% section "userlist _features", [], {secret: true} %}
      userlist _features
          {% for user in routing.features.userlist %}
          user {{ user.key | word }} password {{ user.value }}
          {% endfor %}
      {% endsection %}
      {% endif %}

files:
  features-access.lua:
    template: |
      {# lua addresses.lua #}
      {# lua source-header/step.lua #}
      {# lua limits/step.lua #}
      {# lua external-auth/step.lua #}
      {# lua basic-auth/step.lua #}
      {# lua allow/step.lua #}
      {# lua satisfy/step.lua #}

  features-grpc.lua:
    template: |
      {# lua external-auth/grpc.lua #}

  features-passwords.lua:
    template: |
      {# lua basic-auth/passwords.lua #}
