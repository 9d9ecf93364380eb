{{- if ((.Values.sharedLimits).valkey).enabled }}
{{- $name := print (include "haptic.name" .) "-valkey" }}
{{- $values := .Values.sharedLimits.valkey }}
{{- $selector := include "haptic.selector" (list . "valkey") }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  replicas: 1
  # Two pods would count apart.
  strategy: { type: Recreate }
  selector:
    matchLabels:
      {{- $selector | nindent 6 }}
  template:
    metadata:
      labels:
        {{- mustMerge (fromYaml $selector) ($values.labels | default dict) (.Values.commonLabels | default dict) | toYaml | nindent 8 }}
      {{- with $values.annotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "haptic.pod" (list . $values) | nindent 6 }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- range $field := list "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
      {{- with index $values $field }}
      {{- dict $field . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      containers:
        - name: valkey
          image: {{ required "sharedLimits.valkey.image is missing. Upgrade with --reset-then-reuse-values" $values.image | quote }}
          # As the agents do, the shell drops a line break after the password.
          command: [sh, -c, 'exec valkey-server --requirepass "`printf %s "$PASSWORD"`" "$@"', valkey]
          # Eviction would drop the counts of whole namespaces.
          args: [--save, '', --maxmemory, {{ $values.maxMemory | quote }}, --maxmemory-policy, noeviction]
          # The image's own folder belongs to another user.
          workingDir: /
          env:
            - name: PASSWORD
              valueFrom: { secretKeyRef: { name: {{ .Values.sharedLimits.secretName | quote }}, key: password } }
          ports:
            - { name: valkey, containerPort: 6379 }
          readinessProbe:
            tcpSocket: { port: valkey }
            periodSeconds: 2
          # Any answer passes, also the demand for a password.
          livenessProbe:
            exec: { command: [valkey-cli, ping] }
            timeoutSeconds: 5
            failureThreshold: 6
          securityContext:
            {{- include "haptic.container" $values | nindent 12 }}
          resources:
            {{- toYaml $values.resources | nindent 12 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  selector:
    {{- $selector | nindent 4 }}
  ports:
    - { name: valkey, port: 6379, targetPort: valkey }
{{- if $values.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- $selector | nindent 6 }}
  # Valkey opens no connections.
  policyTypes: [Ingress, Egress]
  ingress:
    # No selector matches pods in the network of the nodes; Valkey still demands its password.
    - ports: [{ port: 6379 }]
      {{- if not .Values.haproxy.hostNetwork }}
      from:
        - podSelector:
            matchLabels:
              {{- include "haptic.selector" (list . "haproxy") | nindent 14 }}
      {{- end }}
{{- end }}
{{- end }}
