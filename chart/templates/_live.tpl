{{/*
The only templates that read the cluster. They keep an upgrade from changes that Helm or the API server would make only by half
(docs/decisions/0047-two-ports-with-one-number.md). Without a cluster they find nothing, and change nothing.
*/}}

{{/* Whether Helm patches a live object on the client: (root, object). */}}
{{- define "haptic.isPatched" }}
  {{- $isApplied := false }}
  {{- range (index . 1).metadata.managedFields }}
    {{- $isApplied = or $isApplied (and (eq .operation "Apply") (has .manager (list "helm" "helm-controller"))) }}
  {{- end }}
  {{- if or (not $isApplied) (hasPrefix "v3" (index . 0).Capabilities.HelmVersion.Version) }}true{{ end }}
{{- end }}

{{/*
Whether the release has yet to create the namespace of one of its Roles, so that no hook can be there: (root, role). It asks for the Role,
which Helm reads in any case, and not for the Namespace. Without a cluster no render is an upgrade, and nothing is missing.
*/}}
{{- define "haptic.lacksNamespace" }}
  {{- $role := index . 1 }}
  {{- $ := index . 0 }}
  {{- range $.Values.extraManifests }}
    {{- if and $role.namespace (eq .kind "Namespace") (eq (dig "metadata" "name" "" .) $role.namespace) (ne $role.namespace $.Release.Namespace) }}
      {{- if and $.Release.IsUpgrade (not (lookup "rbac.authorization.k8s.io/v1" "Role" $role.namespace (print $role.name "-controller"))) }}true{{ end }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Refuses a Service that an upgrade cannot reach: (root, Service). */}}
{{- define "haptic.checkService" }}
  {{- $ := index . 0 }}
  {{- $wanted := index . 1 }}
  {{- $name := $wanted.metadata.name }}
  {{- with $live := lookup "v1" "Service" $.Release.Namespace $name }}
    {{- $kubectl := print "kubectl --namespace " $.Release.Namespace }}
    {{- $class := $wanted.spec.loadBalancerClass | default "" }}
    {{- /* A class that is only live may come from a webhook of the cloud. Helm leaves it alone. */}}
    {{- $hadClass := hasKey ($live.metadata.annotations | default dict) "haproxy-haptic.org/load-balancer-class" }}
    {{- if and (eq $live.spec.type "LoadBalancer") (eq $wanted.spec.type "LoadBalancer") (or $class $hadClass) (ne $class ($live.spec.loadBalancerClass | default "")) }}
      {{- fail (printf "loadBalancerClass: Kubernetes cannot change the class of the Service %s. Another class is another load balancer, with another address. To get it: %s delete service %s" $name $kubectl $name) }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Refuses another controller for a live class of the release: (root, API version, kind, name, field, controller, name of the value). */}}
{{- define "haptic.checkClass" }}
  {{- $kind := index . 2 }}
  {{- $name := index . 3 }}
  {{- $release := (index . 0).Release }}
  {{- if $release.IsUpgrade }}
    {{- with lookup (index $ 1) $kind "" $name }}
      {{- $owner := list (dig "metadata" "annotations" "meta.helm.sh/release-namespace" "" .) (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) }}
      {{- if and (deepEqual $owner (list $release.Namespace $release.Name)) (ne (get .spec (index $ 4)) (index $ 5)) }}
        {{- fail (printf "%s: Kubernetes cannot change the controller of the %s %s. Give the class another name, or delete it first: kubectl delete %s %s" (index $ 6) $kind $name (lower $kind) $name) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* The commands that give live Services the ports which a patch of Helm cannot. Empty if Helm needs no help. */}}
{{- define "haptic.portsToMend" }}
  {{- range $wanted := .Values.service.http3 | empty | ternary list (include "haptic.services" . | fromJsonArray) }}
    {{- $live := lookup "v1" "Service" $.Release.Namespace $wanted.metadata.name }}
    {{- if and $live (include "haptic.isPatched" (list $ $live)) }}
      {{- $found := 0 }}
      {{- range $port := $wanted.spec.ports }}
        {{- range $live.spec.ports }}
          {{- $isSame := and (eq (int .port) (int $port.port)) (eq .protocol ($port.protocol | default "TCP")) }}
          {{- $hasNodePort := or (not $port.nodePort) (eq (int .nodePort) (int $port.nodePort)) }}
          {{- $hasTarget := eq (toString .targetPort) (toString $port.targetPort) }}
          {{- if and $isSame $hasNodePort $hasTarget }}{{ $found = add1 $found }}{{ end }}
        {{- end }}
      {{- end }}
      {{- if lt $found (len $wanted.spec.ports) }}
        {{- printf " kubectl --namespace %s patch service %s --type=merge --patch '%s';" $.Release.Namespace $wanted.metadata.name (dict "spec" (pick $wanted.spec "type" "loadBalancerClass" "ports") | toJson) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{/* Releases up to 0.3 gave HAProxy's container the port 8443 twice. Patches cannot go from two to one and back, so the one for UDP is kept. */}}
{{- define "haptic.keptUdpPort" }}
  {{- $values := .Values.haproxy }}
  {{- $name := print (include "haptic.name" .) "-haproxy" }}
  {{- $live := lookup "apps/v1" $values.kind .Release.Namespace $name }}
  {{- if and $live (include "haptic.isPatched" (list . $live)) (eq (int (include "haptic.ports" . | fromJson).https) 8443) }}
    {{- $ports := dict }}
    {{- range $live.spec.template.spec.containers }}
      {{- range eq .name "haproxy" | ternary .ports list }}
        {{- if eq (int .containerPort) 8443 }}{{ $_ := set $ports .protocol . }}{{ end }}
      {{- end }}
    {{- end }}
    {{- with $ports.UDP }}
      {{- $hostPort := int ($values.hostPorts).https }}
      {{- if or (not $ports.TCP) (ne (int $ports.TCP.hostPort) $hostPort) (ne (int .hostPort) ($.Values.service.http3 | empty | ternary 0 $hostPort)) }}
        {{- fail (printf "Helm cannot change the ports of the %s %s, which has 8443 for UDP. Let Helm create it again; its pods stay: kubectl --namespace %s delete %s %s --cascade=orphan" $values.kind $name $.Release.Namespace (lower $values.kind) $name) }}
      {{- end }}
      {{- toYaml . }}
    {{- end }}
  {{- end }}
{{- end }}
