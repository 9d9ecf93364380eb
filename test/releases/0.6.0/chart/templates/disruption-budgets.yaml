{{- /*
One pod at a time may leave for maintenance. Pods that are not ready never block it. The pod of a DaemonSet leaves only with its node, and a
budget could not count such pods.
*/}}
{{- range eq .Values.haproxy.kind "DaemonSet" | ternary (list "controller") (list "controller" "haproxy") }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "haptic.name" $ }}-{{ . }}
  namespace: {{ $.Release.Namespace | quote }}
  {{- with and (eq . "controller") (include "haptic.portsToMend" $) }}
  {{- /* Fails the release with this text, unless hooks/ports.yaml has deleted the object: a patch cannot change a uid, and a creation ignores it. */}}
  uid: {{ print "service.http3 needs the hooks for this upgrade. HTTPS still serves. Repeat the upgrade with hooks, or after:" . | quote }}
  {{- end }}
  labels:
    {{- include "haptic.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "haptic.selector" (list $ .) | nindent 6 }}
{{- end }}
