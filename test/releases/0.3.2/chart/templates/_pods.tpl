{{/* The address on which programs listen for other pods. "[::]" includes IPv4. */}}
{{- define "haptic.any" -}}
{{- .Values.ipv6 | ternary "[::]" "0.0.0.0" -}}
{{- end -}}

{{/* Labels of the pods of a component: (root, "controller" | "haproxy"). */}}
{{- define "haptic.podLabels" -}}
{{- $ := index . 0 -}}
{{- mustMerge (include "haptic.selector" . | fromYaml) (index $.Values (index . 1)).labels | toYaml -}}
{{- end -}}

{{/* What all pods have in common, and what Pod Security "restricted" demands: the user of the image. Volumes belong to its group. */}}
{{- define "haptic.pod" -}}
securityContext:
  runAsNonRoot: true
  runAsUser: {{ int64 .Values.image.uid }}
  runAsGroup: {{ int64 .Values.image.uid }}
  fsGroup: {{ int64 .Values.image.uid }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The rest of "restricted", for a container. */}}
{{- define "haptic.container" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end -}}

{{/* The spec of a component's pods before its containers: (root, "controller" | "haproxy"). */}}
{{- define "haptic.component" -}}
{{- $ := index . 0 -}}
{{- $component := . -}}
{{- $values := index $.Values (index . 1) -}}
serviceAccountName: {{ include "haptic.name" $ }}-{{ index . 1 }}
{{ include "haptic.pod" $ }}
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
