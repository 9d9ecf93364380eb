{{- $name := include "haptic.name" . }}
{{- $monitoring := .Values.monitoring }}
{{- /* `job` names the installation and the component, whichever kind of monitor is used. Alerts and dashboard select by it. */}}
{{- $job := printf "%s/%s" .Release.Namespace $name }}
{{- $ports := dict "controller" (pick (include "haptic.ports" . | fromJson) "metrics") "haproxy" (dict "health" 5557 "haproxy-metrics" 8405) }}
{{- range $component, $numbers := ternary $ports dict (ne $monitoring.monitor "") }}
{{- $selector := include "haptic.selector" (list $ $component) }}
---
apiVersion: monitoring.coreos.com/v1
kind: {{ $monitoring.monitor }}
metadata:
  name: {{ $name }}-{{ $component }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "haptic.labelsWith" (list $ $monitoring.labels) | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- $selector | nindent 6 }}
      {{- if eq $monitoring.monitor "ServiceMonitor" }}
      app.kubernetes.io/part-of: metrics
      {{- end }}
  {{ ternary "endpoints" "podMetricsEndpoints" (eq $monitoring.monitor "ServiceMonitor") }}:
    {{- range $port := keys $numbers | sortAlpha }}
    - port: {{ $port }}
      interval: {{ $monitoring.interval }}
      # The label `pod` of the controller's metrics is a HAProxy pod, not the scraped one.
      honorLabels: true
      relabelings:
        - targetLabel: job
          replacement: {{ $job }}-{{ $component }}
      {{- if eq $port "haproxy-metrics" }}
      # The number of all other series grows with the number of backends.
      params: { scope: [global, frontend] }
      {{- end }}
    {{- end }}
{{- if eq $monitoring.monitor "ServiceMonitor" }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ printf "%s-%s-metrics" $name $component | trunc 63 }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "haptic.labelsWith" (list $ (dict "app.kubernetes.io/component" $component "app.kubernetes.io/part-of" "metrics")) | nindent 4 }}
spec:
  clusterIP: None
  # Pods that are not ready have metrics, too.
  publishNotReadyAddresses: true
  selector:
    {{- $selector | nindent 4 }}
  ports:
    {{- /* By number: older releases of Kubernetes do not find named ports of sidecars. */}}
    {{- range $port, $number := $numbers }}
    - { name: {{ $port }}, port: {{ $number }}, targetPort: {{ $number }} }
    {{- end }}
{{- end }}
{{- end }}
{{- if $monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labelsWith" (list . $monitoring.labels) | nindent 4 }}
spec:
  {{- /* `helm upgrade --reuse-values` from a release without thresholds has none. */}}
  {{- $limits := $monitoring.thresholds | default dict }}
  {{- $rules := .Files.Get "files/alerts.yaml" | replace "CONTROLLERS" (print $job "-controller") | replace "HAPROXIES" (print $job "-haproxy") }}
  {{- $rules = $rules | replace "ERROR_PERCENT" ($limits.errorPercent | default 5 | toString) }}
  {{- $rules = $rules | replace "LATENCY_SECONDS" ($limits.latencySeconds | default 2.5 | toString) }}
  {{- $rules | replace "CERTIFICATE_DAYS" ($limits.certificateDays | default 14 | toString) | nindent 2 }}
{{- end }}
{{- if $monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labelsWith" (list . $monitoring.dashboardLabels) | nindent 4 }}
data:
  haptic.json: |
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
  {{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
  {{ base $path }}: |
    {{- $.Files.Get $path | nindent 4 }}
  {{- end }}
{{- end }}
