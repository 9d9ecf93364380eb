# The rights of the controller, grouped by the plugin that needs them. The chart makes its Roles of this file, and the tests run with them.
# `namespace` is the installation's own. A name with "$" stands for an object of the installation: $config, `<config>-leader` ($lease) and
# `<config>-state` ($state); the Secrets `<name>-ca` ($ca), `<name>-agent-tls` ($agent-tls) and `<name>-controller-tls` ($controller-tls);
# the ValidatingWebhookConfiguration ($webhook) and the Service ($webhook-service) of the webhook. RBAC cannot limit `create` to a name.

plugins:
  source-crd:
    namespace:
      - {
          apiGroups: [haproxy-haptic.org],
          resources: [haproxytemplateconfigs],
          resourceNames: [$config],
          verbs: [list, watch],
        }
      - { apiGroups: [haproxy-haptic.org], resources: [haproxytemplatelibraries], verbs: [list, watch] }
  leader:
    namespace:
      - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create] }
      - {
          apiGroups: [coordination.k8s.io],
          resources: [leases],
          resourceNames: [$lease],
          verbs: [get, list, update, watch],
        }
  state-kube:
    namespace:
      - { apiGroups: [''], resources: [secrets], verbs: [create] }
      - { apiGroups: [''], resources: [secrets], resourceNames: [$state], verbs: [get, patch] }
      # For the state of a former release.
      - { apiGroups: [''], resources: [configmaps], resourceNames: [$state], verbs: [get, delete] }
  pod-discovery:
    namespace:
      - { apiGroups: [''], resources: [pods], verbs: [list, watch] }
  publish:
    namespace:
      - {
          apiGroups: [haproxy-haptic.org],
          resources: [haproxytemplateconfigs],
          resourceNames: [$config],
          verbs: [get],
        }
      - {
          apiGroups: [haproxy-haptic.org],
          resources: [haproxytemplateconfigs/status],
          resourceNames: [$config],
          verbs: [patch],
        }
      # Server-side apply needs `create` and `patch`.
      - { apiGroups: [haproxy-haptic.org], resources: [haproxycfgs], verbs: [create] }
      - {
          apiGroups: [haproxy-haptic.org],
          resources: [haproxycfgs],
          resourceNames: [$config],
          verbs: [get, patch],
        }
      - {
          apiGroups: [haproxy-haptic.org],
          resources: [haproxycfgs/status],
          resourceNames: [$config],
          verbs: [patch],
        }
    # In the namespaces of the watched objects.
    cluster:
      - { apiGroups: [events.k8s.io], resources: [events], verbs: [create, patch] }
  # Only with the options `service` or `addresses` of @haptic/publish, which write addresses into the status of Ingresses.
  publish-addresses:
    cluster:
      - { apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [get] }
      - { apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [patch] }
  # Only with the library "gateway".
  gateway:
    # For the addresses of the HAProxy pods.
    namespace:
      - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch] }
    cluster:
      - apiGroups: [gateway.networking.k8s.io]
        resources:
          [
            gatewayclasses,
            gateways,
            listenersets,
            httproutes,
            grpcroutes,
            tlsroutes,
            tcproutes,
            udproutes,
            backendtlspolicies,
          ]
        verbs: [get]
      - apiGroups: [gateway.networking.k8s.io]
        resources:
          [
            gatewayclasses/status,
            gateways/status,
            listenersets/status,
            httproutes/status,
            grpcroutes/status,
            tlsroutes/status,
            tcproutes/status,
            udproutes/status,
            backendtlspolicies/status,
          ]
        verbs: [patch]
      - { apiGroups: [haproxy-haptic.org], resources: [haproxyroutepolicies], verbs: [get] }
      - { apiGroups: [haproxy-haptic.org], resources: [haproxyroutepolicies/status], verbs: [patch] }
      # For the condition SupportedVersion of a GatewayClass.
      - apiGroups: [apiextensions.k8s.io]
        resources: [customresourcedefinitions]
        resourceNames: [gateways.gateway.networking.k8s.io]
        verbs: [list, watch]
      # Each Gateway has a Service in its own namespace.
      - { apiGroups: [''], resources: [services], verbs: [get, create, patch, delete] }
      - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, create, patch, delete] }
  # OpenShift demands it for endpoints with the addresses of pods.
  gateway-openshift:
    cluster:
      - { apiGroups: [discovery.k8s.io], resources: [endpointslices/restricted], verbs: [create] }
  impact:
    cluster:
      - { apiGroups: [haproxy-haptic.org], resources: [haproxypromises], verbs: [get] }
      - { apiGroups: [haproxy-haptic.org], resources: [haproxypromises/status], verbs: [patch] }
      # No deletion is denied in a namespace that is being deleted.
      - { apiGroups: [''], resources: [namespaces], verbs: [get] }
  # Only with @haptic/certificates and `issuer: self`.
  certificates:
    namespace:
      - {
          apiGroups: [haproxy-haptic.org],
          resources: [haproxytemplateconfigs],
          resourceNames: [$config],
          verbs: [get],
        }
      - { apiGroups: [''], resources: [secrets], verbs: [create] }
      - {
          apiGroups: [''],
          resources: [secrets],
          resourceNames: [$ca, $agent-tls, $controller-tls],
          verbs: [get, update],
        }
  # Only with @haptic/certificates and `issuer: secrets`.
  certificates-external:
    namespace:
      - { apiGroups: [''], resources: [secrets], resourceNames: [$controller-tls], verbs: [get] }
  # Only with the option `https` of @haptic/certificates, for the Secret `<name>-https`.
  certificates-https:
    namespace:
      - {
          apiGroups: [haproxy-haptic.org],
          resources: [haproxytemplateconfigs],
          resourceNames: [$config],
          verbs: [get],
        }
      - { apiGroups: [''], resources: [secrets], verbs: [create] }
      - { apiGroups: [''], resources: [secrets], resourceNames: [$https], verbs: [get, update] }
  # Only with the option `register` of @haptic/admission.
  admission:
    namespace:
      - { apiGroups: [''], resources: [services], resourceNames: [$webhook-service], verbs: [get, patch] }
    cluster:
      - {
          apiGroups: [admissionregistration.k8s.io],
          resources: [validatingwebhookconfigurations],
          resourceNames: [$webhook],
          verbs: [get, patch],
        }

