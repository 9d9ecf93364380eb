{{/* The URL of the store for shared limits. Empty: there is none. `helm upgrade --reuse-values` may lack all these values. */}}
{{- define "haptic.limitStore" -}}
{{- $values := .Values.sharedLimits | default dict -}}
{{- if not ($values.valkey).enabled -}}
{{- $values.url | default "" -}}
{{- else if $values.url -}}
{{- fail "sharedLimits: expected `url` or `valkey.enabled`, not both" -}}
{{- else if not $values.secretName -}}
{{- fail (printf "sharedLimits.secretName: Valkey needs a password. Name a Secret such as this one: kubectl --namespace %s create secret generic limits --from-literal=password=$(openssl rand -hex 24)" .Release.Namespace) -}}
{{- else -}}
{{- printf "redis://%s-valkey.%s.svc:6379" (include "haptic.name" .) .Release.Namespace -}}
{{- end -}}
{{- end -}}
