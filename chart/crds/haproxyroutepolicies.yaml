apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: haproxyroutepolicies.haproxy-haptic.org
  labels:
    gateway.networking.k8s.io/policy: Inherited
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
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Accepted
          type: string
          jsonPath: .status.ancestors[0].conditions[?(@.type=="Accepted")].status
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: Features such as access rules and limits, for the Gateways, listeners, routes and rules that it targets or that name it in a filter.
          type: object
          required:
            - spec
          properties:
            spec:
              type: object
              properties:
                targetRefs:
                  type: array
                  description: What the policy holds for. Without it, rules name the policy in an ExtensionRef filter.
                  minItems: 1
                  maxItems: 16
                  items:
                    type: object
                    properties:
                      group:
                        type: string
                        description: May be left out.
                        enum:
                          - gateway.networking.k8s.io
                      kind:
                        type: string
                        description: The kind of the object.
                        enum:
                          - Gateway
                          - ListenerSet
                          - HTTPRoute
                          - GRPCRoute
                          - TLSRoute
                          - TCPRoute
                          - UDPRoute
                      name:
                        type: string
                        description: An object of this namespace.
                        minLength: 1
                        maxLength: 253
                      sectionName:
                        type: string
                        description: The name of a listener or of a rule.
                        minLength: 1
                        maxLength: 253
                    required:
                      - kind
                      - name
                enforce:
                  type: boolean
                  description: Routes cannot replace the features. Only for Gateways and ListenerSets.
                authStatuses:
                  type: array
                  description: Statuses besides 200 by which the service of an ExternalAuth filter lets a request pass.
                  maxItems: 100
                  items:
                    type: integer
                    minimum: 200
                    maximum: 299
                extensions:
                  type: object
                  description: Features that plugins add, by name. An unknown name closes the routes.
                  x-kubernetes-preserve-unknown-fields: true
                backend:
                  type: object
                  description: How HAProxy uses the servers.
                  properties:
                    protocol:
                      type: string
                      enum:
                        - http1
                        - http2
                        - fastcgi
                    tls:
                      type: object
                      properties:
                        ca:
                          type: string
                        crl:
                          type: string
                        sni:
                          x-kubernetes-preserve-unknown-fields: true
                        verifyHost:
                          type: string
                          pattern: ^[\w.][\w.-]{0,252}$
                        subjectAltNames:
                          type: array
                          maxItems: 16
                          items:
                            type: object
                            properties:
                              kind:
                                type: string
                                enum:
                                  - dns
                                  - uri
                              value:
                                type: string
                                minLength: 1
                                maxLength: 253
                                pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                            required:
                              - kind
                              - value
                        minVersion:
                          type: string
                          enum:
                            - TLSv1.0
                            - TLSv1.1
                            - TLSv1.2
                            - TLSv1.3
                        maxVersion:
                          type: string
                          enum:
                            - TLSv1.0
                            - TLSv1.1
                            - TLSv1.2
                            - TLSv1.3
                        ciphers:
                          type: string
                        cipherSuites:
                          type: string
                    fastcgi:
                      type: object
                      properties:
                        index:
                          type: string
                          minLength: 1
                          maxLength: 8192
                          pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                        parameters:
                          type: object
                          maxProperties: 1000
                          additionalProperties:
                            x-kubernetes-preserve-unknown-fields: true
                    proxyProtocol:
                      type: string
                      enum:
                        - v1
                        - v2
                        - v2-ssl
                        - v2-ssl-cn
                    balance:
                      type: string
                      description: How a server is chosen.
                      enum:
                        - roundrobin
                        - leastconn
                        - random
                        - first
                    cookie:
                      type: object
                      properties:
                        mode:
                          type: string
                          enum:
                            - insert
                            - prefix
                            - rewrite
                        value:
                          type: string
                          enum:
                            - hash
                            - name
                        mark:
                          type: string
                          pattern: ^[a-z]{1,16}$
                        path:
                          type: string
                        domains:
                          type: array
                          maxItems: 16
                          items:
                            type: string
                            pattern: ^[\w.][\w.-]{0,252}$
                        maxAgeSeconds:
                          type: integer
                        sameSite:
                          type: string
                          enum:
                            - None
                            - Lax
                            - Strict
                        asHeader:
                          type: boolean
                        httpOnly:
                          type: boolean
                        secure:
                          enum:
                            - true
                            - false
                            - tls
                          x-kubernetes-preserve-unknown-fields: true
                        options:
                          type: array
                          maxItems: 4
                          items:
                            type: string
                            enum:
                              - indirect
                              - nocache
                              - postonly
                              - preserve
                        maxIdle:
                          type: string
                          pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                        maxLife:
                          type: string
                          pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                        changeOnFailure:
                          type: boolean
                        name:
                          type: string
                          pattern: ^[\w.~:/-]{1,128}$
                      required:
                        - name
                    healthCheck:
                      x-kubernetes-preserve-unknown-fields: true
                    agentCheck:
                      type: object
                      properties:
                        address:
                          type: string
                        interval:
                          type: string
                          pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                        send:
                          type: string
                          maxLength: 8192
                        port:
                          type: integer
                          minimum: 1
                          maximum: 65535
                      required:
                        - port
                    retry:
                      type: object
                      properties:
                        retries:
                          type: integer
                          minimum: 0
                          maximum: 100
                        "on":
                          type: array
                          maxItems: 16
                          items:
                            enum:
                              - connect
                              - reset
                              - timeout
                              - invalid
                              - 401
                              - 403
                              - 404
                              - 408
                              - 425
                              - 429
                              - 500
                              - 501
                              - 502
                              - 503
                              - 504
                            x-kubernetes-preserve-unknown-fields: true
                        nonIdempotent:
                          type: boolean
                        knownMethods:
                          type: boolean
                    timeouts:
                      type: object
                      properties:
                        connect:
                          type: string
                          pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                        queue:
                          type: string
                          pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                        check:
                          type: string
                          pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                        serverFin:
                          type: string
                          pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                    maxConnections:
                      type: integer
                      minimum: 0
                      maximum: 1000000
                    maxQueue:
                      type: integer
                      minimum: 0
                      maximum: 1000000
                    queueLimit:
                      type: integer
                      minimum: 1
                      maximum: 1000000
                    ejection:
                      type: object
                      properties:
                        errors:
                          type: integer
                          minimum: 1
                          maximum: 1000
                        duration:
                          type: string
                          pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                    slowStart:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                    weight:
                      type: integer
                      minimum: 0
                      maximum: 256
                    clusterIp:
                      type: boolean
                    podWeights:
                      type: array
                      maxItems: 256
                      items:
                        type: object
                        properties:
                          label:
                            type: string
                            maxLength: 8192
                            pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                          value:
                            type: string
                            maxLength: 8192
                            pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                          weight:
                            type: integer
                            minimum: 0
                            maximum: 256
                        required:
                          - label
                          - value
                          - weight
                    podLabels:
                      type: object
                      maxProperties: 1000
                      additionalProperties:
                        type: string
                        maxLength: 8192
                        pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                    sourceAddress:
                      type: string
                    keepAlive:
                      type: boolean
                    abortOnClose:
                      type: boolean
                    forwardedFor:
                      type: boolean
                    compress:
                      type: array
                      minItems: 1
                      maxItems: 48
                      items:
                        type: string
                        pattern: ^[\w.+-]+\/[\w.+-]*$
                    snippet:
                      type: string
                      maxLength: 12000
                      pattern: ^[^\p{Cs}]*$
                    balanceBy:
                      x-kubernetes-preserve-unknown-fields: true
                clients:
                  type: object
                  description: How a Gateway treats connections of clients.
                  properties:
                    trustedProxies:
                      type: array
                      description: Replaces `settings.trustedProxies`. Only for a whole Gateway.
                      maxItems: 256
                      items:
                        type: string
                    tls:
                      type: object
                      description: Replaces `settings.ssl` for listeners that terminate TLS.
                      properties:
                        minVersion:
                          type: string
                          enum:
                            - TLSv1.0
                            - TLSv1.1
                            - TLSv1.2
                            - TLSv1.3
                        maxVersion:
                          type: string
                          enum:
                            - TLSv1.0
                            - TLSv1.1
                            - TLSv1.2
                            - TLSv1.3
                        ciphers:
                          type: string
                        cipherSuites:
                          type: string
                ambiguousPaths:
                  type: string
                  description: Which paths with `%2F`, `;` or a backslash get 400. Replaces `settings.ambiguousPaths`.
                  enum:
                    - compare
                    - refuse
                    - allow
                closed:
                  type: string
                  description: The route answers 503, because one of its guards is invalid or lacks its Secret.
                plainOnly:
                  type: boolean
                  description: Requests over TLS get 404.
                sourceHeader:
                  type: string
                  description: Takes the client's address from a header of trusted proxies.
                  pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                capture:
                  type: object
                  description: Puts parts of the request into the JSON access log.
                  properties:
                    texts:
                      type: array
                      maxItems: 16
                      items:
                        x-kubernetes-preserve-unknown-fields: true
                    length:
                      type: integer
                      minimum: 1
                      maximum: 1024
                  required:
                    - texts
                accessLog:
                  type: boolean
                  description: False keeps the requests out of the access log.
                tracePercent:
                  type: number
                  description: The share of requests that start a trace, in place of `settings.tracing.percent`. With 0 the route has no spans.
                  minimum: 0
                  maximum: 100
                appRoot:
                  x-kubernetes-preserve-unknown-fields: true
                  description: Redirects the path `/` with 302.
                maxBody:
                  type: object
                  description: Larger bodies get 413.
                  properties:
                    bytes:
                      type: integer
                      minimum: 0
                    declaredOnly:
                      type: boolean
                  required:
                    - bytes
                cors:
                  type: object
                  description: Answers preflights with 204, and adds the headers of CORS.
                  properties:
                    originRegexes:
                      type: array
                      maxItems: 64
                      items:
                        type: string
                        minLength: 1
                        maxLength: 1100
                        pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                    methods:
                      type: array
                      maxItems: 64
                      items:
                        type: string
                        pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                    headers:
                      type: array
                      maxItems: 128
                      items:
                        type: string
                        pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                    expose:
                      type: array
                      maxItems: 128
                      items:
                        type: string
                        pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                    credentials:
                      type: boolean
                    maxAgeSeconds:
                      type: integer
                      minimum: -1
                    preflight:
                      type: string
                      enum:
                        - standard
                        - allowed
                        - all
                        - none
                    allHeaders:
                      type: boolean
                    withoutOrigin:
                      type: boolean
                    origins:
                      type: array
                      maxItems: 256
                      items:
                        type: string
                        minLength: 1
                        maxLength: 300
                        pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                  required:
                    - origins
                rules:
                  type: array
                  description: Conditional answers, redirects, rewrites and headers. A rule that answers with 400 or more is a guard.
                  maxItems: 128
                  items:
                    type: object
                    properties:
                      when:
                        type: array
                        maxItems: 16
                        items:
                          type: object
                          properties:
                            not:
                              type: boolean
                            text:
                              x-kubernetes-preserve-unknown-fields: true
                            equals:
                              type: string
                              maxLength: 8192
                              pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                            regex:
                              type: string
                              minLength: 1
                              maxLength: 1100
                              pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                            source:
                              type: array
                              maxItems: 10000
                              items:
                                type: string
                      action:
                        type: object
                        properties:
                          kind:
                            type: string
                            enum:
                              - respond
                              - redirect
                              - rewrite
                              - reroute
                              - skipAuth
                              - set
                              - headers
                          status:
                            x-kubernetes-preserve-unknown-fields: true
                          body:
                            x-kubernetes-preserve-unknown-fields: true
                          headers:
                            type: array
                            maxItems: 128
                            items:
                              type: object
                              properties:
                                kind:
                                  type: string
                                  enum:
                                    - set
                                    - add
                                    - remove
                                name:
                                  type: string
                                  pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                                value:
                                  x-kubernetes-preserve-unknown-fields: true
                          location:
                            x-kubernetes-preserve-unknown-fields: true
                          path:
                            x-kubernetes-preserve-unknown-fields: true
                          last:
                            type: boolean
                          break:
                            type: boolean
                          next:
                            type: boolean
                          reroute:
                            type: boolean
                          name:
                            type: string
                            pattern: ^\w{1,64}$
                          value:
                            x-kubernetes-preserve-unknown-fields: true
                          request:
                            type: array
                            maxItems: 128
                            items:
                              type: object
                              properties:
                                kind:
                                  type: string
                                  enum:
                                    - set
                                    - add
                                    - remove
                                name:
                                  type: string
                                  pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                                value:
                                  x-kubernetes-preserve-unknown-fields: true
                          response:
                            type: array
                            maxItems: 128
                            items:
                              type: object
                              properties:
                                kind:
                                  type: string
                                  enum:
                                    - set
                                    - add
                                    - remove
                                name:
                                  type: string
                                  pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                                value:
                                  x-kubernetes-preserve-unknown-fields: true
                          early:
                            type: boolean
                    required:
                      - when
                      - action
                redirect:
                  type: object
                  description: Redirects every request.
                  properties:
                    status:
                      type: integer
                      minimum: 300
                      maximum: 308
                    location:
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                    - status
                    - location
                httpsRedirect:
                  type: object
                  description: Redirects to HTTPS, in place of `settings.ssl.redirect`.
                  properties:
                    when:
                      type: string
                      enum:
                        - always
                        - certificate
                        - never
                    status:
                      type: integer
                      minimum: 300
                      maximum: 308
                    port:
                      x-kubernetes-preserve-unknown-fields: true
                    dropSlash:
                      type: boolean
                  required:
                    - when
                plainBackend:
                  type: object
                  description: Another Service for plain HTTP.
                  properties:
                    name:
                      type: string
                      description: A Service.
                    namespace:
                      type: string
                      description: Another namespace needs a ReferenceGrant.
                    port:
                      type: integer
                      minimum: 1
                      maximum: 65535
                  required:
                    - name
                    - port
                fallback:
                  type: object
                  description: Another Service while the target has no server.
                  properties:
                    name:
                      type: string
                      description: A Service.
                    namespace:
                      type: string
                      description: Another namespace needs a ReferenceGrant.
                    port:
                      type: integer
                      minimum: 1
                      maximum: 65535
                  required:
                    - name
                    - port
                fallbackHeaders:
                  type: array
                  description: Changes headers of the requests that `fallback` gets.
                  maxItems: 128
                  items:
                    type: object
                    properties:
                      kind:
                        type: string
                        enum:
                          - set
                          - add
                          - remove
                      name:
                        type: string
                        pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                      value:
                        x-kubernetes-preserve-unknown-fields: true
                limits:
                  type: object
                  description: Clients above a rate or a number of concurrent requests get 429.
                  properties:
                    rates:
                      type: array
                      description: All must hold. At most two count by address in each pod.
                      minItems: 1
                      maxItems: 4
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
                          key:
                            type: array
                            description: "What tells clients apart: `ip` (default), `consumer`, `claim:NAME`, `header:NAME`, `host`, `path`, or `route` for one count."
                            minItems: 1
                            maxItems: 4
                            items:
                              type: string
                              pattern: ^(?:ip|consumer|host|path|route|header:[\w.-]{1,128}|claim:[^\s,]{1,256})$
                          shared:
                            type: boolean
                            description: Whether all pods count together, in the store of the operator.
                        required:
                          - requests
                    headers:
                      type: string
                      description: "Responses with `RateLimit` headers. Default: `always` with a key or `shared`, else `refusals`."
                      enum:
                        - always
                        - refusals
                        - never
                    concurrent:
                      type: integer
                      description: Requests in progress.
                      minimum: 1
                    exempt:
                      type: array
                      description: Clients without limits.
                      minItems: 1
                      maxItems: 10000
                      items:
                        type: string
                    status:
                      type: integer
                      description: "The answer beyond a limit. Default: 429."
                      minimum: 400
                      maximum: 599
                waf:
                  type: string
                  description: Asks the firewall. With `deny`, a request that it blocks gets 403.
                  enum:
                    - deny
                    - detect
                wafApplication:
                  type: string
                  description: The rule set of the firewall.
                  pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                wafRules:
                  type: object
                  description: Adjusts the Core Rule Set of the firewall.
                  properties:
                    paranoia:
                      type: integer
                      description: Higher levels find more attacks, and refuse more harmless requests.
                      minimum: 1
                      maximum: 4
                    exclude:
                      type: array
                      minItems: 1
                      maxItems: 250
                      items:
                        type: string
                    methods:
                      type: array
                      minItems: 1
                      maxItems: 250
                      items:
                        type: string
                        pattern: ^[A-Z][A-Z-]{0,31}$
                    contentTypes:
                      type: array
                      minItems: 1
                      maxItems: 250
                      items:
                        type: string
                        pattern: ^[\w.+-]{1,64}\/[\w.+-]{1,128}$
                wafBody:
                  type: string
                  description: How much of a body the firewall must see.
                  enum:
                    - whole
                    - except-uploads
                    - start
                    - none
                denySources:
                  type: object
                  description: Clients in these countries, or in long lists of networks from URLs and ConfigMaps, get 403.
                  properties:
                    countries:
                      type: array
                      maxItems: 256
                      items:
                        type: string
                    networks:
                      type: array
                      maxItems: 10000
                      items:
                        type: string
                    urls:
                      type: array
                      maxItems: 8
                      items:
                        type: string
                        maxLength: 1024
                    configMaps:
                      type: array
                      maxItems: 8
                      items:
                        type: string
                        description: A ConfigMap of this namespace.
                        minLength: 1
                        maxLength: 253
                allowSources:
                  type: object
                  description: Clients outside all these countries, and long lists of networks from URLs and ConfigMaps, get 403.
                  properties:
                    countries:
                      type: array
                      maxItems: 256
                      items:
                        type: string
                    networks:
                      type: array
                      maxItems: 10000
                      items:
                        type: string
                    urls:
                      type: array
                      maxItems: 8
                      items:
                        type: string
                        maxLength: 1024
                    configMaps:
                      type: array
                      maxItems: 8
                      items:
                        type: string
                        description: A ConfigMap of this namespace.
                        minLength: 1
                        maxLength: 253
                deny:
                  type: array
                  description: Clients in these networks get 403.
                  maxItems: 10000
                  items:
                    type: string
                allow:
                  type: array
                  description: Clients outside these networks get 403.
                  maxItems: 10000
                  items:
                    type: string
                externalAuth:
                  type: object
                  description: Asks an auth service.
                  properties:
                    protocol:
                      type: string
                      enum:
                        - grpc
                    method:
                      type: string
                      pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                    sendHeaders:
                      type: array
                      maxItems: 64
                      items:
                        type: string
                    setHeaders:
                      type: array
                      maxItems: 128
                      items:
                        type: object
                        properties:
                          kind:
                            type: string
                            enum:
                              - set
                              - add
                              - remove
                          name:
                            type: string
                            pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                          value:
                            x-kubernetes-preserve-unknown-fields: true
                    maxBody:
                      type: integer
                      minimum: 0
                    statuses:
                      type: array
                      maxItems: 100
                      items:
                        type: integer
                        minimum: 200
                        maximum: 299
                    copyHeaders:
                      type: array
                      maxItems: 64
                      items:
                        type: string
                    renameHeaders:
                      type: array
                      maxItems: 64
                      items:
                        type: object
                        properties:
                          from:
                            type: string
                            pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                          to:
                            type: string
                            pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                        required:
                          - from
                          - to
                    refusalHeaders:
                      type: array
                      maxItems: 64
                      items:
                        type: string
                    errorStatus:
                      type: integer
                      minimum: 400
                      maximum: 599
                    signIn:
                      x-kubernetes-preserve-unknown-fields: true
                    cookies:
                      type: string
                      enum:
                        - success
                        - always
                    exceptPaths:
                      type: array
                      maxItems: 64
                      items:
                        type: string
                        maxLength: 8192
                    cache:
                      type: object
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        durations:
                          type: object
                          maxProperties: 1000
                          additionalProperties:
                            type: string
                            pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                      required:
                        - key
                        - durations
                    to:
                      type: object
                      properties:
                        url:
                          x-kubernetes-preserve-unknown-fields: true
                          description: Such as `http://auth.sso.svc/check`.
                        backend:
                          type: object
                          description: In place of `url`.
                          properties:
                            name:
                              type: string
                              description: A Service.
                            namespace:
                              type: string
                              description: Another namespace needs a ReferenceGrant.
                            port:
                              type: integer
                              minimum: 1
                              maximum: 65535
                          required:
                            - name
                            - port
                        uri:
                          x-kubernetes-preserve-unknown-fields: true
                          description: "The path and query for `backend`. Default: those of the request."
                        host:
                          x-kubernetes-preserve-unknown-fields: true
                          description: The header Host.
                  required:
                    - to
                basicAuth:
                  type: object
                  description: Asks for a password with 401.
                  properties:
                    secretName:
                      type: string
                      description: A Secret of this namespace with lines of htpasswd in the key `auth`.
                      minLength: 1
                    realm:
                      type: string
                      description: The name of the protected area.
                    forward:
                      type: boolean
                      description: Whether the pod gets the header Authorization.
                  required:
                    - secretName
                satisfy:
                  type: string
                  description: With `any`, one of `allow`, `externalAuth` and `basicAuth` is enough.
                  enum:
                    - all
                    - any
                apiKey:
                  type: object
                  description: Requests without a known key get 401.
                  properties:
                    secretName:
                      type: string
                      description: A Secret of this namespace with lines `KEY[:CONSUMER]` or `sha256=DIGEST[:CONSUMER]` in the key `keys`.
                      minLength: 1
                    header:
                      type: string
                      pattern: ^[A-Za-z0-9-]{1,128}$
                    query:
                      type: string
                      pattern: ^[\w.-]{1,128}$
                    consumerHeader:
                      type: string
                      pattern: ^[A-Za-z0-9-]{1,128}$
                    forward:
                      type: boolean
                  required:
                    - secretName
                jwt:
                  type: object
                  description: Requests need a signed token. Others get 401, and tokens without the rights 403.
                  properties:
                    secretName:
                      type: string
                      description: A Secret of this namespace with public keys in the key `jwks.json` or `pubkey.pem`, or else a shared secret in the key `secret`.
                      minLength: 1
                    jwksUrl:
                      type: string
                      description: Where the controller fetches the keys.
                      maxLength: 1024
                    issuer:
                      type: string
                      description: The claim `iss`. Without other keys, its discovery document names them.
                      minLength: 1
                      maxLength: 1024
                      pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                    audiences:
                      type: array
                      minItems: 1
                      maxItems: 64
                      items:
                        type: string
                        minLength: 1
                        maxLength: 1024
                        pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                    algorithms:
                      type: array
                      minItems: 1
                      maxItems: 64
                      items:
                        type: string
                        enum:
                          - RS256
                          - RS384
                          - RS512
                          - PS256
                          - PS384
                          - PS512
                          - ES256
                          - ES384
                          - ES512
                          - HS256
                          - HS384
                          - HS512
                    scopes:
                      type: array
                      maxItems: 64
                      items:
                        type: string
                        pattern: ^[!#-[\]-~]{1,256}$
                    leeway:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                    header:
                      type: string
                      description: "The header with the token. Default: Authorization, after `Bearer`."
                      pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                    claims:
                      type: array
                      maxItems: 64
                      items:
                        type: object
                        properties:
                          name:
                            type: string
                            description: A claim, or a path such as `realm_access.roles`.
                            minLength: 1
                            maxLength: 256
                            pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                          values:
                            type: array
                            minItems: 1
                            maxItems: 1000
                            items:
                              type: string
                              minLength: 1
                              maxLength: 1024
                              pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                        required:
                          - name
                    forwardClaims:
                      type: array
                      maxItems: 32
                      items:
                        type: object
                        properties:
                          claim:
                            type: string
                            minLength: 1
                            maxLength: 256
                            pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                          header:
                            type: string
                            pattern: ^[A-Za-z0-9-]{1,128}$
                        required:
                          - claim
                          - header
                oidc:
                  type: object
                  description: Browsers without a session sign in at an identity provider. Other clients get 401.
                  properties:
                    secretName:
                      type: string
                      description: A Secret of this namespace with the keys `client-id` and `client-secret`.
                      minLength: 1
                    issuer:
                      type: string
                      description: The URL of the identity provider.
                      maxLength: 1024
                      pattern: ^[^?]*$
                    scopes:
                      type: array
                      maxItems: 64
                      items:
                        type: string
                        pattern: ^[!#-[\]-~]{1,256}$
                    lifetime:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                    path:
                      type: string
                      pattern: ^(?:\/[\w-][\w.-]{0,63}){1,8}$
                    claims:
                      type: array
                      maxItems: 64
                      items:
                        type: object
                        properties:
                          name:
                            type: string
                            description: A claim, or a path such as `realm_access.roles`.
                            minLength: 1
                            maxLength: 256
                            pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                          values:
                            type: array
                            minItems: 1
                            maxItems: 1000
                            items:
                              type: string
                              minLength: 1
                              maxLength: 1024
                              pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                        required:
                          - name
                    forwardClaims:
                      type: array
                      maxItems: 32
                      items:
                        type: object
                        properties:
                          claim:
                            type: string
                            minLength: 1
                            maxLength: 256
                            pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                          header:
                            type: string
                            pattern: ^[A-Za-z0-9-]{1,128}$
                        required:
                          - claim
                          - header
                  required:
                    - secretName
                    - issuer
                proxyHeaders:
                  type: boolean
                  description: Sets the headers that applications behind nginx expect.
                cache:
                  type: object
                  description: Keeps responses in each HAProxy pod. All guards run before it.
                  properties:
                    ttl:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                    key:
                      type: array
                      maxItems: 16
                      items:
                        type: string
                        pattern: ^(?:consumer|src|(?:header|cookie|query):[\w.~-]{1,256})$
                    excludePaths:
                      type: array
                      maxItems: 64
                      items:
                        type: string
                        maxLength: 8192
                    excludeContentTypes:
                      type: array
                      maxItems: 64
                      items:
                        type: string
                        pattern: ^[\w.+-]+\/[\w.+-]*$
                    maxObjectSize:
                      type: integer
                      minimum: 1
                      maximum: 2147483647
                    stripSetCookie:
                      type: boolean
                    purge:
                      type: string
                      maxLength: 256
                      pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                rewrites:
                  type: array
                  description: Changes the path.
                  maxItems: 64
                  items:
                    type: object
                    properties:
                      kind:
                        type: string
                        enum:
                          - full
                          - prefix
                          - regex
                      path:
                        x-kubernetes-preserve-unknown-fields: true
                      regex:
                        type: string
                        minLength: 1
                        maxLength: 1100
                        pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                requestHeaders:
                  type: array
                  description: Changes headers of the request.
                  maxItems: 128
                  items:
                    type: object
                    properties:
                      kind:
                        type: string
                        enum:
                          - set
                          - add
                          - remove
                      name:
                        type: string
                        pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                      value:
                        x-kubernetes-preserve-unknown-fields: true
                      lookalikes:
                        type: boolean
                mirrors:
                  type: array
                  description: Sends copies of requests to other servers.
                  maxItems: 16
                  items:
                    type: object
                    properties:
                      to:
                        type: object
                        properties:
                          url:
                            x-kubernetes-preserve-unknown-fields: true
                            description: Such as `http://auth.sso.svc/check`.
                          backend:
                            type: object
                            description: In place of `url`.
                            properties:
                              name:
                                type: string
                                description: A Service.
                              namespace:
                                type: string
                                description: Another namespace needs a ReferenceGrant.
                              port:
                                type: integer
                                minimum: 1
                                maximum: 65535
                            required:
                              - name
                              - port
                          uri:
                            x-kubernetes-preserve-unknown-fields: true
                            description: "The path and query for `backend`. Default: those of the request."
                          host:
                            x-kubernetes-preserve-unknown-fields: true
                            description: The header Host.
                      share:
                        type: number
                        minimum: 0
                        maximum: 1
                      body:
                        type: boolean
                    required:
                      - to
                bufferRequest:
                  type: boolean
                  description: Waits for the body, up to one buffer.
                timeouts:
                  type: object
                  description: Time-outs for the server, for all attempts, and for WebSockets.
                  properties:
                    server:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                    request:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                    tunnel:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                backoff:
                  type: object
                  description: Repeats a failed request after a pause.
                  properties:
                    pause:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(us|ms(ecs?)?|s(ecs?|econds?)?|m(ins?|inutes?)?|h(ours?)?|d(ays?)?))+$
                    retries:
                      type: integer
                      minimum: 0
                      maximum: 100
                    statuses:
                      type: array
                      maxItems: 200
                      items:
                        type: integer
                        minimum: 400
                        maximum: 599
                    afterTimeout:
                      type: boolean
                  required:
                    - pause
                    - retries
                    - statuses
                bandwidth:
                  type: integer
                  description: Limits the bytes per second of each response.
                  minimum: 1
                  maximum: 2147483647
                errorService:
                  type: object
                  description: Replaces errors by the answer of a Service.
                  properties:
                    backend:
                      type: object
                      properties:
                        name:
                          type: string
                          description: A Service.
                        namespace:
                          type: string
                          description: Another namespace needs a ReferenceGrant.
                        port:
                          type: integer
                          minimum: 1
                          maximum: 65535
                      required:
                        - name
                        - port
                    statuses:
                      type: array
                      maxItems: 300
                      items:
                        type: integer
                        minimum: 200
                        maximum: 599
                    ownOnly:
                      type: boolean
                    headers:
                      type: array
                      maxItems: 128
                      items:
                        type: object
                        properties:
                          kind:
                            type: string
                            enum:
                              - set
                              - add
                              - remove
                          name:
                            type: string
                            pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                          value:
                            x-kubernetes-preserve-unknown-fields: true
                  required:
                    - backend
                    - statuses
                errorPages:
                  type: object
                  description: Replaces HAProxy's own errors by pages.
                  maxProperties: 1000
                  additionalProperties:
                    type: object
                    properties:
                      status:
                        type: integer
                        minimum: 200
                        maximum: 599
                      headers:
                        type: array
                        maxItems: 128
                        items:
                          type: object
                          properties:
                            kind:
                              type: string
                              enum:
                                - set
                                - add
                                - remove
                            name:
                              type: string
                              pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                            value:
                              x-kubernetes-preserve-unknown-fields: true
                      body:
                        type: string
                        maxLength: 12000
                        pattern: ^[^\p{Cs}]*$
                    required:
                      - body
                locationRewrite:
                  type: object
                  description: Replaces the start of Location.
                  properties:
                    from:
                      type: string
                      minLength: 1
                      maxLength: 8192
                      pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                    to:
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                    - from
                    - to
                cookieDomain:
                  type: object
                  description: Replaces the Domain of cookies.
                  properties:
                    from:
                      type: string
                      minLength: 1
                      maxLength: 8192
                      pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                    to:
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                    - from
                    - to
                cookiePath:
                  type: object
                  description: Replaces the start of the Path of cookies.
                  properties:
                    from:
                      type: string
                      minLength: 1
                      maxLength: 8192
                      pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
                    to:
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                    - from
                    - to
                responseHeaders:
                  type: array
                  description: Changes headers of the response.
                  maxItems: 128
                  items:
                    type: object
                    properties:
                      kind:
                        type: string
                        enum:
                          - set
                          - add
                          - remove
                      name:
                        type: string
                        pattern: ^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,256}$
                      value:
                        x-kubernetes-preserve-unknown-fields: true
                hsts:
                  type: string
                  description: The header Strict-Transport-Security over TLS, in place of `settings.ssl.hsts`.
                  maxLength: 256
                  pattern: ^[^\x00-\x08\x0a-\x1f\x7f\p{Cs}]*$
            status:
              type: object
              properties:
                ancestors:
                  type: array
                  description: The effect on each Gateway that the policy reaches.
                  maxItems: 16
                  items:
                    type: object
                    properties:
                      ancestorRef:
                        type: object
                        description: A Gateway, or a target that was not found.
                        properties:
                          group:
                            type: string
                          kind:
                            type: string
                          namespace:
                            type: string
                          name:
                            type: string
                          sectionName:
                            type: string
                      controllerName:
                        type: string
                        description: The controller that wrote this entry.
                      conditions:
                        type: array
                        description: "`Accepted`, `ResolvedRefs` and `Programmed`."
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
                    required:
                      - ancestorRef
                      - controllerName
                      - conditions
