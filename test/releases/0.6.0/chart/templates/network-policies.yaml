{{- if .Values.networkPolicies.enabled }}
{{- $name := include "haptic.name" . }}
{{- $values := .Values.networkPolicies }}
{{- $numbers := include "haptic.ports" . | fromJson }}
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
      ports: [{ port: {{ $numbers.health }} }]
    - from:
        {{- toYaml $values.metricsFrom | nindent 8 }}
      ports: [{ port: {{ $numbers.metrics }} }]
    {{- if .Values.webhook.enabled }}
    # Without the addresses of the API servers every client is allowed.
    - ports: [{ port: {{ $numbers.webhook }} }]
      {{- with $values.apiServers }}
      from:
        {{- range . }}
        - ipBlock: { cidr: {{ . | quote }} }
        {{- end }}
        {{- with $values.apiServerProxies }}
        {{- toYaml . | nindent 8 }}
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
    # Only controllers reach the agents. No selector matches pods in the network of the nodes; agents still demand their certificate.
    - ports: [{ port: 5555 }]
      {{- if not .Values.controller.hostNetwork }}
      from:
        - podSelector:
            matchLabels:
              {{- include "haptic.selector" (list . "controller") | nindent 14 }}
      {{- end }}
    - from:
        {{- toYaml $values.metricsFrom | nindent 8 }}
      ports: [{ port: 5557 }, { port: 8405 }{{ with include "haptic.waf" . | fromYaml }}, { port: {{ int .ports.metrics }} }{{ end }}]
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
        - { port: {{ $numbers.https }}, protocol: UDP }
        {{- end }}
        {{- with $numbers.quic }}
        - { port: {{ . }}, protocol: UDP }
        {{- end }}
        {{- if .Values.haproxy.hostNetwork }}
        - { port: {{ $numbers.http }} }
        - { port: {{ $numbers.https }} }
        {{- end }}
{{- end }}
