{{- $settings := (include "haptic.hookValues" . | fromJson).preRolloutValidation }}
{{- if $settings.enabled }}
{{- $name := include "haptic.name" . }}
{{- $revisions := list }}
{{- range (include "haptic.libraries" . | fromJson).names }}
  {{- $revisions = append $revisions (include "haptic.revision" (list $ .)) }}
{{- end }}
{{- $args := list
  "preflight"
  "--values=/etc/haptic-release/values.json"
  "--complete-values"
  (print "--release=" .Release.Name)
  (print "--namespace=" .Release.Namespace)
  (print "--expect-libraries=" (join "," $revisions))
}}
{{- with regexFind "--haproxy[= ][^ ]+" (join " " .Values.controller.args) }}
  {{- $args = append $args (replace " " "=" .) }}
{{- end }}
{{- $rules := list }}
{{- if $settings.prepare }}
  {{- $args = append $args "--prepare" }}
  {{- $rules = .Files.Get "rbac/prepare.yaml" | replace "$deployment" (print $name "-controller") | fromYamlArray }}
{{- end }}
{{- if and $settings.prepare (dig "enabled" true (.Values.impact | default dict)) }}
  {{- /* Reads the sample of requests from a controller. */}}
  {{- $rules = append $rules (dict "apiGroups" (list "") "resources" (list "pods/portforward") "verbs" (list "get" "create")) }}
{{- end }}

{{- /* The Job has the validators and other containers, the environment and the volumes of the controllers. */}}
{{- $own := pick .Values.controller "validators" "initContainers" "sidecars" "env" "volumes" "volumeMounts" | deepCopy }}
{{- $copies := dict }}
{{- include "haptic.useCopies" (list . $own $copies) }}
{{- $mounts := list
  (dict "name" "release-values" "mountPath" "/etc/haptic-release" "readOnly" true)
  (dict "name" "tmp" "mountPath" "/tmp")
}}
{{- $volumes := list
  (dict "name" "release-values" "secret" (dict "secretName" (print $name "-preflight")))
  (dict "name" "tmp" "emptyDir" (dict "medium" "Memory"))
}}
{{- if $own.validators }}
  {{- $mounts = append $mounts (dict "name" "validators" "mountPath" "/var/run/haptic-validators") }}
  {{- $volumes = append $volumes (dict "name" "validators" "emptyDir" dict) }}
{{- end }}
{{- if or $own.validators $own.initContainers $own.sidecars }}
  {{- /* These containers may mount the other volumes of the controllers, which the release has yet to fill. */}}
  {{- range list "host" "tls" }}{{ $volumes = append $volumes (dict "name" . "emptyDir" dict) }}{{ end }}
{{- end }}
{{- $container := dict "env" ($own.env | default list) "volumeMounts" (concat $mounts ($own.volumeMounts | default list)) }}
{{- $pod := dict
  "initContainers" (print (include "haptic.moreContainers" $own) (include "haptic.validators" $own.validators) | fromYamlArray)
  "volumes" (concat $volumes ($own.volumes | default list))
}}
{{ include "haptic.hookAccount" (list . "preflight" 0 "Role" $rules) }}
{{- /* To hold the release against promises and traffic, the Job renders the objects that the controllers watch. */}}
{{- if dig "enabled" true (.Values.impact | default dict) }}
{{- range $role := (include "haptic.roles" . | fromJson).roles }}
{{- if include "haptic.lacksNamespace" (list $ $role) }}{{ continue }}{{ end }}
{{- $reads := list }}
{{- range uniq $role.rules }}
  {{- if has "watch" .verbs }}
    {{- $isConfig := has (first .resources) (list "haproxytemplateconfigs" "haproxytemplatelibraries") }}
    {{- $reads = append $reads (set (deepCopy .) "verbs" ($isConfig | ternary (list "get" "list" "watch") (list "list" "watch"))) }}
  {{- end }}
{{- end }}
{{- $meta := set (pick $role "namespace") "name" (print $role.name "-preflight-reader") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $role.kind }}
metadata:
  {{- toYaml $meta | nindent 2 }}
  {{- include "haptic.readerHook" $ | nindent 2 }}
rules:
  {{- toYaml $reads | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $role.kind }}Binding
metadata:
  {{- toYaml $meta | nindent 2 }}
  {{- include "haptic.readerHook" $ | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $role.kind }}, name: {{ $meta.name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-preflight, namespace: {{ $.Release.Namespace | quote }} }
{{- end }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-preflight
  namespace: {{ .Release.Namespace | quote }}
  {{- include "haptic.hook" (list . 0) | nindent 2 }}
data:
  values.json: {{ toJson .Values | b64enc }}
{{- range $key, $object := $copies }}
---
{{ omit $object "metadata" | toYaml }}
metadata:
  name: {{ base $key }}
  namespace: {{ $.Release.Namespace | quote }}
  {{- include "haptic.hook" (list $ 0) | nindent 2 }}
{{- end }}
---
{{ include "haptic.hookJob" (list . "preflight" 5 $args $container $pod) }}
{{- end }}
