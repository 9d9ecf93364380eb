{{- $values := .Values.haproxy }}
{{- if $values.autoscaling.enabled }}
{{- if eq $values.kind "DaemonSet" }}
  {{- fail "haproxy.autoscaling.enabled: a DaemonSet has one pod on each node and cannot be scaled. Set haproxy.kind to Deployment" }}
{{- end }}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ include "haptic.name" . }}-haproxy
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: {{ include "haptic.name" . }}-haproxy }
  minReplicas: {{ $values.autoscaling.minReplicas }}
  maxReplicas: {{ $values.autoscaling.maxReplicas }}
  metrics:
    # The agent works in bursts, so only HAProxy counts.
    - type: ContainerResource
      containerResource:
        name: cpu
        container: haproxy
        target: { type: Utilization, averageUtilization: {{ $values.autoscaling.cpuPercent }} }
    {{- if dig "resources" "requests" "cpu" "" (include "haptic.waf" . | fromYaml) }}
    - type: ContainerResource
      containerResource:
        name: cpu
        container: waf
        target: { type: Utilization, averageUtilization: {{ $values.autoscaling.cpuPercent }} }
    {{- end }}
{{- end }}
