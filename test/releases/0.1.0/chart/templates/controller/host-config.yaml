{{- /* The host configuration (docs/plugins.md) and the files of own plugins, which it names by relative paths. */}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "haptic.name" . }}-host
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
data:
  haptic.config.yaml: |
    {{- dict "plugins" (include "haptic.plugins" . | fromJson).plugins | toYaml | nindent 4 }}
  {{- range $name, $text := .Values.controller.pluginFiles }}
  {{ $name }}: {{ $text | quote }}
  {{- end }}
