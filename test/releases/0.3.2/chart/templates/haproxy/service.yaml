{{- if ne .Values.service.type "None" }}
{{- $values := .Values.service }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "haptic.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
  {{- with $values.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $values.type }}
  {{- if ne $values.type "ClusterIP" }}
  externalTrafficPolicy: {{ $values.externalTrafficPolicy }}
  {{- end }}
  {{- with $values.loadBalancerClass }}
  loadBalancerClass: {{ . }}
  {{- end }}
  {{- with $values.spec }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  selector:
    {{- include "haptic.selector" (list . "haproxy") | nindent 4 }}
  ports:
    {{- range $port, $number := dict "http" 80 "https" 443 }}
    - name: {{ $port }}
      port: {{ $number }}
      targetPort: {{ $port }}
      {{- with index $values.nodePorts $port }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
    {{- if $values.http3 }}
    - name: http3
      protocol: UDP
      port: 443
      targetPort: http3
      {{- with $values.nodePorts.https }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
{{- end }}
