{{- if .Values.haproxy.agent.plugins }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "haptic.agentConfigMap" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
data:
  {{- include "haptic.agentFiles" . | nindent 2 }}
{{- end }}