# Rights for the watches of each library. They are granted only with an installed library.
libraries:
  base:
    cluster:
      - { apiGroups: [''], resources: [services], verbs: [list, watch] }
      - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch] }
  ingress:
    cluster:
      - { apiGroups: [networking.k8s.io], resources: [ingresses, ingressclasses], verbs: [list, watch] }
  gateway:
    cluster:
      - apiGroups: [gateway.networking.k8s.io]
        resources:
          [
            gatewayclasses,
            gateways,
            listenersets,
            httproutes,
            grpcroutes,
            tlsroutes,
            tcproutes,
            udproutes,
            backendtlspolicies,
            referencegrants,
          ]
        verbs: [list, watch]
      - { apiGroups: [haproxy-haptic.org], resources: [haproxyroutepolicies], verbs: [list, watch] }
      - { apiGroups: [''], resources: [namespaces, configmaps, secrets], verbs: [list, watch] }
      - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch] }
  ssl:
    # The controller asks only for Secrets of the type kubernetes.io/tls. RBAC cannot limit rights to a type.
    cluster:
      - { apiGroups: [''], resources: [secrets], verbs: [list, watch] }
  annotations:
    cluster:
      - { apiGroups: [''], resources: [configmaps, secrets], verbs: [list, watch] }
  annotations-ingress-nginx:
    cluster:
      - { apiGroups: [''], resources: [configmaps], verbs: [list, watch] }
  annotations-haproxy-ingress:
    cluster:
      - { apiGroups: [''], resources: [pods], verbs: [list, watch] }
  annotations-haproxytech:
    cluster:
      - { apiGroups: [''], resources: [configmaps], verbs: [list, watch] }
  promises:
    cluster:
      - { apiGroups: [haproxy-haptic.org], resources: [haproxypromises], verbs: [list, watch] }
