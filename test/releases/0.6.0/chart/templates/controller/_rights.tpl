{{/*
The rules of rbac/controller.yaml for the enabled plugins and libraries, as {"namespace": […], "plugins": […], "libraries": […]}. The last
two are for the namespaces of watched objects.
*/}}
{{- define "haptic.rights" }}
  {{- $name := include "haptic.name" . }}
  {{- $disabled := list }}
  {{- $options := dict }}
  {{- range (include "haptic.plugins" . | fromJson).plugins }}
    {{- $plugin := trimPrefix "@haptic/" .use }}
    {{- $_ := set $options $plugin (.options | default dict) }}
    {{- if and (hasKey . "enabled") (not .enabled) }}
      {{- $disabled = append $disabled $plugin }}
    {{- end }}
  {{- end }}
  {{- /* Some plugins have rules for an option. */}}
  {{- $publish := $options.publish | default dict }}
  {{- if not (or $publish.service $publish.addresses) }}
    {{- $disabled = append $disabled "publish-addresses" }}
  {{- end }}
  {{- if or (has "certificates" $disabled) (not $options.certificates.https) }}
    {{- $disabled = append $disabled "certificates-https" }}
  {{- end }}
  {{- if not .Values.libraries.gateway }}
    {{- $disabled = append $disabled "gateway" }}
  {{- end }}
  {{- if not (and .Values.libraries.gateway (include "haptic.isOpenShift" .)) }}
    {{- $disabled = append $disabled "gateway-openshift" }}
  {{- end }}
  {{- if not .Values.webhook.enabled }}
    {{- $disabled = append $disabled "admission" }}
  {{- end }}
  {{- $disabled = append $disabled (eq (include "haptic.issuer" .) "self" | ternary "certificates-external" "certificates") }}

  {{- $shipped := .Files.Get "rbac/controller.yaml" | fromYaml }}
  {{- $namespace := list }}
  {{- $plugins := list }}
  {{- $libraries := list }}
  {{- range $plugin, $rules := $shipped.plugins }}
    {{- if not (has $plugin $disabled) }}
      {{- $namespace = concat $namespace ($rules.namespace | default list) }}
      {{- $plugins = concat $plugins ($rules.cluster | default list) }}
    {{- end }}
  {{- end }}
  {{- range (include "haptic.libraries" . | fromJson).names }}
    {{- $libraries = concat $libraries ((index $shipped.libraries .).cluster | default list) }}
  {{- end }}
  {{- if .Values.watchNamespaceSelector }}
    {{- $libraries = append $libraries (dict "apiGroups" (list "") "resources" (list "namespaces") "verbs" (list "list" "watch")) }}
  {{- end }}

  {{- $text := dict "namespace" $namespace "plugins" $plugins "libraries" $libraries | toJson }}
  {{- $objects := dict
    "$config" $name
    "$lease" (print $name "-leader")
    "$state" (print $name "-state")
    "$ca" (print $name "-ca")
    "$https" (print $name "-https")
    "$agent-tls" (print $name "-agent-tls")
    "$controller-tls" (print $name "-controller-tls")
    "$webhook" (include "haptic.webhookConfiguration" .)
    "$webhook-service" (print $name "-webhook")
  }}
  {{- range $placeholder, $object := $objects }}
    {{- $text = $text | replace (quote $placeholder) (quote $object) }}
  {{- end }}
  {{- $text }}
{{- end }}

{{/* Kinds without a namespace, which a Role cannot grant. */}}
{{- define "haptic.clusterScoped" }}
  {{- list "ingressclasses" "gatewayclasses" "gatewayclasses/status" "customresourcedefinitions" "namespaces" "validatingwebhookconfigurations" | toJson }}
{{- end }}

{{/* Rules for the kinds with or without a namespace: (rules, "namespaced" | "cluster"). As {"rules": […]}. */}}
{{- define "haptic.rulesOf" }}
  {{- $wanted := index . 1 }}
  {{- $clusterScoped := include "haptic.clusterScoped" . | fromJsonArray }}
  {{- $rules := list }}
  {{- range $rule := index . 0 }}
    {{- $resources := list }}
    {{- range $rule.resources }}
      {{- if eq (has . $clusterScoped | ternary "cluster" "namespaced") $wanted }}
        {{- $resources = append $resources . }}
      {{- end }}
    {{- end }}
    {{- if $resources }}
      {{- $rules = append $rules (merge (dict "resources" $resources) $rule) }}
    {{- end }}
  {{- end }}
  {{- dict "rules" $rules | toJson }}
{{- end }}

{{/* The Roles and the ClusterRole of the controllers, as {"roles": [{kind, name, namespace, rules}]}. */}}
{{- define "haptic.roles" }}
  {{- $name := include "haptic.name" . }}
  {{- $namespace := .Release.Namespace }}
  {{- $rights := include "haptic.rights" . | fromJson }}
  {{- $everywhere := concat $rights.plugins $rights.libraries }}
  {{- $long := printf "%s-%s" $name $namespace }}
  {{- $roles := list }}
  {{- if .Values.watchNamespaces }}
    {{- $service := dict "apiGroups" (list "") "resources" (list "services") "resourceNames" (list $name) "verbs" (list "list" "watch") }}
    {{- $own := append $rights.namespace $service }}
    {{- if .Values.libraries.ssl }}
      {{- $own = append $own (merge (dict "resources" (list "secrets") "resourceNames" (list (print $name "-https"))) $service) }}
    {{- end }}
    {{- range $rights.plugins }}
      {{- if has "events" .resources }}
        {{- $own = append $own . }}
      {{- end }}
    {{- end }}
    {{- $roles = append $roles (dict "kind" "Role" "name" $name "namespace" $namespace "rules" $own) }}
    {{- range .Values.watchNamespaces }}
      {{- $rules := (include "haptic.rulesOf" (list $everywhere "namespaced") | fromJson).rules }}
      {{- $roles = append $roles (dict "kind" "Role" "name" $long "namespace" . "rules" $rules) }}
    {{- end }}
    {{- $everywhere = (include "haptic.rulesOf" (list $everywhere "cluster") | fromJson).rules }}
  {{- else }}
    {{- $roles = append $roles (dict "kind" "Role" "name" $name "namespace" $namespace "rules" $rights.namespace) }}
  {{- end }}
  {{- $roles = append $roles (dict "kind" "ClusterRole" "name" $long "rules" $everywhere) }}
  {{- dict "roles" $roles | toJson }}
{{- end }}
