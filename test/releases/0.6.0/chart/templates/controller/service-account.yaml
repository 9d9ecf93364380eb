apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "haptic.name" . }}-controller
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
