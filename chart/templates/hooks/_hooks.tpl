{{/* The values of the hooks, as JSON. `helm upgrade --reuse-values` from a release without hooks has none of them. */}}
{{- define "haptic.hookValues" }}
  {{- $defaults := dict
    "crds" (dict "apply" true)
    "preRolloutValidation" (dict "enabled" true "prepare" true)
    "hooks" (dict "timeoutSeconds" 270)
  }}
  {{- range $group, $own := $defaults }}
    {{- range $key, $value := index $.Values $group }}
      {{- $_ := set $own $key $value }}
    {{- end }}
  {{- end }}
  {{- toJson $defaults }}
{{- end }}

{{/*
Labels and annotations of an object of a hook: (root, weight). A Job that has failed stays until the next attempt, for its log. Hooks from the
weight 10 on change live objects, as a rollback needs, too.
*/}}
{{- define "haptic.hook" -}}
labels:
  {{- include "haptic.labels" (index . 0) | nindent 2 }}
annotations:
  helm.sh/hook: {{ ge (index . 1) 10 | ternary "pre-upgrade,pre-rollback" "pre-install,pre-upgrade" }}
  helm.sh/hook-weight: {{ index . 1 | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{/* The same for the rights to read what the controllers watch. A first installation has no use for them. `hook-failed` is for Argo CD: (root). */}}
{{- define "haptic.readerHook" -}}
  {{- $own := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded,hook-failed" }}
  {{- merge (dict "annotations" $own) (include "haptic.hook" (list . 0) | fromYaml) | toYaml }}
{{- end }}

{{/* The account of a Job with its rights: (root, component, weight, "Role" | "ClusterRole", rules). */}}
{{- define "haptic.hookAccount" }}
{{- $ := index . 0 }}
{{- $name := printf "%s-%s" (include "haptic.name" $) (index . 1) }}
{{- $hook := include "haptic.hook" (list $ (index . 2)) }}
{{- $kind := index . 3 }}
{{- $role := dict "name" $name "namespace" $.Release.Namespace }}
{{- if eq $kind "ClusterRole" }}
  {{- $role = dict "name" (printf "%s-%s-%s" (include "haptic.name" $) $.Release.Namespace (index . 1)) }}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  {{- $hook | nindent 2 }}
{{- with index . 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  {{- toYaml $role | nindent 2 }}
  {{- $hook | nindent 2 }}
rules:
  {{- range . }}
  - {{ toJson . }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- toYaml $role | nindent 2 }}
  {{- $hook | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $role.name }} }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}, namespace: {{ $.Release.Namespace | quote }} }
{{- end }}
{{- end }}

{{/* A Job on the nodes of the controllers: (root, component, weight, arguments, more of the container, more of the pod). */}}
{{- define "haptic.hookJob" }}
{{- $ := index . 0 }}
{{- $component := index . 1 }}
{{- $values := (include "haptic.hookValues" $ | fromJson).hooks -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "haptic.name" $ }}-{{ $component }}
  namespace: {{ $.Release.Namespace | quote }}
  {{- include "haptic.hook" (list $ (index . 2)) | nindent 2 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # Ends a pod that does not start, so that it cannot act long after the release has failed.
  activeDeadlineSeconds: {{ add $values.timeoutSeconds 25 }}
  template:
    metadata:
      labels:
        {{- mustMerge (include "haptic.selector" (list $ $component) | fromYaml) ($values.labels | default dict) ($.Values.commonLabels | default dict) | toYaml | nindent 8 }}
      {{- with $values.annotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ include "haptic.name" $ }}-{{ $component }}
      {{- include "haptic.pod" (list $ $.Values.controller) | nindent 6 }}
      {{- $placement := pick $.Values.controller "nodeSelector" "tolerations" "priorityClassName" }}
      {{- $_ := set $placement "affinity" (pick ($.Values.controller.affinity | default dict) "nodeAffinity") }}
      {{- range $field, $value := merge $placement (index . 5) }}
      {{- with $value }}
      {{- dict $field . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      containers:
        - name: {{ $component }}
          image: {{ include "haptic.image" $ }}
          imagePullPolicy: {{ include "haptic.pullPolicy" $ }}
          args:
            {{- toYaml (index . 3) | nindent 12 }}
            - --expect-chart-version={{ $.Chart.Version }}
            - --timeout={{ int64 $values.timeoutSeconds }}s
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            {{- include "haptic.container" $.Values.controller | nindent 12 }}
          resources:
            {{- toYaml ($values.resources | default $.Values.controller.resources) | nindent 12 }}
          {{- with index . 4 }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
{{- end }}

{{/*
Hooks run before `extraManifests` are applied. Points all references to such ConfigMaps and Secrets at copies, and collects these by kind and
name: (root, a part of the values, copies).
*/}}
{{- define "haptic.useCopies" }}
  {{- $ := index . 0 }}
  {{- $part := index . 1 }}
  {{- $copies := index . 2 }}
  {{- if or (kindIs "map" $part) (kindIs "slice" $part) }}
    {{- range $key, $value := $part }}
      {{- if and (kindIs "map" $value) (regexMatch "^(configMap|secret)(Ref|KeyRef)?$" (toString $key)) }}
        {{- $kind := hasPrefix "secret" $key | ternary "Secret" "ConfigMap" }}
        {{- $field := hasKey $value "secretName" | ternary "secretName" "name" }}
        {{- range $.Values.extraManifests }}
          {{- $isHere := eq (dig "metadata" "namespace" $.Release.Namespace .) $.Release.Namespace }}
          {{- if and $isHere (eq .kind $kind) (eq .metadata.name (get $value $field)) }}
            {{- $name := printf "%s-preflight-%s" (include "haptic.name" $) .metadata.name }}
            {{- $_ := set $value $field $name }}
            {{- $_ := set $copies (print $kind "/" $name) . }}
          {{- end }}
        {{- end }}
      {{- else }}
        {{- include "haptic.useCopies" (list $ $value $copies) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
