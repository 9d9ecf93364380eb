{{- $name := include "haptic.name" . }}
{{- $values := .Values.controller }}
{{- $ports := include "haptic.ports" . | fromJson }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-controller
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "haptic.labels" . | nindent 4 }}
spec:
  replicas: {{ $values.replicas }}
  {{- include "haptic.rollout" $values | nindent 2 }}
  selector:
    matchLabels:
      {{- include "haptic.selector" (list . "controller") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "haptic.podLabels" (list . "controller") | nindent 8 }}
      {{- with $values.annotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "haptic.component" (list . "controller") | nindent 6 }}
      {{- with print (include "haptic.moreContainers" $values) (include "haptic.validators" $values.validators) | trim }}
      initContainers:
        {{- . | nindent 8 }}
      {{- end }}
      containers:
        - name: controller
          image: {{ include "haptic.image" . }}
          imagePullPolicy: {{ include "haptic.pullPolicy" . }}
          args:
            - run
            - --host-config=/etc/haptic/haptic.config.yaml
            - --namespace={{ .Release.Namespace }}
            - --config-name={{ $name }}
            # Time for the API servers to notice that this pod stops.
            - --shutdown-delay=5s
            {{- range $values.args }}
            - {{ . | quote }}
            {{- end }}
          {{- with $values.env }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            {{- range list "health" "metrics" "webhook" }}
            - { name: {{ . }}, containerPort: {{ get $ports . }} }
            {{- end }}
          livenessProbe:
            httpGet: { path: /livez, port: health }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: health }
            periodSeconds: 5
            timeoutSeconds: 5
          securityContext:
            {{- include "haptic.container" $values | nindent 12 }}
          resources:
            {{- toYaml $values.resources | nindent 12 }}
          volumeMounts:
            - { name: host, mountPath: /etc/haptic, readOnly: true }
            - { name: tls, mountPath: /run/haptic/tls }
            - { name: tmp, mountPath: /tmp }
            {{- if $values.validators }}
            - { name: validators, mountPath: /var/run/haptic-validators }
            {{- end }}
            {{- with $values.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        # Read at the start only. The HAProxyTemplateConfig is followed without a restart.
        - { name: host, configMap: { name: {{ include "haptic.hostConfigMap" . }} } }
        # Private keys are never written to a disk. `haproxy -c` reads those of all sites in `tmp`.
        - { name: tls, emptyDir: { medium: Memory } }
        - { name: tmp, emptyDir: { medium: Memory } }
        {{- if $values.validators }}
        - { name: validators, emptyDir: {} }
        {{- end }}
        {{- with $values.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
