{{- with .Values.ingressClass }}
{{- if .create }}
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ .name | quote }}
  labels:
    {{- include "haptic.labels" $ | nindent 4 }}
  annotations:
    ingressclass.kubernetes.io/is-default-class: {{ .default | quote }}
spec:
  controller: {{ .controllerName }}
{{- end }}
{{- end }}
