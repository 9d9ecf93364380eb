{{/*
"secrets" if cert-manager issues the certificates, else "self". Only an Issuer of the namespace counts: every namespace can have a
ClusterIssuer sign the name of the controllers, and so command the agents. What other kinds of issuers do is unknown.
*/}}
{{- define "haptic.issuer" }}
  {{- $ref := .Values.certificates.issuerRef | default dict }}
  {{- $kind := printf "%s.%s" ($ref.kind | default "Issuer") ($ref.group | default "cert-manager.io") }}
  {{- and (not (empty $ref)) (eq $kind "Issuer.cert-manager.io") | ternary "secrets" "self" }}
{{- end }}
