{{- /* One pod at a time may leave for maintenance. Pods that are not ready never block it. */}}
{{- range list "controller" "haproxy" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "haptic.name" $ }}-{{ . }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "haptic.selector" (list $ .) | nindent 6 }}
{{- end }}
