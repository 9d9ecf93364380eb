{{- /* Helm installs the definitions once and never changes them. */}}
{{- if (include "haptic.hookValues" . | fromJson).crds.apply }}
{{- $names := list }}
{{- range $path, $_ := .Files.Glob "crds/*.yaml" }}
  {{- $names = append $names (base $path | replace ".yaml" ".haproxy-haptic.org") }}
{{- end }}
{{- $rule := dict
  "apiGroups" (list "apiextensions.k8s.io")
  "resources" (list "customresourcedefinitions")
  "resourceNames" $names
  "verbs" (list "get" "create" "patch")
}}
{{ include "haptic.hookAccount" (list . "crds" -10 "ClusterRole" (list $rule)) }}
---
{{ include "haptic.hookJob" (list . "crds" -5 (list "apply-crds") dict dict) }}
{{- end }}
