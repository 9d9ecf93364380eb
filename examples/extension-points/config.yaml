# Snippets for the extension points of the library "base", and requests that show their effect.
apiVersion: haproxy-haptic.org/v1alpha1
kind: HAProxyTemplateConfig
metadata: { name: example }
spec:
  settings:
    hiddenPaths: [/.git/, /.env]
    local: { bind: '127.0.0.1:8081' }
    statistics: { bind: '127.0.0.1:8406' }

  templateSnippets:
    # A setting of the process.
    global-connections:
      template: |
        maxconn 400

    # A second port for the routes of the listener i80.
    frontend-bind-local:
      template: |
        {% bind settings.local.bind %}
        bind {{ settings.local.bind }} name i80-local

    # A rule for every request. txn.path is normalised, so "//.git/" is refused as well.
    frontend-before-hidden-paths:
      template: |
        {% for prefix in settings.hiddenPaths %}
        http-request deny if { var(txn.path) -m beg {{ prefix }} }
        {% endfor %}

    # A rule for some backends: here the one for requests without a route.
    profile-home:
      template: |
        {% if backend.name === "_404" %}
        http-request redirect location https://www.example.org/ if { path / }
        {% endif %}

    # A section of its own.
    section-statistics:
      template: |
        {% section "frontend statistics" %}
        frontend statistics from base
            {% bind settings.statistics.bind %}
            bind {{ settings.statistics.bind }}
            stats uri /
        {% endsection %}

  validationTests:
    extension-points:
      assertions:
        - { type: haproxy_valid }
        - { type: contains, target: haproxy.cfg, pattern: 'maxconn 400$' }
        - type: routes
          request: { path: /any, bind: '127.0.0.1:8081' }
          expect: { status: 404 }
        - type: routes
          request: { path: //.git/config, bind: '127.0.0.1:8081' }
          expect: { status: 403 }
        - type: routes
          request: { path: /, bind: '127.0.0.1:8081' }
          expect: { status: 302, redirect: 'https://www.example.org/' }
        - type: routes
          request: { path: /, bind: '127.0.0.1:8406' }
          expect: { status: 200 }
