{{- if .Values.networkPolicies.enabled }}
{{- $name := include "haptic.name" . }}
{{- $values := .Values.networkPolicies }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-controller
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "haptic.selector" (list . "controller") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Health. Probes of the kubelet are always allowed.
    - from: [{ podSelector: {} }]
      ports: [{ port: 8080 }]
    - from:
        {{- toYaml $values.metricsFrom | nindent 8 }}
      ports: [{ port: 9090 }]
    {{- if .Values.webhook.enabled }}
    # API servers are not pods. Without their addresses every client is allowed.
    - ports: [{ port: 9443 }]
      {{- with $values.apiServers }}
      from:
        {{- range . }}
        - ipBlock: { cidr: {{ . | quote }} }
        {{- end }}
      {{- end }}
    {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-haproxy
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "haptic.selector" (list . "haproxy") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Only controllers reach the agents.
    - from:
        - podSelector:
            matchLabels:
              {{- include "haptic.selector" (list . "controller") | nindent 14 }}
      ports: [{ port: 5555 }]
    - from:
        {{- toYaml $values.metricsFrom | nindent 8 }}
      ports: [{ port: 5557 }, { port: 8405 }]
    # Traffic.
    - ports:
        {{- range $values.trafficPorts }}
        - { port: {{ . }} }
        {{- end }}
        {{- if .Values.libraries.gateway }}
        {{- $ports := dig "settings" "gateway" "services" (dict) .Values.config }}
        {{- range list "TCP" "UDP" }}
        - { protocol: {{ . }}, port: {{ $ports.firstPort | default 20000 }}, endPort: {{ $ports.lastPort | default 23999 }} }
        {{- end }}
        {{- end }}
        {{- if .Values.service.http3 }}
        - { port: 8443, protocol: UDP }
        {{- end }}
{{- end }}
