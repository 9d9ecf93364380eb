# The alerts of the PrometheusRule. The chart replaces CONTROLLERS and HAPROXIES by the value of `job` of this installation's pods,
# and ERROR_PERCENT, LATENCY_SECONDS and CERTIFICATE_DAYS by `monitoring.thresholds`.
# docs/operate/alerts.md says for each alert what to do.
groups:
  - name: haptic
    rules:
      - alert: HapticNoLeader
        expr: absent(haptic_leader_is_leader{job="CONTROLLERS"} == 1)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No HAPTIC controller leads
          description: Changes of objects and endpoints do not reach HAProxy.
      - alert: HapticNoPods
        expr: max(haptic_fleet_size{job="CONTROLLERS"}) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: HAPTIC finds no HAProxy pods
          description: Nothing is deployed. No HAProxy pod runs, or none has the labels of podSelector.
      - alert: HapticPodsBehind
        expr: min(haptic_fleet_converged{job="CONTROLLERS"}) == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A HAProxy pod does not run the current configuration
          description: The pod refuses it, or its agent does not answer.
      - alert: HapticChangesBlocked
        expr: >-
          haptic_gate_latched{job="CONTROLLERS"} == 1
          and on (instance) haptic_leader_is_leader{job="CONTROLLERS"} == 1
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: No rendered configuration has passed validation for 15 minutes
          description: HAProxy runs the last valid configuration. Changes of objects are not served.
      - alert: HapticConfigurationRefused
        expr: min(haptic_config_validated{job="CONTROLLERS", reason="ValidationSucceeded"}) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The HAProxyTemplateConfig is refused
          description: The previous configuration continues to serve.
      - alert: HapticObjectsQuarantined
        expr: max by (watch) (haptic_quarantined_objects{job="CONTROLLERS"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} {{ $labels.watch }} are in quarantine'
          description: HAProxy or another validator refuses them. All other objects are served.
      - alert: HapticPromiseBroken
        expr: max by (namespace, name) (haptic_promise_lost_requests{job="CONTROLLERS"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The promise {{ $labels.namespace }}/{{ $labels.name }} does not hold any more
          description: Its status has the expected and the actual answers. `haptic why --at now URL` names the change.
      - alert: HapticCertificateExpires
        expr: >-
          min(
            haptic_agent_tls_certificate_expiry_timestamp_seconds{job="HAPROXIES"}
            or haptic_certificates_expiry_timestamp_seconds{job="CONTROLLERS"}
          ) - time() < 7 * 86400
        for: 1h
        labels: { severity: critical }
        annotations:
          summary: A certificate of HAPTIC expires in less than a week
          description: Without valid certificates no change reaches HAProxy, and the webhook refuses changes.
      - alert: HapticLimitStoreAway
        expr: min(haptic_limit_store_up{job="HAPROXIES"}) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: HAProxy pods count shared limits by themselves
          description: Each pod admits the whole rate. The log of its agent says why the store fails.
  - name: haptic-traffic
    rules:
      - alert: HapticErrors
        # Each of these alerts needs some requests, so that a single failed one at night wakes nobody.
        expr: >-
          100 * sum(rate(haptic_route_requests_total{job="HAPROXIES", status="5xx"}[5m]))
          / (sum(rate(haptic_route_requests_total{job="HAPROXIES"}[5m])) > 1) > ERROR_PERCENT
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: More than ERROR_PERCENT % of all requests fail
          description: '{{ $value | printf "%.1f" }} % of the answers have a status from 500. `haptic top --sort errors` names the routes.'
      - alert: HapticRouteErrors
        expr: >-
          100 * (sum by (namespace, kind, name) (rate(haptic_route_requests_total{job="HAPROXIES", name!="", status="5xx"}[5m])) > 0.01)
          / sum by (namespace, kind, name) (rate(haptic_route_requests_total{job="HAPROXIES"}[5m])) > ERROR_PERCENT
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Requests to {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} fail
          description: '{{ $value | printf "%.1f" }} % of the answers have a status from 500. `haptic doctor` names the cause.'
      - alert: HapticRouteSlow
        expr: >-
          histogram_quantile(0.95, sum by (le, namespace, kind, name) (rate(haptic_route_request_duration_seconds_bucket{job="HAPROXIES", name!=""}[5m]))) > LATENCY_SECONDS
          and sum by (namespace, kind, name) (rate(haptic_route_request_duration_seconds_count{job="HAPROXIES"}[5m])) > 0.1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Requests to {{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} are slow
          description: One request in twenty takes more than {{ $value | printf "%.1f" }} s.
      - alert: HapticSiteCertificateExpires
        expr: >-
          (min by (namespace, secret) (haptic_site_certificate_expiry_timestamp_seconds{job="CONTROLLERS"}) - time()) / 86400
          < CERTIFICATE_DAYS
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The certificate in {{ $labels.namespace }}/{{ $labels.secret }} has less than CERTIFICATE_DAYS days left
          description: Clients refuse an expired certificate. `haptic certs` lists its hosts.
