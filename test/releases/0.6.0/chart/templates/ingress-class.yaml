{{- with .Values.ingressClass }}
{{- if .create }}
{{- include "haptic.checkClass" (list $ "networking.k8s.io/v1" "IngressClass" .name "controller" .controllerName "ingressClass.controllerName") }}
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
