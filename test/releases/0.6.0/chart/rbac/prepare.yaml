# Rights of `haptic preflight --prepare` in the namespace of the installation. Without `--prepare` the command needs only the kinds and
# schemas of the cluster, which every account may read. templates/hooks/preflight.yaml adds the rights of the step `live`.

# Changes the image of the controllers.
- { apiGroups: [apps], resources: [deployments], resourceNames: [$deployment], verbs: [get, patch] }
# Finds their pods.
- { apiGroups: [apps], resources: [replicasets], verbs: [list] }
- { apiGroups: [''], resources: [pods], verbs: [list] }
# Reads the live configuration, whose names only the live Deployment has.
- {
    apiGroups: [haproxy-haptic.org],
    resources: [haproxytemplateconfigs, haproxytemplatelibraries],
    verbs: [get],
  }
- { apiGroups: [''], resources: [configmaps], verbs: [get] }
