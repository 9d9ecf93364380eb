apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: haproxypromises.haproxy-haptic.org
spec:
  group: haproxy-haptic.org
  scope: Namespaced
  names:
    kind: HAProxyPromise
    listKind: HAProxyPromiseList
    plural: haproxypromises
    singular: haproxypromise
    shortNames:
      - hpromise
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Holds
          type: string
          jsonPath: .status.conditions[?(@.type=="Holds")].status
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Holds")].reason
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Holds")].message
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: What must stay true of the routes of a namespace. Changes that would break it are denied.
          type: object
          required:
            - spec
          properties:
            spec:
              type: object
              properties:
                requests:
                  type: array
                  description: Requests with their answers. Each is protected while it holds.
                  minItems: 1
                  maxItems: 32
                  items:
                    type: object
                    properties:
                      url:
                        type: string
                        description: The URL, with its path and query as a client sends them.
                        maxLength: 2000
                        pattern: ^https?:\/\/[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?(\/[!-~]*)?$
                      method:
                        type: string
                        description: "The method. Default: GET."
                        pattern: ^[A-Z]{1,20}$
                      headers:
                        type: object
                        description: Further headers. They are no place for credentials.
                        maxProperties: 1000
                        additionalProperties:
                          type: string
                          maxLength: 1000
                          pattern: ^[ -~]*$
                      expect:
                        type: object
                        description: The expected answer. All given fields must match.
                        properties:
                          service:
                            type: string
                            description: "The Service that gets the request: its name, or `namespace/name`."
                            pattern: ^([a-z0-9][a-z0-9-]{0,62}\/)?[a-z0-9][a-z0-9-]{0,62}$
                          alternatives:
                            type: array
                            description: Services that may get the request in place of `service`, such as a canary.
                            maxItems: 8
                            items:
                              type: string
                              pattern: ^([a-z0-9][a-z0-9-]{0,62}\/)?[a-z0-9][a-z0-9-]{0,62}$
                          refused:
                            type: boolean
                            description: HAProxy answers with 4xx or sends the client to sign in, or the route is closed.
                            enum:
                              - true
                          redirect:
                            type: string
                            description: The header Location of HAProxy's answer.
                            minLength: 1
                            maxLength: 2000
                          status:
                            type: integer
                            description: The status of HAProxy's own answer.
                            minimum: 200
                            maximum: 599
                    required:
                      - url
                      - expect
                denyDeletions:
                  type: boolean
                  description: "Denies a deletion in this namespace that would break the promise. Default: it gets a warning."
              required:
                - requests
            status:
              type: object
              properties:
                holding:
                  type: array
                  description: The positions of the requests that hold, from 0.
                  maxItems: 256
                  items:
                    type: integer
                    minimum: 0
                lost:
                  type: array
                  description: The positions of the requests that have held, and do not hold now.
                  maxItems: 256
                  items:
                    type: integer
                    minimum: 0
                conditions:
                  type: array
                  description: "`Holds` is true if all requests get their expected answer."
                  maxItems: 8
                  items:
                    type: object
                    properties:
                      type:
                        type: string
                        description: Name of the condition.
                        minLength: 1
                        maxLength: 316
                      status:
                        type: string
                        description: Whether it holds.
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      observedGeneration:
                        type: integer
                        description: The `metadata.generation` that this is about.
                        minimum: 0
                      lastTransitionTime:
                        type: string
                        description: When `status` changed.
                        format: date-time
                      reason:
                        type: string
                        description: The reason as one word.
                        minLength: 1
                        maxLength: 1024
                      message:
                        type: string
                        description: The reason in words.
                        maxLength: 32768
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                installation:
                  type: string
                  description: The namespace and name of the config whose controller wrote this.
