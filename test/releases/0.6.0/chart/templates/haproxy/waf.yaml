{{- if include "haptic.waf" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "haptic.wafConfigMap" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
data:
  {{- dict "config.yaml" (include "haptic.wafConfig" .) | toYaml | nindent 2 }}
{{- end }}
