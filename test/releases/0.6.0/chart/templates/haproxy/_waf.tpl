{{/*
The values of the firewall as JSON, or nothing if it is off. The defaults stand here too, since `helm upgrade --reuse-values` lacks those of
values.yaml. The tag belongs to files/waf-route-rules.conf, and to the versions in tools/waf/modules/agent.
*/}}
{{- define "haptic.waf" }}
  {{- if (.Values.waf).enabled }}
    {{- $values := mustMerge (deepCopy .Values.waf) (dict
      "image" (dict "repository" "ghcr.io/corazawaf/coraza-spoa" "tag" "0.7.2")
      "ports" (dict "agent" 5559 "metrics" 5560)) }}
    {{- if not (hasKey $values "resources") }}
      {{- $_ := set $values "resources" (dict "requests" (dict "cpu" "250m" "memory" "128Mi") "limits" (dict "memory" "1Gi")) }}
    {{- end }}
    {{- toJson $values }}
  {{- end }}
{{- end }}

{{/* What the configuration of HAPTIC needs to know about it, as `settings`. */}}
{{- define "haptic.wafSettings" }}
{{- with include "haptic.waf" . | fromYaml }}
{{- if dig "settings" "features" "waf" "agent" "" ($.Values.config | default dict) }}
  {{- fail "waf.enabled: config.settings.features.waf.agent names another firewall. Remove one of the two" }}
{{- end }}
features:
  waf: { agent: '127.0.0.1:{{ int .ports.agent }}', timeout: 3s, body: whole, routeRules: true }
{{- if and .applications $.Values.libraries.annotations }}
annotations:
  wafApplications:
    {{- range $name, $rules := .applications }}
    {{ $name | quote }}: {{ printf "%s\n%s" ($rules.before | default "") ($rules.after | default "") | toJson }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/*
The directives of one application: (root, a list of { before, after }). A snippet of ingress-nginx can be pasted: its files are left out, and
only the route decides whether a finding refuses the request.
*/}}
{{- define "haptic.wafDirectives" -}}
{{- $ofNginx := `(?mi)^[ \t]*Include[ \t]+/etc/nginx/(modsecurity/modsecurity\.conf|owasp-modsecurity-crs/).*$` -}}
Include @coraza.conf-recommended
Include @crs-setup.conf.example
SecAuditEngine Off
SecResponseBodyAccess Off
{{- range index . 1 }}
{{ regexReplaceAll $ofNginx (.before | default "") "" }}
{{- end }}
{{ (index . 0).Files.Get "files/waf-route-rules.conf" -}}
Include @owasp_crs/*.conf
{{- range index . 1 }}
{{ regexReplaceAll $ofNginx (.after | default "") "" }}
{{- end }}
SecRuleEngine On
{{- end }}

{{/* The configuration of Coraza SPOA. Without a default application, a route that names an unknown one gets no verdict. */}}
{{- define "haptic.wafConfig" }}
  {{- $values := include "haptic.waf" . | fromJson }}
  {{- $log := dict "log_level" "info" "log_file" "/dev/stdout" "log_format" "json" }}
  {{- if hasKey ($values.applications | default dict) "haptic" }}
    {{- fail "waf.applications.haptic: this is the name of the usual application, whose directives are in waf.rules" }}
  {{- end }}
  {{- $applications := list }}
  {{- range $name, $own := merge (dict "haptic" dict) ($values.applications | default dict) }}
    {{- $directives := include "haptic.wafDirectives" (list $ (list ($values.rules | default dict) $own)) }}
    {{- $applications = append $applications (merge (dict "name" $name "directives" $directives "response_check" false) $log) }}
  {{- end }}
  {{- merge (dict "bind" (printf "127.0.0.1:%d" (int $values.ports.agent)) "applications" $applications) $log | toYaml }}
{{- end }}

{{/* The name has a digest, so that a change replaces the pods, and pods with rules that do not load never get traffic. */}}
{{- define "haptic.wafConfigMap" }}
  {{- printf "%s-waf-%s" (include "haptic.name" .) (include "haptic.wafConfig" . | sha256sum | trunc 8) }}
{{- end }}

{{/* The sidecar, as an item of `initContainers`. It listens before HAProxy starts, and stops after it. */}}
{{- define "haptic.wafContainer" }}
{{- $values := include "haptic.waf" . | fromJson -}}
- name: waf
  restartPolicy: Always
  image: {{ printf "%s:%s" $values.image.repository $values.image.tag }}{{ with $values.image.digest }}@{{ . }}{{ end }}
  imagePullPolicy: IfNotPresent
  command: [/coraza-spoa]
  args:
    - -config=/etc/coraza-spoa/config.yaml
    - -metrics-addr={{ include "haptic.any" . }}:{{ int $values.ports.metrics }}
  ports:
    - { name: waf-metrics, containerPort: {{ int $values.ports.metrics }} }
  # Only the pod reaches the port of the agent. The metrics are served once that port is open.
  startupProbe:
    httpGet: { path: /metrics, port: waf-metrics }
    periodSeconds: 1
    timeoutSeconds: 5
    failureThreshold: 120
  livenessProbe:
    httpGet: { path: /metrics, port: waf-metrics }
    timeoutSeconds: 5
    failureThreshold: 6
  securityContext:
    {{- include "haptic.container" (dict) | nindent 4 }}
  resources:
    {{- toYaml $values.resources | nindent 4 }}
  volumeMounts:
    - { name: waf-config, mountPath: /etc/coraza-spoa, readOnly: true }
    # The engine writes uploaded files while it inspects them.
    - { name: waf-tmp, mountPath: /tmp }
{{- end }}
