{{- if eq (include "haptic.issuer" .) "secrets" }}
{{- $name := include "haptic.name" . }}
{{- $webhook := printf "%s-webhook.%s.svc" $name .Release.Namespace }}
{{- range $owner, $names := dict "agent" (list "haptic-agent") "controller" (list "haptic-controller" $webhook) }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-{{ $owner }}-tls
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" $ | nindent 4 }}
spec:
  secretName: {{ $name }}-{{ $owner }}-tls
  dnsNames:
    {{- toYaml $names | nindent 4 }}
  usages: [server auth, client auth]
  issuerRef:
    {{- toYaml $.Values.certificates.issuerRef | nindent 4 }}
{{- end }}
{{- end }}
