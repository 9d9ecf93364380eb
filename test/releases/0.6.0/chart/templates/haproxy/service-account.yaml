# Without rights: HAProxy and its agent do not use the Kubernetes API.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "haptic.name" . }}-haproxy
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
automountServiceAccountToken: false
