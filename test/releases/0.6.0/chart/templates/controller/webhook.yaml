{{- if .Values.webhook.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "haptic.name" . }}-webhook
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "haptic.selector" (list . "controller") | nindent 4 }}
  ports:
    - { name: webhook, port: 443, targetPort: webhook }
---
# Without webhooks, so that no change is refused before a controller can answer. The leading controller adds them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ include "haptic.webhookConfiguration" . }}
  {{- with .Values.webhook.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
{{- end }}
