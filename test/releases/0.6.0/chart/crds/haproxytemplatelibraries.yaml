apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: haproxytemplatelibraries.haproxy-haptic.org
spec:
  group: haproxy-haptic.org
  scope: Namespaced
  names:
    kind: HAProxyTemplateLibrary
    listKind: HAProxyTemplateLibraryList
    plural: haproxytemplatelibraries
    singular: haproxytemplatelibrary
    shortNames:
      - htpllib
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Revision
          type: string
          jsonPath: .spec.revision
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: Templates, maps and their tests that a HAProxyTemplateConfig refers to by name and revision.
          type: object
          required:
            - spec
          properties:
            spec:
              type: object
              properties:
                haproxyConfig:
                  type: object
                  description: The template of the main configuration of HAProxy.
                  properties:
                    template:
                      type: string
                      description: The text of the template.
                  required:
                    - template
                templateSnippets:
                  type: object
                  description: Templates that others include, by name. A snippet of the config replaces that of a library with the same name.
                  maxProperties: 1000
                  additionalProperties:
                    type: object
                    properties:
                      template:
                        type: string
                        description: The text of the template.
                      requires:
                        type: array
                        description: Optional watches, or `watch.field.path`. Where one is missing, this entry is left out.
                        maxItems: 256
                        items:
                          type: string
                      internal:
                        type: boolean
                        description: "In a library: true if later releases may change or remove the entry. An entry of the config replaces it only with `replaces`."
                      formerly:
                        type: array
                        description: "In a library: the digests of an internal entry's texts in earlier releases. An unchanged copy of such a text gives way to the present one."
                        maxItems: 256
                        items:
                          type: string
                          minLength: 1
                      replaces:
                        type: string
                        description: "In the config: the digest of the library's entry that this one replaces. The configuration is refused when that entry changes."
                        minLength: 1
                    required:
                      - template
                maps:
                  type: object
                  description: Maps of HAProxy by name. Templates add their entries.
                  maxProperties: 1000
                  additionalProperties:
                    type: object
                    properties:
                      match:
                        type: string
                        description: "How keys are matched, as in the names of HAProxy's converters: `map_str`, `map_beg`, …"
                        enum:
                          - str
                          - beg
                          - end
                          - sub
                          - dom
                          - dir
                          - reg
                          - ip
                      value:
                        type: string
                        description: The type of the values.
                        enum:
                          - str
                          - int
                          - ip
                      layer:
                        type: string
                        description: "Order of changes at run time: leaves are added first and hosts last, so that no entry names a missing one."
                        enum:
                          - leaf
                          - list
                          - path
                          - host
                      secret:
                        type: boolean
                        description: True if the entries are never shown, logged or published.
                      requires:
                        type: array
                        description: Optional watches, or `watch.field.path`. Where one is missing, this entry is left out.
                        maxItems: 256
                        items:
                          type: string
                      internal:
                        type: boolean
                        description: "In a library: true if later releases may change or remove the entry. An entry of the config replaces it only with `replaces`."
                      formerly:
                        type: array
                        description: "In a library: the digests of an internal entry's texts in earlier releases. An unchanged copy of such a text gives way to the present one."
                        maxItems: 256
                        items:
                          type: string
                          minLength: 1
                      replaces:
                        type: string
                        description: "In the config: the digest of the library's entry that this one replaces. The configuration is refused when that entry changes."
                        minLength: 1
                    required:
                      - match
                files:
                  type: object
                  description: Further files for HAProxy by name. Templates refer to them by `path("file", NAME)`.
                  maxProperties: 1000
                  additionalProperties:
                    type: object
                    properties:
                      template:
                        type: string
                        description: The text of the template.
                      requires:
                        type: array
                        description: Optional watches, or `watch.field.path`. Where one is missing, this entry is left out.
                        maxItems: 256
                        items:
                          type: string
                      internal:
                        type: boolean
                        description: "In a library: true if later releases may change or remove the entry. An entry of the config replaces it only with `replaces`."
                      formerly:
                        type: array
                        description: "In a library: the digests of an internal entry's texts in earlier releases. An unchanged copy of such a text gives way to the present one."
                        maxItems: 256
                        items:
                          type: string
                          minLength: 1
                      replaces:
                        type: string
                        description: "In the config: the digest of the library's entry that this one replaces. The configuration is refused when that entry changes."
                        minLength: 1
                      reloadOnChange:
                        type: boolean
                        description: False if HAProxy needs no reload when only this file changes.
                    required:
                      - template
                sslCertificates:
                  type: object
                  description: PEM files with certificate and key by name. Templates refer to them by `path("certificate", NAME)`.
                  maxProperties: 1000
                  additionalProperties:
                    type: object
                    properties:
                      template:
                        type: string
                        description: The text of the template.
                      requires:
                        type: array
                        description: Optional watches, or `watch.field.path`. Where one is missing, this entry is left out.
                        maxItems: 256
                        items:
                          type: string
                    required:
                      - template
                k8sResources:
                  type: object
                  description: Kubernetes objects that the controller writes and deletes, by a name of your choice.
                  maxProperties: 1000
                  additionalProperties:
                    type: object
                    properties:
                      template:
                        type: string
                        description: The text of the template.
                      requires:
                        type: array
                        description: Optional watches, or `watch.field.path`. Where one is missing, this entry is left out.
                        maxItems: 256
                        items:
                          type: string
                    required:
                      - template
                annotations:
                  type: object
                  description: Annotations of Kubernetes objects, by name.
                  maxProperties: 1000
                  additionalProperties:
                    type: object
                    properties:
                      type:
                        type: string
                        description: The type of the value.
                        enum:
                          - bool
                          - cidr-list
                          - config-map-ref
                          - cookie-name
                          - duration
                          - enum
                          - header-map
                          - header-name
                          - host
                          - int
                          - path
                          - percent
                          - port
                          - regex
                          - secret-ref
                          - service-ref
                          - size
                          - string
                          - switch
                          - text
                          - url
                      enum:
                        type: array
                        description: The allowed values of the type `enum`.
                        minItems: 1
                        maxItems: 256
                        items:
                          type: string
                      min:
                        type: number
                        description: The smallest allowed value.
                      max:
                        type: number
                        description: The largest allowed value.
                      default:
                        description: The value of objects without the annotation.
                        x-kubernetes-preserve-unknown-fields: true
                      appliesTo:
                        type: array
                        description: Kinds of objects that may have the annotation, such as `ingress`.
                        minItems: 1
                        maxItems: 256
                        items:
                          type: string
                      security:
                        type: boolean
                        description: True if the routes of an object answer 503 while its value is invalid.
                      doc:
                        type: string
                        description: What the annotation does, for its users.
                        minLength: 1
                      list:
                        type: string
                        description: Makes the value a list of its type, with this separator.
                        enum:
                          - commas
                          - blanks
                          - lines
                      pattern:
                        type: string
                        description: A regular expression that the whole value, or each item of a list, must match.
                        minLength: 1
                      accepts:
                        type: string
                        description: The accepted forms in words, for messages. By default those of the type.
                        minLength: 1
                      aliases:
                        type: array
                        description: Other names, without the prefix. The declared name wins.
                        minItems: 1
                        maxItems: 256
                        items:
                          type: string
                      needs:
                        type: array
                        description: Annotations of the same prefix. Without one of them, this one has no effect.
                        minItems: 1
                        maxItems: 256
                        items:
                          type: string
                      unless:
                        type: array
                        description: Annotations of the same prefix that win over this one.
                        minItems: 1
                        maxItems: 256
                        items:
                          type: string
                      required:
                        type: boolean
                        description: True if the annotations in `needs` are invalid without this one.
                      feature:
                        type: string
                        description: The field of the feature model that gets the value, such as `cors.maxAge`.
                        minLength: 1
                      means:
                        type: object
                        description: The annotations of HAPTIC that it stands for, without the prefix. `$(value)` is its value.
                        maxProperties: 1000
                        additionalProperties:
                          type: string
                      values:
                        type: object
                        description: As `means`, for single values.
                        maxProperties: 1000
                        additionalProperties:
                          type: object
                          maxProperties: 1000
                          additionalProperties:
                            type: string
                      syntax:
                        type: string
                        description: A built-in translation, for values that `means` cannot express.
                        minLength: 1
                      differs:
                        type: string
                        description: How the effect differs from that in the controller which defined the annotation.
                        minLength: 1
                      unneeded:
                        type: string
                        description: Why there is nothing to do.
                        minLength: 1
                      unsupported:
                        type: string
                        description: Why it has no effect. With `security`, the routes answer 503.
                        minLength: 1
                      removed:
                        type: boolean
                        description: True if the controller which defined the annotation ignores it, too.
                      invalidThere:
                        type: string
                        description: What an invalid value does in the controller which defined the annotation.
                        enum:
                          - default
                          - ingress-ignored
                          - route-503
                          - auth-off
                      requires:
                        type: array
                        description: Optional watches, or `watch.field.path`. Where one is missing, this entry is left out.
                        maxItems: 256
                        items:
                          type: string
                    required:
                      - type
                      - doc
                    x-kubernetes-validations:
                      - rule: (self.type == 'enum') == has(self.enum)
                        message: enum lists the values of an annotation of type "enum", and only of one
                validationTests:
                  type: object
                  description: "Tests of the configuration by name. `_global` has no assertions: its other fields apply to every test."
                  maxProperties: 1000
                  additionalProperties:
                    type: object
                    properties:
                      description:
                        type: string
                        description: For readers.
                      fixtures:
                        type: object
                        description: Kubernetes objects by watch. The test sees no others.
                        maxProperties: 1000
                        additionalProperties:
                          type: array
                          maxItems: 256
                          items:
                            type: object
                            properties:
                              apiVersion:
                                type: string
                                minLength: 1
                              kind:
                                type: string
                                minLength: 1
                              metadata:
                                type: object
                                properties:
                                  name:
                                    type: string
                                    minLength: 1
                                  namespace:
                                    type: string
                                    minLength: 1
                                required:
                                  - name
                                x-kubernetes-preserve-unknown-fields: true
                            required:
                              - apiVersion
                              - kind
                              - metadata
                            x-kubernetes-preserve-unknown-fields: true
                      settings:
                        type: object
                        description: Merged over the settings of the configuration.
                        x-kubernetes-preserve-unknown-fields: true
                      requires:
                        type: array
                        description: Optional watches, or `watch.field.path`. Where one is missing, this entry is left out.
                        maxItems: 256
                        items:
                          type: string
                      httpResources:
                        type: array
                        description: Contents of URLs for `http.fetch` in templates.
                        maxItems: 256
                        items:
                          type: object
                          properties:
                            url:
                              type: string
                              description: The URL that a template fetches.
                              format: uri
                            content:
                              type: string
                              description: What the template gets.
                          required:
                            - url
                            - content
                      currentServers:
                        type: object
                        description: "Servers of the previous render by backend: `current.servers` in templates."
                        maxProperties: 1000
                        additionalProperties:
                          type: array
                          maxItems: 256
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                description: Name of the server.
                                minLength: 1
                              address:
                                type: string
                                description: Its IP address.
                              port:
                                type: integer
                                description: Its port.
                                minimum: 1
                                maximum: 65535
                              weight:
                                type: integer
                                description: Its weight.
                                minimum: 0
                                maximum: 256
                              state:
                                type: string
                                description: Its state in HAProxy.
                                enum:
                                  - ready
                                  - drain
                                  - maint
                            required:
                              - name
                              - address
                              - port
                      currentFiles:
                        type: object
                        description: "Digests of the previous files by path: `current.files` in templates."
                        maxProperties: 1000
                        additionalProperties:
                          type: string
                      minHAProxyVersion:
                        type: string
                        description: The test is skipped with an older HAProxy. A version such as `"3.2"`, in quotes.
                        pattern: ^\d+\.\d+(?:\.\d+)?$
                      buildsOn:
                        type: string
                        description: Another test. This one is left out if `controller.skipTests` names it, or no library has it.
                      needs:
                        type: object
                        description: Texts by the name of a snippet or file. If an operator's copy of it lacks the text, a failure is only a note. With an empty text, a failure counts only where that snippet exists.
                        maxProperties: 1000
                        additionalProperties:
                          type: string
                      assertions:
                        type: array
                        description: What must hold for the rendered files.
                        minItems: 1
                        maxItems: 256
                        items:
                          type: object
                          properties:
                            type:
                              type: string
                              description: Decides which of the other fields are allowed.
                              enum:
                                - contains
                                - not_contains
                                - equals
                                - match_count
                                - match_order
                                - jsonpath
                                - haproxy_valid
                                - deterministic
                                - routes
                                - rendering_error
                            description:
                              type: string
                              description: For readers.
                            needs:
                              type: object
                              description: Texts by the name of a snippet or file. If an operator's copy of it lacks the text, a failure is only a note. With an empty text, a failure counts only where that snippet exists.
                              maxProperties: 1000
                              additionalProperties:
                                type: string
                            target:
                              type: string
                              description: The text or object to check, such as `map:hosts`.
                            pattern:
                              type: string
                              description: A regular expression of RE2. `^` and `$` match the ends of lines.
                            expected:
                              description: The expected text, number of matches, or value at the path.
                              x-kubernetes-preserve-unknown-fields: true
                            patterns:
                              type: array
                              description: Each pattern must match after the match of the previous one.
                              minItems: 2
                              maxItems: 256
                              items:
                                type: string
                                description: A regular expression of RE2. `^` and `$` match the ends of lines.
                            path:
                              type: string
                              description: Path of a value in the target (RFC 9535), such as `$.spec.ports[0].port`.
                            request:
                              type: object
                              description: The request that is sent to a HAProxy with the rendered files.
                              properties:
                                host:
                                  type: string
                                  description: The header Host. Without it the request has none.
                                  pattern: ^[^\r\n\0]*$
                                path:
                                  type: string
                                  description: The path with its query, as it is sent.
                                  pattern: ^(?:\/[\x21-\x7e]*|\*)$
                                method:
                                  type: string
                                  description: The method.
                                  pattern: ^[A-Za-z]+$
                                headers:
                                  type: object
                                  description: "Further headers: a text, or a list for a header that is sent several times."
                                  maxProperties: 1000
                                  additionalProperties:
                                    x-kubernetes-preserve-unknown-fields: true
                                tls:
                                  x-kubernetes-preserve-unknown-fields: true
                                  description: "`true`, or an object with `sni`, sends the request over TLS."
                                bind:
                                  type: string
                                  description: "Address of the listener, as `{% bind %}` of a template names it. Default: the listener for HTTP or for TLS."
                                  minLength: 1
                              required:
                                - path
                            expect:
                              type: object
                              description: The expected answer. All given fields must match.
                              properties:
                                backend:
                                  type: string
                                  description: The backend that gets the request.
                                  minLength: 1
                                redirect:
                                  type: string
                                  description: The header Location of the answer.
                                  minLength: 1
                                status:
                                  type: integer
                                  description: The status of the answer.
                                  minimum: 100
                                  maximum: 599
                                served:
                                  type: boolean
                                  description: Whether the answer comes from a server.
                                forwarded:
                                  type: string
                                  description: The path and query that the server gets.
                                  minLength: 1
                                headers:
                                  type: object
                                  description: Headers of the answer.
                                  maxProperties: 1000
                                  additionalProperties:
                                    type: string
                                    pattern: ^[^\r\n\0]*$
                          required:
                            - type
                          x-kubernetes-validations:
                            - rule: "!(self.type in ['contains', 'not_contains']) || (has(self.target) && has(self.pattern) && !has(self.patterns) && !has(self.path) && !has(self.request) && !has(self.expect))"
                              message: type 'contains' or 'not_contains' needs target, pattern, may have description, needs, has no other fields
                            - rule: "!(self.type in ['equals']) || (has(self.target) && !has(self.pattern) && !has(self.patterns) && !has(self.path) && !has(self.request) && !has(self.expect))"
                              message: type 'equals' needs target, may have description, needs, expected, has no other fields
                            - rule: "!(self.type in ['match_count']) || (has(self.target) && has(self.pattern) && !has(self.patterns) && !has(self.path) && !has(self.request) && !has(self.expect))"
                              message: type 'match_count' needs target, pattern, may have description, needs, expected, has no other fields
                            - rule: "!(self.type in ['match_order']) || (has(self.target) && has(self.patterns) && !has(self.pattern) && !has(self.path) && !has(self.request) && !has(self.expect))"
                              message: type 'match_order' needs target, patterns, may have description, needs, has no other fields
                            - rule: "!(self.type in ['jsonpath']) || (has(self.target) && has(self.path) && !has(self.pattern) && !has(self.patterns) && !has(self.request) && !has(self.expect))"
                              message: type 'jsonpath' needs target, path, may have description, needs, expected, has no other fields
                            - rule: "!(self.type in ['haproxy_valid', 'deterministic']) || (!has(self.target) && !has(self.pattern) && !has(self.patterns) && !has(self.path) && !has(self.request) && !has(self.expect))"
                              message: type 'haproxy_valid' or 'deterministic' may have description, needs, has no other fields
                            - rule: "!(self.type in ['routes']) || (has(self.request) && has(self.expect) && !has(self.target) && !has(self.pattern) && !has(self.patterns) && !has(self.path))"
                              message: type 'routes' needs request, expect, may have description, needs, has no other fields
                            - rule: "!(self.type in ['rendering_error']) || (!has(self.target) && !has(self.patterns) && !has(self.path) && !has(self.request) && !has(self.expect))"
                              message: type 'rendering_error' may have description, needs, pattern, has no other fields
                  x-kubernetes-validations:
                    - rule: self.all(name, (name == '_global') != has(self[name].assertions))
                      message: every validation test needs assertions, and _global, which all tests share, takes none
                settings:
                  type: object
                  description: Values that templates read. Those of the config are merged over those of the libraries.
                  x-kubernetes-preserve-unknown-fields: true
                watchedResources:
                  type: object
                  description: Kubernetes objects that templates read, by the name that they have there.
                  maxProperties: 1000
                  additionalProperties:
                    type: object
                    properties:
                      apiVersion:
                        type: string
                        description: The API version, such as `networking.k8s.io/v1`.
                        pattern: ^(?:[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?\/)?v[0-9][a-z0-9]*$
                      apiVersions:
                        type: array
                        description: Several API versions, instead of `apiVersion`. The first one that the API server has is used.
                        minItems: 1
                        maxItems: 256
                        items:
                          type: string
                          pattern: ^(?:[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?\/)?v[0-9][a-z0-9]*$
                      resources:
                        type: string
                        description: The plural name of the kind, such as `ingresses`.
                        pattern: ^[a-z][a-z0-9]*$
                      optional:
                        type: boolean
                        description: True if the API server may lack this kind.
                      indexBy:
                        type: array
                        description: Paths of fields, such as `metadata.namespace`, by whose values templates fetch objects.
                        maxItems: 256
                        items:
                          type: string
                      labelSelector:
                        type: string
                        description: Only objects with these labels, written as for `kubectl get -l`.
                      fieldSelector:
                        type: string
                        description: Only objects with these fields, written as for `kubectl get --field-selector`.
                      namespaces:
                        type: array
                        description: "Only objects of these namespaces. Empty: of all."
                        maxItems: 256
                        items:
                          type: string
                          pattern: ^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$
                      namespaceSelector:
                        type: string
                        description: Only objects of namespaces with these labels, written as for `kubectl get -l`.
                      onlyNamed:
                        type: boolean
                        description: "For ConfigMaps: true if a cluster is asked only for those that watched objects name."
                      ignoreFields:
                        type: array
                        description: Fields that templates do not see, and whose changes cause no render.
                        maxItems: 256
                        items:
                          type: string
                      admission:
                        type: boolean
                        description: True if the admission webhook judges these objects before the API server stores them.
                      debounce:
                        type: string
                        description: "How long further changes of these objects are collected. Default: `controller.debounce`."
                        pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                    required:
                      - resources
                    x-kubernetes-validations:
                      - rule: has(self.apiVersion) != has(self.apiVersions)
                        message: a watch needs either apiVersion or apiVersions, not both
                revision:
                  type: string
                  description: Any text that changes whenever the library changes. `libraryRefs` repeats it.
                  minLength: 1
                testSettings:
                  type: object
                  description: Settings for the tests with fixtures of all libraries with `reservedNames`. They keep an operator's rules for all routes away from those fixtures.
                  x-kubernetes-preserve-unknown-fields: true
                reservedNames:
                  type: array
                  description: The names that the library has had since its first release. With this field, its other names yield to libraries without it.
                  maxItems: 256
                  items:
                    type: string
              required:
                - revision
