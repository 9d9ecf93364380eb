{{/* The name of all objects, and of the HAProxyTemplateConfig. Long names get a suffix, so 48 characters are left. */}}
{{- define "haptic.name" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 48 | trimSuffix "-" -}}
{{- else if contains "haptic" .Release.Name -}}
{{- .Release.Name | trunc 48 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-haptic" (.Release.Name | trunc 41 | trimSuffix "-") -}}
{{- end -}}
{{- end -}}

{{/* Labels of every object. */}}
{{- define "haptic.labels" -}}
{{- include "haptic.labelsWith" (list . dict) -}}
{{- end -}}

{{/* The same with more labels: (root, labels). */}}
{{- define "haptic.labelsWith" -}}
{{- $ := index . 0 -}}
{{- mustMerge dict (index . 1 | default dict) (include "haptic.ownLabels" $ | fromYaml) ($.Values.commonLabels | default dict) | toYaml -}}
{{- end -}}

{{- define "haptic.ownLabels" -}}
app.kubernetes.io/name: haptic
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | quote }}
{{- end -}}

{{/* Labels that select the pods of a component, "controller" or "haproxy". They never change: selectors are immutable. */}}
{{- define "haptic.selector" -}}
{{- $ := index . 0 -}}
app.kubernetes.io/name: haptic
app.kubernetes.io/instance: {{ $.Release.Name | quote }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end -}}

{{- define "haptic.image" -}}
{{- $tag := .Values.image.tag | default (printf "%s-haproxy%s" .Chart.AppVersion .Values.haproxyVersion) -}}
{{- $digest := .Values.image.digest -}}
{{- if not (or $digest .Values.image.tag) -}}
{{- /* By tag, because `helm upgrade --reuse-values` keeps the digests of the former chart. */ -}}
{{- $digest = get (.Values.image.digests | default dict) $tag -}}
{{- end -}}
{{- printf "%s:%s" .Values.image.repository $tag }}{{ with $digest }}@{{ . }}{{ end -}}
{{- end -}}

{{/* That registry belongs to another project. Nodes must have an image of this name already. */}}
{{- define "haptic.pullPolicy" -}}
{{- hasPrefix "ghcr.io/haproxy-haptic/" .Values.image.repository | ternary "Never" (.Values.image.pullPolicy | default "IfNotPresent") -}}
{{- end -}}

{{/* It has no namespace, so its name contains that of the installation. */}}
{{- define "haptic.webhookConfiguration" -}}
{{- printf "%s-%s" (include "haptic.name" .) .Release.Namespace -}}
{{- end -}}
