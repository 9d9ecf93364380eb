{{/* The agent's host configuration, and the plugins that it names by relative paths. */}}
{{- define "haptic.agentFiles" -}}
{{- $agent := .Values.haproxy.agent -}}
{{- merge (dict "haptic.config.yaml" (dict "plugins" $agent.plugins | toYaml)) ($agent.pluginFiles | default dict) | toYaml -}}
{{- end }}

{{/* The name has a digest of the files, so that a change replaces the pods. */}}
{{- define "haptic.agentConfigMap" }}
  {{- printf "%s-agent-%s" (include "haptic.name" .) (include "haptic.agentFiles" . | sha256sum | trunc 8) }}
{{- end }}
