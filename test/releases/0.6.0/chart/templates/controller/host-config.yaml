apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "haptic.hostConfigMap" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
data:
  {{- include "haptic.hostFiles" . | nindent 2 }}
