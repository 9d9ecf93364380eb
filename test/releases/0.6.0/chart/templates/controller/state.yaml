{{- /* The controller fills both. As parts of the release they are removed with it. */}}
{{- $name := include "haptic.name" . }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-state
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: {{ $name }}-leader
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
