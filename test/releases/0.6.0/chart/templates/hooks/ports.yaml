{{- /* Helm cannot patch a Service into one with TCP and UDP on port 443 (docs/decisions/0047-two-ports-with-one-number.md). */}}
{{- $services := include "haptic.services" . | fromJsonArray }}
{{- if and .Values.service.http3 $services }}
{{- $args := list "mend-ports" }}
{{- $names := list }}
{{- range $services }}
  {{- /* Kubernetes expands "$(NAME)" in arguments. */}}
  {{- $args = append $args (print "--service=" (toJson . | replace "$" "$$")) }}
  {{- $names = append $names .metadata.name }}
{{- end }}
{{- $rules := list (dict "apiGroups" (list "") "resources" (list "services") "resourceNames" $names "verbs" (list "get" "patch")) }}
{{- if include "haptic.portsToMend" . }}
  {{- $budget := print (include "haptic.name" .) "-controller" }}
  {{- $args = append $args (print "--delete-budget=" $budget) }}
  {{- $rules = append $rules (dict "apiGroups" (list "policy") "resources" (list "poddisruptionbudgets") "resourceNames" (list $budget) "verbs" (list "delete")) }}
{{- end }}
{{ include "haptic.hookAccount" (list . "ports" 10 "Role" $rules) }}
---
{{ include "haptic.hookJob" (list . "ports" 15 $args dict dict) }}
{{- end }}
