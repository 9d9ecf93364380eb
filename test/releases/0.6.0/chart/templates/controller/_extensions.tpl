{{/* The files of the host ConfigMap: the host configuration (docs/extend/plugins.md) and the operator's plugins, which it names by relative paths. */}}
{{- define "haptic.hostFiles" -}}
haptic.config.yaml: |
  {{- dict "plugins" (include "haptic.plugins" . | fromJson).plugins | toYaml | nindent 2 }}
{{- range $name, $text := .Values.controller.pluginFiles }}
{{ $name }}: {{ $text | quote }}
{{- end }}
{{- end }}

{{/* The name has a digest of the files, so that a controller which restarts during a rollout never reads those of another release. */}}
{{- define "haptic.hostConfigMap" }}
  {{- printf "%s-host-%s" (include "haptic.name" .) (include "haptic.hostFiles" . | sha256sum | trunc 8) }}
{{- end }}

{{/* A digest of the operator's plugins and validators. Controllers with other ones leave a new config to their successors. */}}
{{- define "haptic.extensions" }}
  {{- pick .Values.controller "plugins" "pluginFiles" "validators" | toJson | sha256sum | trunc 16 | print "sha256-" }}
{{- end }}

{{/* Sidecars for a list of validators. They stop after the main container, which asks them until its end. */}}
{{- define "haptic.validators" }}
{{- range . }}
- name: {{ .name }}
  restartPolicy: Always
  {{- $confined := dict "securityContext" (include "haptic.container" dict | fromYaml) }}
  {{- omit (mustMerge (deepCopy .container) $confined) "volumeMounts" | toYaml | nindent 2 }}
  volumeMounts:
    - { name: validators, mountPath: /var/run/haptic-validators }
    {{- with .container.volumeMounts }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
