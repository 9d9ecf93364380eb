{{/* The enabled libraries in merge order, as {"names": […]}. */}}
{{- define "haptic.libraries" }}
  {{- $names := list "base" "features" "features-access" "features-backends" "features-http" }}
  {{- range list "ingress" "ssl" "gateway" }}
    {{- if index $.Values.libraries . }}
      {{- $names = append $names . }}
    {{- end }}
  {{- end }}
  {{- /* The annotations of other controllers are translated into HAPTIC's own. */}}
  {{- if and .Values.libraries.ingress .Values.libraries.annotations }}
    {{- $names = append $names "annotations" }}
    {{- range without .Values.libraries.annotations "haptic" }}
      {{- $names = append $names (print "annotations-" .) }}
    {{- end }}
  {{- end }}
  {{- if dig "enabled" true (.Values.impact | default dict) }}
    {{- $names = append $names "promises" }}
  {{- end }}
  {{- dict "names" $names | toJson }}
{{- end }}

{{/* The text of a library: (root, name). The class in its fixtures must belong to this installation, or its tests find no routes. */}}
{{- define "haptic.library" }}
  {{- $ := index . 0 }}
  {{- $text := $.Files.Get (printf "libraries/%s.yaml" (index . 1)) }}
  {{- $text | replace "haproxy-haptic.org/ingress-controller" $.Values.ingressClass.controllerName }}
{{- end }}

{{/* The revision of a library: (root, name). The config refers to it, so that the controller never mixes two versions of a change. */}}
{{- define "haptic.revision" }}
  {{- $name := index . 1 }}
  {{- $text := include "haptic.library" . }}
  {{- printf "%s-%s" $name ($text | sha256sum | trunc 16) }}
{{- end }}
