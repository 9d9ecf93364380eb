{{- range include "haptic.services" . | fromJsonArray }}
{{- include "haptic.checkService" (list $ .) }}
---
{{ toYaml . }}
{{- end }}
