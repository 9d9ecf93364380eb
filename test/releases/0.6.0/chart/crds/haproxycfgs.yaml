apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: haproxycfgs.haproxy-haptic.org
spec:
  group: haproxy-haptic.org
  scope: Namespaced
  names:
    kind: HAProxyCfg
    listKind: HAProxyCfgList
    plural: haproxycfgs
    singular: haproxycfg
    shortNames:
      - hpcfg
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Plan
          type: string
          jsonPath: .spec.planId
        - name: Applied
          type: string
          jsonPath: .status.conditions[?(@.type=='Applied')].status
          description: Whether all pods have it
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: What a HAPTIC installation released last, and how far its HAProxy pods are. Written by the controller.
          type: object
          required:
            - spec
          properties:
            spec:
              type: object
              properties:
                planId:
                  type: string
                  description: Digest of the released files.
                  minLength: 1
                  maxLength: 64
                releaseId:
                  type: string
                  description: Digest of the files with the objects, statuses and Events that are published for them.
                  minLength: 1
                  maxLength: 64
                sections:
                  type: array
                  description: The sections of the main configuration in their order.
                  maxItems: 4096
                  items:
                    type: object
                    properties:
                      kind:
                        type: string
                        description: Its keyword, such as `frontend`.
                      name:
                        type: string
                        description: Its name.
                      digest:
                        type: string
                        description: Digest of its text.
                        minLength: 1
                        maxLength: 64
                      secret:
                        type: boolean
                        description: True for a secret section, which has neither name nor digest.
                        enum:
                          - true
                    required:
                      - kind
                files:
                  type: array
                  description: The files of the release.
                  maxItems: 4096
                  items:
                    type: object
                    properties:
                      path:
                        type: string
                        description: Its path below the base folder of the agent.
                      kind:
                        type: string
                        description: Its kind, such as `map` or `certificate`.
                      size:
                        type: integer
                        description: Bytes.
                        minimum: 0
                      digest:
                        type: string
                        description: Digest of its content.
                        minLength: 1
                        maxLength: 64
                      secret:
                        type: boolean
                        description: True for a secret file, which has neither size nor digest.
                        enum:
                          - true
                    required:
                      - path
                      - kind
                omitted:
                  type: object
                  description: How many entries did not fit into this object.
                  properties:
                    sections:
                      type: integer
                      description: Missing entries of `sections`.
                      minimum: 0
                    files:
                      type: integer
                      description: Missing entries of `files`.
                      minimum: 0
                    content:
                      type: integer
                      description: Missing entries of `content`.
                      minimum: 0
                  required:
                    - sections
                    - files
                    - content
                content:
                  type: array
                  description: The texts of files without secrets, if `publish.content` of the config is true.
                  maxItems: 4096
                  items:
                    type: object
                    properties:
                      path:
                        type: string
                        description: Path of the file.
                      text:
                        type: string
                        description: Its text.
                    required:
                      - path
                      - text
              required:
                - planId
                - releaseId
                - sections
                - files
                - omitted
            status:
              type: object
              properties:
                pods:
                  type: array
                  description: The HAProxy pods.
                  maxItems: 256
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        description: Name of the pod.
                      uid:
                        type: string
                        description: Its UID.
                      applied:
                        type: string
                        description: The plan whose files it has.
                      running:
                        type: string
                        description: The plan that its HAProxy runs.
                      mode:
                        type: string
                        description: Result of the last deployment, such as `runtime`, `reload` or `rejected`.
                      reasons:
                        type: array
                        description: Why that result, such as the reasons for a reload.
                        maxItems: 256
                        items:
                          type: string
                      error:
                        type: string
                        description: The message of HAProxy or the agent.
                    required:
                      - name
                conditions:
                  type: array
                  description: "`Applied` is true while all pods have the release."
                  maxItems: 256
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
