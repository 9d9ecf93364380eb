{{/* The address on which programs listen for other pods. "[::]" includes IPv4. */}}
{{- define "haptic.any" -}}
{{- .Values.ipv6 | ternary "[::]" "0.0.0.0" -}}
{{- end -}}

{{/*
Labels of the pods of a component that get the configuration: (root, component). In the network of the nodes they name the ports. Old pods may be
unable to bind those, and their refusal would keep the configuration from the new pods.
*/}}
{{- define "haptic.configuredPods" -}}
{{- $ := index . 0 -}}
{{ include "haptic.selector" . }}
{{- if and (eq (index . 1) "haproxy") $.Values.haproxy.hostNetwork }}
{{- $ports := include "haptic.ports" $ | fromJson }}
haproxy-haptic.org/node-ports: {{ print $ports.http "-" $ports.https | quote }}
{{- end }}
{{- end -}}

{{/* Labels of the pods of a component: (root, "controller" | "haproxy"). */}}
{{- define "haptic.podLabels" -}}
{{- $ := index . 0 -}}
{{- mustMerge (include "haptic.configuredPods" . | fromYaml) ((index $.Values (index . 1)).labels | default dict) ($.Values.commonLabels | default dict) | toYaml -}}
{{- end -}}

{{- define "haptic.isOpenShift" -}}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" }}true{{ end -}}
{{- end -}}

{{/* The user of all pods. Empty: the cluster chooses. OpenShift takes one of the namespace's range, and refuses the image's own. */}}
{{- define "haptic.uid" -}}
{{- $uid := int64 .Values.image.uid -}}
{{- if and $uid (not (and (include "haptic.isOpenShift" .) (eq $uid 99))) }}{{ $uid }}{{ end -}}
{{- end -}}

{{/*
What all pods have in common, and what Pod Security "restricted" demands: the user of the image. Volumes belong to its group.
(root, values of a component)
*/}}
{{- define "haptic.pod" -}}
{{- $ := index . 0 -}}
{{- $context := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- with include "haptic.uid" $ | int64 -}}
{{- $context = merge $context (dict "runAsUser" . "runAsGroup" . "fsGroup" .) -}}
{{- end -}}
securityContext:
  {{- mustMergeOverwrite $context ((index . 1).podSecurityContext | default dict) | toYaml | nindent 2 }}
{{- with $.Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The rest of "restricted", for a container: (values of a component). */}}
{{- define "haptic.container" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
{{- mustMergeOverwrite $context (.securityContext | default dict) | toYaml -}}
{{- end -}}

{{/* The operator's init containers and sidecars, as items of `initContainers`: (values of a component). */}}
{{- define "haptic.moreContainers" -}}
{{- range $list := list "initContainers" "sidecars" }}
{{- range index $ $list }}
  {{- $container := deepCopy . }}
  {{- $_ := set $container "securityContext" (include "haptic.container" . | fromYaml) }}
  {{- if eq $list "sidecars" }}
    {{- $_ := set $container "restartPolicy" "Always" }}
  {{- end }}
{{ list $container | toYaml }}
{{- end }}
{{- end }}
{{- end -}}

{{/*
How the pods of a workload are replaced: (values of a component). Every field is written, since an upgrade would keep what the API server has
filled in.
*/}}
{{- define "haptic.rollout" -}}
{{- $isDaemonSet := eq (.kind | default "") "DaemonSet" -}}
{{- $pace := dict "maxUnavailable" 0 "maxSurge" ($isDaemonSet | ternary 1 (hasKey . "kind" | ternary "25%" 1)) -}}
{{- /* Two pods cannot share ports of the node, so a new one may find no place before an old one stops. */ -}}
{{- if or .hostPorts .hostNetwork -}}
{{- $pace = dict "maxUnavailable" 1 "maxSurge" 0 -}}
{{- end -}}
{{- $own := .updateStrategy | default dict -}}
{{- /* A DaemonSet allows only one of the two. */ -}}
{{- if and $isDaemonSet $own.rollingUpdate -}}
{{- $pace = dict "maxUnavailable" ($own.rollingUpdate.maxSurge | empty | ternary 1 0) "maxSurge" 0 -}}
{{- end -}}
{{- $strategy := mustMergeOverwrite (dict "type" "RollingUpdate" "rollingUpdate" $pace) $own -}}
{{- if eq $strategy.type ($isDaemonSet | ternary "Recreate" "OnDelete") -}}
{{- fail (printf "updateStrategy.type: a %s has no %s; expected RollingUpdate or %s" (.kind | default "Deployment") $strategy.type ($isDaemonSet | ternary "OnDelete" "Recreate")) -}}
{{- end -}}
{{- if eq $strategy.type "Recreate" -}}
{{- $strategy = omit $strategy "rollingUpdate" -}}
{{- end -}}
{{ dict ($isDaemonSet | ternary "updateStrategy" "strategy") $strategy | toYaml }}
{{- with .minReadySeconds }}
minReadySeconds: {{ int64 . }}
{{- if not $isDaemonSet }}
progressDeadlineSeconds: {{ add . 600 }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The spec of a component's pods before its containers: (root, "controller" | "haproxy"). */}}
{{- define "haptic.component" -}}
{{- $ := index . 0 -}}
{{- $component := . -}}
{{- $values := index $.Values (index . 1) -}}
serviceAccountName: {{ include "haptic.name" $ }}-{{ index . 1 }}
{{ include "haptic.pod" (list $ $values) }}
{{- if $values.hostNetwork }}
hostNetwork: true
dnsPolicy: ClusterFirstWithHostNet
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
{{- with index $values $field }}
{{ dict $field . | toYaml }}
{{- end }}
{{- end }}
{{- if $values.topologySpreadConstraints }}
topologySpreadConstraints:
  {{- toYaml $values.topologySpreadConstraints | nindent 2 }}
{{- else if ne ($values.kind | default "Deployment") "DaemonSet" }}
topologySpreadConstraints:
  {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
  - topologyKey: {{ . }}
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    # Counts only pods of the same version, so that an update does not leave the new ones on one node.
    matchLabelKeys: [pod-template-hash]
    labelSelector:
      matchLabels:
        {{- include "haptic.selector" $component | nindent 8 }}
  {{- end }}
{{- end }}
{{- end -}}
