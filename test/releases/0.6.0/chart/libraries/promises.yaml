# Promises: what must stay true of a team's routes. The plugin "impact" reads them. docs/guides/promises.md explains it.

reservedNames: []

watchedResources:
  haproxypromises:
    apiVersion: haproxy-haptic.org/v1alpha1
    resources: haproxypromises
    optional: true
    admission: true
    ignoreFields: [status]
