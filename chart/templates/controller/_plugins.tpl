{{/* The plugins of the host configuration: those that this installation needs, then the operator's. As {"plugins": […]}. */}}
{{- define "haptic.plugins" }}
  {{- $name := include "haptic.name" . }}
  {{- $folder := "/run/haptic/tls" }}
  {{- $tls := dict "cert" (print $folder "/tls.crt") "key" (print $folder "/tls.key") }}
  {{- $ca := print $folder "/ca.crt" }}
  {{- $webhook := print $name "-webhook" }}
  {{- $issuer := include "haptic.issuer" . }}
  {{- $host := .Values.ipv6 | ternary "::" "0.0.0.0" }}
  {{- $ports := include "haptic.ports" . | fromJson }}

  {{- $certificates := dict "name" $name "folder" $folder "issuer" $issuer "webhookService" $webhook "https" (not (not .Values.libraries.ssl)) }}
  {{- if and .Values.certificates.issuerRef (eq $issuer "self") }}{{ $_ := set $certificates "onlyOwnAuthority" true }}{{ end }}
  {{- $ingress := dict "controllerName" .Values.ingressClass.controllerName }}
  {{- with .Values.ingressClass.shadow }}{{ $_ := set $ingress "shadowClasses" . }}{{ end }}
  {{- with .Values.ingressClass.adopt }}{{ $_ := set $ingress "adoptClasses" . }}{{ end }}
  {{- $plugins := list
    (dict "use" "@haptic/source-crd" "options" (dict "extensions" (include "haptic.extensions" .)))
    (dict "use" "@haptic/certificates" "enabled" true "options" $certificates)
    (dict "use" "@haptic/deploy-agent" "options" (dict "mode" "discover" "tls" (merge (dict "ca" $ca) $tls)))
    (dict "use" "@haptic/ingress" "options" $ingress)
    (dict "use" "@haptic/health" "options" (dict "host" $host "port" $ports.health))
    (dict "use" "@haptic/metrics" "options" (dict "host" $host "port" $ports.metrics))
  }}
  {{- if .Values.webhook.enabled }}
    {{- $register := dict "configuration" (include "haptic.webhookConfiguration" .) "service" $webhook "ca" $ca }}
    {{- $options := dict "host" $host "port" $ports.webhook "tls" $tls "register" $register }}
    {{- if .Values.webhook.skipUnchangedCertificates }}{{ $_ := set $options "skipUnchangedCertificates" true }}{{ end }}
    {{- $plugins = append $plugins (dict "use" "@haptic/admission" "enabled" true "options" $options) }}
  {{- end }}
  {{- $impact := .Values.impact | default dict }}
  {{- $reviews := dict }}
  {{- if lt (float64 (dig "denyAbovePercent" 100 $impact)) 100.0 }}{{ $_ := set $reviews "denyAbovePercent" $impact.denyAbovePercent }}{{ end }}
  {{- if not (dig "deletions" true $impact) }}{{ $_ := set $reviews "deletions" false }}{{ end }}
  {{- if not (dig "enabled" true $impact) }}
    {{- $plugins = append $plugins (dict "use" "@haptic/impact" "enabled" false) }}
  {{- else if $reviews }}
    {{- $plugins = append $plugins (dict "use" "@haptic/impact" "options" $reviews) }}
  {{- end }}
  {{- if ne .Values.service.type "None" }}
    {{- $options := dict "service" (printf "%s/%s" .Release.Namespace $name) }}
    {{- $plugins = append $plugins (dict "use" "@haptic/publish" "options" $options) }}
  {{- end }}

  {{- $merged := list }}
  {{- $shipped := list }}
  {{- range $plugin := $plugins }}
    {{- $shipped = append $shipped $plugin.use }}
    {{- range $.Values.controller.plugins }}
      {{- if eq .use $plugin.use }}
        {{- $plugin = mustMergeOverwrite $plugin (deepCopy .) }}
      {{- end }}
    {{- end }}
    {{- $merged = append $merged $plugin }}
  {{- end }}
  {{- range .Values.controller.plugins }}
    {{- if not (has .use $shipped) }}
      {{- $merged = append $merged . }}
    {{- end }}
  {{- end }}
  {{- dict "plugins" $merged | toJson }}
{{- end }}
