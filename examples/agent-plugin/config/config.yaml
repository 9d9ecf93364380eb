apiVersion: haproxy-haptic.org/v1alpha1
kind: HAProxyTemplateConfig
metadata: { name: host-counts }
spec:
  settings:
    counted: { hosts: [hello.localhost], bind: '127.0.0.1:8407' }
  files:
    counted-hosts.json:
      reloadOnChange: false
      template: |
        {{ json(settings.counted.hosts) }}
  templateSnippets:
    # A frontend has one log format, so this example needs the access log off.
    frontend-before-host-counts:
      template: |
        log fd@3 format raw local0
        log-format "%[var(txn.host)]"
    section-host-counts:
      template: |
        {% section "listen host-counts" %}
        listen host-counts from base
            {% bind settings.counted.bind %}
            bind {{ settings.counted.bind }}
            server agent unix@{{ haproxy.paths.socketDir }}/plugin-host-counts.sock
        {% endsection %}
