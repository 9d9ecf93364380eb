{{- $name := include "haptic.name" . }}
{{- $refs := list }}
{{- range (include "haptic.libraries" . | fromJson).names }}
{{- $refs = append $refs (dict "name" (printf "%s-%s" $name .) "revision" (include "haptic.revision" (list $ .))) }}
{{- end }}
{{- /* Listeners by name. The part before the first "-" says which routes they serve. */}}
{{- $plain := dict }}
{{- $secure := dict }}
{{- $ports := include "haptic.ports" . | fromJson }}
{{- range $suffix, $any := .Values.ipv6 | ternary (dict "" ":" "-ipv6" ":::") (dict "" ":") }}
  {{- $_ := set $plain (print "i80" $suffix) (dict "bind" (print $any $ports.http)) }}
  {{- $_ := set $secure (print "i80-tls" $suffix) (dict "bind" (print $any $ports.https)) }}
  {{- with $ports.quic }}
    {{- $_ := set $secure (print "i80-tls-node" $suffix) (dict "bind" (print $any .)) }}
  {{- end }}
{{- end }}
{{- $settings := dict "listeners" $plain "trustedProxies" (list) "metrics" (dict "bind" (ternary ":::8405" ":8405" .Values.ipv6)) }}
{{- if .Values.libraries.ssl }}
  {{- $_ := set $settings "ssl" (dict "listeners" $secure "sharedSecret" (printf "%s/%s-https" .Release.Namespace $name)) }}
  {{- if .Values.service.http3 }}
    {{- $_ := set $settings.ssl "http3" (dict "enabled" true) }}
  {{- end }}
{{- end }}
{{- if not (dig "enabled" true (.Values.impact | default dict)) }}
  {{- $_ := set $settings "requestShapes" false }}
{{- end }}
{{- with .Values.service.proxyProtocol }}
  {{- $_ := set $settings "proxyProtocol" . }}
{{- end }}
{{- with include "haptic.limitStore" . }}
  {{- $_ := set $settings "features" (dict "limitStore" (dict "url" . "prefix" (printf "%s/%s" $.Release.Namespace $name))) }}
{{- end }}
{{- $settings = mustMergeOverwrite $settings (include "haptic.wafSettings" . | fromYaml) }}
{{- $spec := dict
  "libraryRefs" $refs
  "podSelector" (dict "matchLabels" (include "haptic.configuredPods" (list . "haproxy") | fromYaml))
  "settings" $settings
}}
{{- $limits := dict }}
{{- with .Values.watchNamespaces }}{{ $_ := set $limits "namespaces" . }}{{ end }}
{{- with .Values.watchNamespaceSelector }}{{ $_ := set $limits "namespaceSelector" . }}{{ end }}
{{- if $limits }}
  {{- $watches := dict }}
  {{- $clusterScoped := include "haptic.clusterScoped" . | fromJsonArray }}
  {{- range (include "haptic.libraries" . | fromJson).names }}
    {{- range $watch, $of := ($.Files.Get (printf "libraries/%s.yaml" .) | fromYaml).watchedResources }}
      {{- if not (has $of.resources $clusterScoped) }}
        {{- $_ := set $watches $watch (merge (deepCopy $limits) $of) }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if .Values.libraries.ssl }}
    {{- $shared := dict "apiVersion" "v1" "resources" "secrets" "namespaces" (list .Release.Namespace) }}
    {{- $_ := set $watches "sharedsecret" (set $shared "fieldSelector" (printf "metadata.name=%s-https" $name)) }}
  {{- end }}
  {{- $_ := set $spec "watchedResources" $watches }}
{{- end }}
{{- if .Values.libraries.gateway }}
  {{- $spec = mustMergeOverwrite $spec (include "haptic.gatewayConfig" . | fromYaml) }}
{{- end }}
{{- $own := deepCopy .Values.config }}
{{- range .Values.controller.validators }}
{{- $socket := dict "socketPath" (printf "/var/run/haptic-validators/%s.sock" .name) }}
{{- $_ := set $own "validators" (append ($own.validators | default list) (merge $socket (omit . "container"))) }}
{{- end }}
apiVersion: haproxy-haptic.org/v1alpha1
kind: HAProxyTemplateConfig
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
  annotations:
    haproxy-haptic.org/extensions: {{ include "haptic.extensions" . }}
spec:
  {{- mustMergeOverwrite $spec $own | toYaml | nindent 2 }}
