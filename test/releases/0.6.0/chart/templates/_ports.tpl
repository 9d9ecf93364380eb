{{/*
The ports of the pods, as JSON. `quic` is the port that a UDP port of the node leads to, if there is one. A container must not have two ports with
one number (docs/decisions/0047-two-ports-with-one-number.md).
*/}}
{{- define "haptic.ports" }}
  {{- $ports := dict "http" 8080 "https" 8443 "health" 8080 "metrics" 9090 "webhook" (.Values.webhook.port | default 9443) }}
  {{- $ports = mustMergeOverwrite $ports (.Values.controller.ports | default dict) }}
  {{- $ofNode := .Values.haproxy.hostPorts | default dict }}
  {{- if .Values.haproxy.hostNetwork }}
    {{- $ports = merge (deepCopy $ofNode) $ports }}
  {{- else if and .Values.service.http3 $ofNode.https }}
    {{- $_ := set $ports "quic" 8444 }}
  {{- end }}
  {{- toJson $ports }}
{{- end }}

{{/* The `ports` of HAProxy's container. */}}
{{- define "haptic.haproxyPorts" }}
  {{- $numbers := include "haptic.ports" . | fromJson }}
  {{- $ofNode := .Values.haproxy.hostPorts | default dict }}
  {{- $ports := list }}
  {{- range list "http" "https" }}
    {{- $port := dict "name" . "containerPort" (get $numbers .) }}
    {{- with get $ofNode . }}{{ $_ := set $port "hostPort" . }}{{ end }}
    {{- $ports = append $ports $port }}
  {{- end }}
  {{- with include "haptic.keptUdpPort" . | fromYaml }}
    {{- $ports = append $ports . }}
  {{- else }}
    {{- with $numbers.quic }}
      {{- $ports = append $ports (dict "name" "http3" "protocol" "UDP" "containerPort" . "hostPort" $ofNode.https) }}
    {{- end }}
  {{- end }}
  {{- append $ports (dict "name" "haproxy-metrics" "containerPort" 8405) | toYaml }}
{{- end }}

{{/* The Services that lead to HAProxy, as a JSON list. */}}
{{- define "haptic.services" }}
  {{- $services := list }}
  {{- range $suffix, $values := dict "" .Values.service "-internal" (.Values.internalService | default dict) }}
    {{- if ne ($values.type | default "None") "None" }}
      {{- $services = append $services (include "haptic.service" (list $ $suffix $values) | fromYaml) }}
    {{- end }}
  {{- end }}
  {{- toJson $services }}
{{- end }}

{{/* One of them: (root, suffix of the name, values). */}}
{{- define "haptic.service" }}
{{- $ := index . 0 }}
{{- $values := index . 2 }}
{{- $isExternal := ne $values.type "ClusterIP" }}
{{- $nodePorts := $isExternal | ternary ($values.nodePorts | default dict) dict }}
{{- /* Without the policy, an upgrade would keep that of the former values. */}}
{{- $spec := dict "type" $values.type "ipFamilyPolicy" "SingleStack" "selector" (include "haptic.selector" (list $ "haproxy") | fromYaml) }}
{{- if $isExternal }}{{ $_ := set $spec "externalTrafficPolicy" ($values.externalTrafficPolicy | default "Cluster") }}{{ end }}
{{- with $values.loadBalancerClass }}{{ $_ := set $spec "loadBalancerClass" . }}{{ end }}
{{- $https := dict "name" "https" "port" 443 "targetPort" "https" }}
{{- $ports := list (dict "name" "http" "port" 80 "targetPort" "http") $https }}
{{- if $.Values.service.http3 }}
  {{- /* Without its protocol, a client-side patch would turn this port into UDP (docs/decisions/0047-two-ports-with-one-number.md). */}}
  {{- $_ := set $https "protocol" "TCP" }}
  {{- $target := include "haptic.keptUdpPort" $ | empty | ternary (include "haptic.ports" $ | fromJson).https "http3" }}
  {{- $ports = append $ports (dict "name" "http3" "protocol" "UDP" "port" 443 "targetPort" $target) }}
{{- end }}
{{- range $port := $ports }}
  {{- with get $nodePorts (eq $port.port 80 | ternary "http" "https") }}{{ $_ := set $port "nodePort" . }}{{ end }}
{{- end }}
{{- range $name, $own := $values.ports | default dict }}
  {{- $port := dict "name" $name }}
  {{- range $ports }}{{ if eq .name $name }}{{ $port = . }}{{ end }}{{ end }}
  {{- $ports = without $ports $port }}
  {{- range $field, $value := $own }}{{ $_ := set $port $field $value }}{{ end }}
  {{- if not (hasKey $port "port") }}{{ fail (printf "ports.%s: a further port of a Service needs `port`" $name) }}{{ end }}
  {{- if $port.port }}{{ $ports = append $ports $port }}{{ end }}
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "haptic.name" $ }}{{ index . 1 }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" $ | nindent 4 }}
  {{- $annotations := deepCopy ($values.annotations | default dict) }}
  {{- /* Tells the next upgrade that the class is the release's. */}}
  {{- with $values.loadBalancerClass }}{{ $_ := set $annotations "haproxy-haptic.org/load-balancer-class" . }}{{ end }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- mustMerge (dict "ports" $ports) (pick $spec "selector") ($values.spec | default dict) $spec | toYaml | nindent 2 }}
{{- end }}
