{{- range (include "haptic.libraries" . | fromJson).names }}
---
apiVersion: haproxy-haptic.org/v1alpha1
kind: HAProxyTemplateLibrary
metadata:
  name: {{ include "haptic.name" $ }}-{{ . }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" $ | nindent 4 }}
spec:
  revision: {{ include "haptic.revision" (list $ .) }}
{{ include "haptic.library" (list $ .) | indent 2 }}
{{- end }}
