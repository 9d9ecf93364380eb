{{- if .Values.libraries.gateway }}
{{- if not .Values.libraries.ssl }}
{{- fail "libraries.gateway needs libraries.ssl, which has the settings of TLS" }}
{{- end }}
# The controller copies the endpoints of this Service to the Service of each Gateway.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "haptic.name" . }}-pods
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  clusterIP: None
  ipFamilyPolicy: PreferDualStack
  selector:
    {{- include "haptic.selector" (list . "haproxy") | nindent 4 }}
  ports: [{ name: http, port: 8080 }]
{{- $class := .Values.gatewayClass | default dict }}
{{- if dig "create" true $class }}
{{- $controller := (include "haptic.gatewayConfig" . | fromYaml).settings.gateway.controllerName }}
{{- include "haptic.checkClass" (list . "gateway.networking.k8s.io/v1" "GatewayClass" ($class.name | default "haptic") "controllerName" $controller "gatewayClass.controllerName") }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ $class.name | default "haptic" | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  controllerName: {{ $controller | quote }}
{{- end }}
{{- end }}
