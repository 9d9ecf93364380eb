apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: haproxyroutepolicies.haproxy-haptic.org
spec:
  group: haproxy-haptic.org
  scope: Namespaced
  names:
    kind: HAProxyRoutePolicy
    listKind: HAProxyRoutePolicyList
    plural: haproxyroutepolicies
    singular: haproxyroutepolicy
    shortNames:
      - hrp
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: Access rules and limits for the HTTPRoutes and GRPCRoutes that name it in an ExtensionRef filter.
          type: object
          required:
            - spec
          properties:
            spec:
              type: object
              properties:
                allow:
                  type: array
                  description: Addresses and CIDRs. All other clients get 403.
                  minItems: 1
                  maxItems: 1000
                  items:
                    type: string
                deny:
                  type: array
                  description: Addresses and CIDRs of clients that get 403.
                  minItems: 1
                  maxItems: 1000
                  items:
                    type: string
                basicAuth:
                  type: object
                  description: Asks for a password.
                  properties:
                    secretName:
                      type: string
                      description: A Secret of this namespace with lines of htpasswd in the key `auth`.
                      minLength: 1
                    realm:
                      type: string
                      description: The name of the protected area.
                  required:
                    - secretName
                satisfy:
                  type: string
                  description: "`any`: one of `allow`, `basicAuth` and an ExternalAuth filter is enough."
                  enum:
                    - all
                    - any
                limits:
                  type: object
                  description: Counted in each HAProxy pod, by route and client address.
                  properties:
                    rates:
                      type: array
                      description: All must hold.
                      minItems: 1
                      maxItems: 2
                      items:
                        type: object
                        properties:
                          requests:
                            type: integer
                            description: Requests in each period.
                            minimum: 1
                          period:
                            type: string
                            description: Such as `1s` or `1m`.
                            pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                          burst:
                            type: integer
                            description: Further requests that may arrive at once.
                            minimum: 0
                        required:
                          - requests
                    concurrent:
                      type: integer
                      description: Requests in progress.
                      minimum: 1
                    exempt:
                      type: array
                      description: Clients without limits.
                      minItems: 1
                      maxItems: 1000
                      items:
                        type: string
                    status:
                      type: integer
                      description: "The answer beyond a limit. Default: 429."
                      minimum: 400
                      maximum: 599
                maxBody:
                  type: object
                  description: Limits the bodies of requests.
                  properties:
                    bytes:
                      type: integer
                      description: Larger bodies get 413.
                      minimum: 1
                  required:
                    - bytes
                bandwidth:
                  type: integer
                  description: Bytes per second of each response.
                  minimum: 1
                hsts:
                  type: string
                  description: The header Strict-Transport-Security over TLS.
                ambiguousPaths:
                  type: string
                  description: Which paths with %2F, ";" or a backslash get 400.
                  enum:
                    - compare
                    - refuse
                    - allow
                accessLog:
                  type: boolean
                  description: False keeps the requests out of the access log.
                extensions:
                  type: object
                  description: Features that plugins add, by name. An unknown name closes the routes.
                  x-kubernetes-preserve-unknown-fields: true
                backend:
                  type: object
                  description: How HAProxy uses the servers.
                  properties:
                    balance:
                      type: string
                      description: How a server is chosen.
                      enum:
                        - roundrobin
                        - leastconn
                        - random
                        - first
                    maxConnections:
                      type: integer
                      description: For each server in each HAProxy pod. Further requests wait.
                      minimum: 1
                    proxyProtocol:
                      type: string
                      description: Sends the PROXY protocol.
                      enum:
                        - v1
                        - v2
                    compress:
                      type: array
                      description: Content types of responses to compress with gzip.
                      minItems: 1
                      maxItems: 256
                      items:
                        type: string
