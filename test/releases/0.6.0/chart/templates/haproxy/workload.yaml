{{- $name := include "haptic.name" . }}
{{- $values := .Values.haproxy }}
{{- $limitSecret := (.Values.sharedLimits).secretName }}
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
  {{- include "haptic.rollout" $values | nindent 2 }}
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
        {{- with include "haptic.moreContainers" $values }}
        {{- trim . | nindent 8 }}
        {{- end }}
        {{- if include "haptic.waf" . }}
        {{- include "haptic.wafContainer" . | nindent 8 }}
        {{- end }}
        # A sidecar stops after HAProxy, so that endpoints stay up to date while connections end.
        - name: agent
          restartPolicy: Always
          image: {{ include "haptic.image" . }}
          imagePullPolicy: {{ include "haptic.pullPolicy" . }}
          args:
            - agent
            - --base-dir=/var/lib/haptic
            - --socket-dir=/run/haptic
            - --listen={{ include "haptic.any" . }}:5555
            - --tls-cert=/tls/tls.crt
            - --tls-key=/tls/tls.key
            - --tls-ca=/tls/ca.crt
            - --health={{ include "haptic.any" . }}:5557
            # A container that restarts would take the pod out of the Service.
            - --keep-running
            {{- if $values.agent.plugins }}
            - --host-config=/etc/haptic/haptic.config.yaml
            {{- end }}
            {{- range $values.agent.args }}
            - {{ . | quote }}
            {{- end }}
          env:
            - { name: HAPTIC_POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: HAPTIC_POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            {{- if $limitSecret }}
            - { name: HAPTIC_LIMIT_STORE_SECRET, value: /limit-store }
            {{- end }}
            {{- with $values.agent.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - { name: agent, containerPort: 5555 }
            - { name: health, containerPort: 5557 }
          livenessProbe:
            httpGet: { path: /healthz, port: health }
            timeoutSeconds: 5
            failureThreshold: 6
          securityContext:
            {{- include "haptic.container" $values | nindent 12 }}
          resources:
            {{- toYaml $values.agent.resources | nindent 12 }}
          volumeMounts:
            - { name: files, mountPath: /var/lib/haptic }
            - { name: sockets, mountPath: /run/haptic }
            - { name: tls, mountPath: /tls, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- if $values.agent.plugins }}
            - { name: agent-host, mountPath: /etc/haptic, readOnly: true }
            {{- end }}
            {{- if $limitSecret }}
            - { name: limit-store, mountPath: /limit-store, readOnly: true }
            {{- end }}
            {{- with $values.agent.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      containers:
        - name: haproxy
          image: {{ include "haptic.image" . }}
          imagePullPolicy: {{ include "haptic.pullPolicy" . }}
          args:
            - haproxy
            - --base-dir=/var/lib/haptic
            - --socket-dir=/run/haptic
            - --drain={{ int64 $values.drainSeconds }}s
            - --health={{ include "haptic.any" . }}:5558
          {{- $request := dict "resourceFieldRef" (dict "resource" "requests.cpu" "divisor" "1") }}
          {{- $env := prepend ($values.env | default list) (dict "name" "HAPTIC_CPU_REQUEST" "valueFrom" $request) }}
          {{- if (.Values.config.settings).topologyHints }}
            {{- $label := dict "fieldRef" (dict "fieldPath" "metadata.labels['topology.kubernetes.io/zone']") }}
            {{- $env = prepend $env (dict "name" "HAPTIC_ZONE" "valueFrom" $label) }}
          {{- end }}
          {{- with $env }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            {{- include "haptic.haproxyPorts" . | nindent 12 }}
            - { name: ready, containerPort: 5558 }
          # Ready when HAProxy serves a plan of the controller.
          readinessProbe:
            httpGet: { path: /readyz, port: ready }
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            # HAProxy accepts connections until no client is sent to this pod any longer.
            preStop: { sleep: { seconds: {{ int64 $values.shutdownDelaySeconds }} } }
          securityContext:
            {{- include "haptic.container" $values | nindent 12 }}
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
        # Private keys are never written to a disk.
        - { name: files, emptyDir: { medium: Memory } }
        # HAProxy keeps the records of requests here only if it is memory.
        - { name: sockets, emptyDir: { medium: Memory } }
        {{- /* Without a group of the volumes, the files belong to root. */}}
        - { name: tls, secret: { secretName: {{ $name }}-agent-tls, defaultMode: {{ include "haptic.uid" . | empty | ternary "0444" "0440" }} } }
        - { name: tmp, emptyDir: { medium: Memory } }
        {{- if $values.agent.plugins }}
        - { name: agent-host, configMap: { name: {{ include "haptic.agentConfigMap" . }} } }
        {{- end }}
        {{- with $limitSecret }}
        # A missing Secret must not keep the pod from serving.
        - { name: limit-store, secret: { secretName: {{ . | quote }}, optional: true, defaultMode: {{ include "haptic.uid" $ | empty | ternary "0444" "0440" }} } }
        {{- end }}
        {{- if include "haptic.waf" . }}
        - { name: waf-config, configMap: { name: {{ include "haptic.wafConfigMap" . }} } }
        - { name: waf-tmp, emptyDir: { medium: Memory } }
        {{- end }}
        {{- with $values.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
