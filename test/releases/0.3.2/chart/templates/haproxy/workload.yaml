{{- $name := include "haptic.name" . }}
{{- $values := .Values.haproxy }}
{{- $isDaemonSet := eq $values.kind "DaemonSet" }}
apiVersion: apps/v1
kind: {{ $values.kind }}
metadata:
  name: {{ $name }}-haproxy
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  {{- if not (or $isDaemonSet $values.autoscaling.enabled (kindIs "invalid" $values.replicas)) }}
  replicas: {{ $values.replicas }}
  {{- end }}
  {{- if not $isDaemonSet }}
  strategy:
    {{- /* Two pods cannot share ports of the node, so a new one may find no place before an old one stops. */}}
    rollingUpdate: {{ $values.hostPorts | empty | ternary "{ maxUnavailable: 0 }" "{ maxUnavailable: 1, maxSurge: 0 }" }}
  {{- else if not $values.hostPorts }}
  # A new pod is ready before the old one of its node stops. Two pods cannot share ports of the node.
  updateStrategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  {{- end }}
  selector:
    matchLabels:
      {{- include "haptic.selector" (list . "haproxy") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "haptic.podLabels" (list . "haproxy") | nindent 8 }}
      {{- with $values.annotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "haptic.component" (list . "haproxy") | nindent 6 }}
      automountServiceAccountToken: false
      # The pause before HAProxy stops, the time for open connections, and a reserve.
      terminationGracePeriodSeconds: {{ add $values.shutdownDelaySeconds $values.drainSeconds 10 }}
      initContainers:
        # A sidecar stops after HAProxy, so that endpoints stay up to date while connections end.
        - name: agent
          restartPolicy: Always
          image: {{ include "haptic.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - agent
            - --base-dir=/var/lib/haptic
            - --socket-dir=/run/haptic
            - --listen={{ include "haptic.any" . }}:5555
            - --tls-cert=/tls/tls.crt
            - --tls-key=/tls/tls.key
            - --tls-ca=/tls/ca.crt
            - --health={{ include "haptic.any" . }}:5557
            {{- range $values.agent.args }}
            - {{ . | quote }}
            {{- end }}
          ports:
            - { name: agent, containerPort: 5555 }
            - { name: health, containerPort: 5557 }
          livenessProbe:
            httpGet: { path: /healthz, port: health }
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready when HAProxy serves a plan of the controller.
          readinessProbe:
            httpGet: { path: /readyz, port: health }
            periodSeconds: 2
            timeoutSeconds: 5
          securityContext:
            {{- include "haptic.container" . | nindent 12 }}
          resources:
            {{- toYaml $values.agent.resources | nindent 12 }}
          volumeMounts:
            - { name: files, mountPath: /var/lib/haptic }
            - { name: sockets, mountPath: /run/haptic }
            - { name: tls, mountPath: /tls, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      containers:
        - name: haproxy
          image: {{ include "haptic.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - haproxy
            - --base-dir=/var/lib/haptic
            - --socket-dir=/run/haptic
            - --drain={{ int64 $values.drainSeconds }}s
          {{- $env := $values.env | default list }}
          {{- if (.Values.config.settings).topologyHints }}
            {{- $label := dict "fieldRef" (dict "fieldPath" "metadata.labels['topology.kubernetes.io/zone']") }}
            {{- $env = prepend $env (dict "name" "HAPTIC_ZONE" "valueFrom" $label) }}
          {{- end }}
          {{- with $env }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            {{- range $port, $number := dict "http" 8080 "https" 8443 }}
            - name: {{ $port }}
              containerPort: {{ $number }}
              {{- with index $values.hostPorts $port }}
              hostPort: {{ . }}
              {{- end }}
            {{- end }}
            {{- if .Values.service.http3 }}
            - name: http3
              protocol: UDP
              containerPort: 8443
              {{- with $values.hostPorts.https }}
              hostPort: {{ . }}
              {{- end }}
            {{- end }}
            - { name: haproxy-metrics, containerPort: 8405 }
          lifecycle:
            # HAProxy accepts connections until no client is sent to this pod any longer.
            preStop: { sleep: { seconds: {{ int64 $values.shutdownDelaySeconds }} } }
          securityContext:
            {{- include "haptic.container" . | nindent 12 }}
          resources:
            {{- toYaml $values.resources | nindent 12 }}
          volumeMounts:
            - { name: files, mountPath: /var/lib/haptic }
            - { name: sockets, mountPath: /run/haptic }
            - { name: tmp, mountPath: /tmp }
            {{- with $values.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - { name: files, emptyDir: {} }
        - { name: sockets, emptyDir: {} }
        - { name: tls, secret: { secretName: {{ $name }}-agent-tls, defaultMode: 0440 } }
        - { name: tmp, emptyDir: {} }
        {{- with $values.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
