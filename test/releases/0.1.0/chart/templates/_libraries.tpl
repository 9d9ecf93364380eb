{{/* The enabled libraries in merge order, as {"names": […]}. */}}
{{- define "haptic.libraries" }}
  {{- $names := list "base" }}
  {{- range list "ingress" "ssl" }}
    {{- if index $.Values.libraries . }}
      {{- $names = append $names . }}
    {{- end }}
  {{- end }}
  {{- dict "names" $names | toJson }}
{{- end }}

{{/* The revision of a library: (root, name). The config refers to it, so that the controller never mixes two versions of a change. */}}
{{- define "haptic.revision" }}
  {{- $name := index . 1 }}
  {{- $text := (index . 0).Files.Get (printf "libraries/%s.yaml" $name) }}
  {{- printf "%s-%s" $name ($text | sha256sum | trunc 16) }}
{{- end }}
