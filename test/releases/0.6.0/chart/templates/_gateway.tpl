{{/* What the library "gateway" needs in the config of a cluster. */}}
{{- define "haptic.gatewayConfig" }}
settings:
  gateway:
    controllerName: {{ (.Values.gatewayClass).controllerName | default "haproxy-haptic.org/gateway-controller" | quote }}
    addresses: {{ .Values.ipv6 | ternary (list "" "::") (list "") | toJson }}
    services:
      enabled: true
      {{- if include "haptic.isOpenShift" . }}
      # OpenShift refuses endpoints with the ports 22623 and 22624.
      lastPort: 22622
      {{- end }}
watchedResources:
  # For the condition SupportedVersion. The definitions of one release are installed together, so one stands for all.
  gatewayDefinitions:
    apiVersion: apiextensions.k8s.io/v1
    resources: customresourcedefinitions
    fieldSelector: metadata.name=gateways.gateway.networking.k8s.io
    ignoreFields: [spec, status]
  gatewayPods:
    apiVersion: discovery.k8s.io/v1
    resources: endpointslices
    namespaces: [{{ .Release.Namespace | quote }}]
    labelSelector: kubernetes.io/service-name={{ include "haptic.name" . }}-pods
{{- end }}
