# Gateway API. The plugin "gateway" translates the objects; this library opens their ports. docs/reference/gateway.md explains it.

reservedNames: []

watchedResources:
  gatewayclasses:
    apiVersions: [gateway.networking.k8s.io/v1, gateway.networking.k8s.io/v1beta1]
    resources: gatewayclasses
    optional: true
    ignoreFields: [status]
  gateways:
    apiVersions: [gateway.networking.k8s.io/v1, gateway.networking.k8s.io/v1beta1]
    resources: gateways
    optional: true
    ignoreFields: [status]
  listenersets:
    apiVersions: [gateway.networking.k8s.io/v1]
    resources: listenersets
    optional: true
    ignoreFields: [status]
    indexBy: [spec.parentRef.name]
  httproutes:
    apiVersions: [gateway.networking.k8s.io/v1, gateway.networking.k8s.io/v1beta1]
    resources: httproutes
    optional: true
    admission: true
    ignoreFields: [status]
  grpcroutes:
    apiVersions: [gateway.networking.k8s.io/v1, gateway.networking.k8s.io/v1alpha2]
    resources: grpcroutes
    optional: true
    admission: true
    ignoreFields: [status]
  tlsroutes:
    apiVersions: [gateway.networking.k8s.io/v1, gateway.networking.k8s.io/v1alpha3, gateway.networking.k8s.io/v1alpha2]
    resources: tlsroutes
    optional: true
    admission: true
    ignoreFields: [status]
  tcproutes:
    apiVersions: [gateway.networking.k8s.io/v1, gateway.networking.k8s.io/v1alpha2]
    resources: tcproutes
    optional: true
    admission: true
    ignoreFields: [status]
  udproutes:
    apiVersions: [gateway.networking.k8s.io/v1, gateway.networking.k8s.io/v1alpha2]
    resources: udproutes
    optional: true
    admission: true
    ignoreFields: [status]
  referencegrants:
    apiVersions: [gateway.networking.k8s.io/v1, gateway.networking.k8s.io/v1beta1]
    resources: referencegrants
    optional: true
    ignoreFields: [status]
    indexBy: [metadata.namespace]
  backendtlspolicies:
    apiVersions: [gateway.networking.k8s.io/v1, gateway.networking.k8s.io/v1alpha3]
    resources: backendtlspolicies
    optional: true
    ignoreFields: [status]
    indexBy: [metadata.namespace]
  haproxyroutepolicies:
    apiVersion: haproxy-haptic.org/v1alpha1
    resources: haproxyroutepolicies
    optional: true
    admission: true
    ignoreFields: [status]
  # For the selectors of listeners.
  gatewayNamespaces:
    apiVersion: v1
    resources: namespaces
    ignoreFields: [status, metadata.annotations]
  # Certificates, and the Secrets that policies name.
  gatewaySecrets:
    apiVersion: v1
    resources: secrets
  # Certificates of authorities.
  gatewayConfigMaps:
    apiVersion: v1
    resources: configmaps
    onlyNamed: true
    ignoreFields: [binaryData, metadata.annotations]
  # They record which port of the HAProxy pods belongs to which Gateway.
  gatewaySlices:
    apiVersion: discovery.k8s.io/v1
    resources: endpointslices
    labelSelector: endpointslice.kubernetes.io/managed-by=gateway.haproxy-haptic.org

settings:
  gateway:
    # spec.controllerName of the GatewayClasses that are served.
    controllerName: haproxy-haptic.org/gateway-controller
    # The addresses that HAProxy binds. Empty text: all of IPv4.
    addresses: ['']
    # Without Services: added to ports below 1024, which need privileges.
    lowPortOffset: 0
    services:
      # Gives each Gateway a Service. The chart switches it on, and adds the watch gatewayPods for the endpoints.
      enabled: false
      # Ports of the HAProxy pods; each port of each Gateway takes one.
      firstPort: 20000
      # The last of these ports.
      lastPort: 23999
      # So many of them are always bound for HTTP, and need no reload.
      httpPorts: 128
      # The Gateways of one namespace get no further ports beyond this number.
      portsPerNamespace: 256
      # They replace those of a Gateway's spec.infrastructure.
      annotations: {}
      # Merged into the spec of each Service.
      spec: { type: LoadBalancer }

maps:
  # "<name of a bind>/<server name>" -> "<backend>=<weight>,…"
  gateway-streams: { match: str, value: str, layer: host, requires: [gateways] }
  # The key of a port with GRPCRoutes -> the milliseconds for which a call may be silent; a status of HTTP -> "<status of gRPC>|<message>"
  gateway-grpc: { match: str, value: str, layer: host, requires: [grpcroutes], internal: true }
  # "<list>" -> the number of its ranges, "<list>/<n>" -> the first and the last address of one
  gateway-sources: { match: str, value: str, layer: leaf, requires: [gateways], internal: true }

templateSnippets:
  frontend-bind-gateway:
    requires: [gateways]
    template: |
      {% for port in $gateway.plainPorts %}
      {% for address in port.binds %}
      {% bind address %}
          bind {{ address }} name {{ port.key | word }}{% if !loop.first %}-{{ loop.index | word }}{% endif %}
      {% endfor %}
      {% endfor %}
      {% for port in $gateway.ports.filter(one => length(one.https) > 0) %}
      {% include "gateway-crt-lines" with {list: port.key, crts: port.https} %}
      {% if port.isStream %}
          bind {% include "gateway-loop" with {port, mark: "h"} %} mode 600 accept-proxy name {{ port.key | word }} {% include "gateway-https-options" with {port} %}
      {% else %}
      {% for address in port.binds %}
      {% bind address %}
          bind {{ address }} name {{ port.key | word }}-{{ loop.index | word }} {% include "gateway-https-options" with {port} %}
      {% endfor %}
      {% endif %}
      {% endfor %}
      {% for file in $gateway.certificates %}
      {% memo file %}
      {% cert file.name, file.secret %}
      {% endmemo %}
      {% endfor %}
      {% for port in $gateway.ports.filter(one => one.clients && length(one.https) > 0) %}
      {% do files.put("ca", port.key, port.clients.pem) %}
      {% endfor %}

  gateway-crt-lines:
    internal: true
    requires: [gateways]
    template: |
      {% for line in crts %}
      {% memo line, list %}
      {% crt list, line.name, line.options, line.filters %}
      {% endmemo %}
      {% endfor %}

  frontend-bind-gateway-http3:
    internal: true
    requires: [gateways]
    template: |
      {% if length($gateway.quicPorts) > 0 %}
      .if feature(QUIC)
          {% for port in $gateway.quicPorts %}
          {% for address in port.binds %}
          bind {{ (address.startsWith("[") ? "quic6@" : "quic4@") + address }} name {{ port.key | word }}-{{ loop.index | word }}-quic {% include "gateway-tls-options" with {list: port.key} %} alpn h3
          {% endfor %}
          http-after-response set-header Alt-Svc "h3=\":{{ port.number }}\"; ma=3600" if { so_name,field(1,-) -m str {{ port.key | word }} }
          {% endfor %}
          {# QUIC has no PROXY protocol. #}
          {% for address in settings.proxyProtocol %}
          tcp-request connection accept if { so_name -m end -- -quic } { src {{ address | word }} }
          {% endfor %}
      .endif
      {% endif %}

  # Tells the application about the client certificate. A route may also be on the Gateway's other ports, so no client can set these headers there.
  frontend-before-gateway-identity:
    internal: true
    formerly: ['e9626ce946ec']
    requires: [gateways]
    template: |
      {% set checking = $gateway.ports.filter(one => one.clients) %}
      {% if length(checking) > 0 %}
          {% for key in $gateway.identityPorts %}
          acl gateway-identity var(txn.p) -m str {{ key | word }}
          {% endfor %}
          {% for port in checking %}
          acl gateway-checked var(txn.p) -m str {{ port.key | word }}
          {% endfor %}
          http-request del-header ^(x[-_.])?ssl[-_.]client[-_.] -m reg if gateway-identity
          {% for key in $gateway.sharedIdentityPorts %}
          http-request del-header ^(x[-_.])?ssl[-_.]client[-_.] -m reg if { var(txn.p) -m str {{ key | word }} } !{ ssl_fc }
          {% endfor %}
          http-request set-header ssl-client-verify %[ssl_c_used,iif(FAILED,NONE)] if gateway-checked { ssl_fc }
          http-request set-header ssl-client-verify SUCCESS if gateway-checked { ssl_c_used } { ssl_c_verify 0 } { ssl_c_err 0 } { ssl_c_ca_err 0 } !{ ssl_fc_is_resumed }
          http-request set-header ssl-client-subject-dn %[ssl_c_s_dn(,0,rfc2253)] if gateway-checked { ssl_c_used }
          http-request set-header ssl-client-issuer-dn %[ssl_c_i_dn(,0,rfc2253)] if gateway-checked { ssl_c_used }
          {# With AllowInsecureFallback the application decides, so it gets the certificate. #}
          {% for port in checking.filter(one => one.clients.isOptional) %}
          http-request set-header ssl-client-cert '-----BEGIN%%20CERTIFICATE-----%%0A%[ssl_c_der,base64,regsub(".{1,64}",\0:,g),url_enc,regsub(%3A,%0A,g)]-----END%%20CERTIFICATE-----%%0A' if { var(txn.p) -m str {{ port.key | word }} } { ssl_c_used }
          {% endfor %}
      {% endif %}

  # Calls of gRPC have deadlines of their own, and a stream may be silent in both directions. The time-outs of a route replace this one.
  # The error page of a call is empty, because a client reads grpc-status only in headers that end the stream.
  frontend-before-gateway-grpc:
    internal: true
    formerly: ['e33b11341f00']
    requires: [grpcroutes]
    template: |
      {% entries "gateway-grpc", $gateway.grpcPorts %}
      {% if length($gateway.grpcPorts) > 0 %}
      {% entry "error-pages", "grpc", "-" %}
      {% set statuses = {
        "400": "13|bad request",
        "401": "16|unauthenticated",
        "403": "7|forbidden",
        "404": "12|no route",
        "408": "4|the request took too long",
        "413": "8|the request is too large",
        "429": "8|too many requests",
        "431": "8|the headers are too large",
        "500": "13|internal error",
        "502": "14|invalid answer of the server",
        "503": "14|no backend",
        "504": "4|the server did not answer in time"
      } %}
      {% for status, own in statuses %}
      {% entry "gateway-grpc", status, own %}
      {% endfor %}
      {% endif %}
          http-request set-timeout client var(txn.server_timeout) if { fc_http_major ge 2 } { req.fhdr(content-type,1) -m beg application/grpc } { var(txn.p),map_str({{ path("map", "gateway-grpc") }}),set-var(txn.server_timeout) -m found } { str(grpc),set-var(txn.own_page) -m found }
      {# The status of HTTP stays, for logs and metrics, and for clients that read nothing else. #}
          http-after-response set-header grpc-status %[status,map_str({{ path("map", "gateway-grpc") }},2|error),set-var(txn.grpc_error),field(1,|)] if { var(txn.own_page) -m found } { status ge 400 } { res.hdr(content-length) -m str 0 } !{ res.hdr(grpc-status) -m found }
          http-after-response set-header grpc-message "%[var(txn.grpc_error),field(2,|)] (HTTP %[status])" if { var(txn.grpc_error) -m found }
          http-after-response set-header content-type application/grpc if { var(txn.grpc_error) -m found }

  # A socket between two frontends. Its path has a limit of about 100 characters.
  gateway-loop:
    requires: [gateways]
    template: |-
      unix@{{ (haproxy.paths.workerSocket + "." + mark + port.key.slice(1, 13)) | raw }}

  gateway-tls-options:
    requires: [gateways]
    template: |-
      ssl crt-list {{ path("crt-list", list) }} ssl-min-ver {{ settings.ssl.minVersion }} curves {{ settings.ssl.curves }} ciphers {{ settings.ssl.ciphers }} ciphersuites {{ settings.ssl.cipherSuites }} prefer-client-ciphers
      {%- if routing.tls.ticketKeys && $gateway.mayResume[list] %} tls-ticket-keys {{ files.put("ticket-keys", "https", routing.tls.ticketKeys) }}{% else %} no-tls-tickets{% endif %}

  gateway-https-options:
    requires: [gateways]
    template: |-
      {% include "gateway-tls-options" with {list: port.key} %} alpn {{ settings.ssl.alpn }}
      {%- if port.clients %} ca-file {{ path("ca", port.key) }} verify {% if port.clients.isOptional %}optional crt-ignore-err all ca-ignore-err all{% else %}required{% endif %}{% endif %}

  global-gateway:
    requires: [gateways]
    template: |
      {% if length($gateway.streams) > 0 %}
          lua-load-per-thread {{ path("file", "gateway.lua") }}
      {% endif %}
      {% if $gateway.ports.some(one => one.clients) %}
          # All binds share the cache, so a session of another port would pass without a client certificate.
          tune.ssl.cachesize 0
      {% endif %}

  global-gateway-sources:
    internal: true
    requires: [gateways]
    template: |
      {% entries "gateway-sources", $gateway.sources %}
      {% if length($gateway.streams) > 0 %}
          lua-load-per-thread {{ path("file", "gateway-sources.lua") }}
      {% endif %}

  section-defaults-gateway:
    requires: [gateways]
    template: |
      {% if length($gateway.streams) > 0 %}
      {% section "named defaults gateway-stream" %}
      defaults gateway-stream
          mode tcp
          retries 3
          option redispatch 1
          timeout check {{ settings.timeouts.connect | haproxyTime }}
          timeout connect {{ settings.timeouts.connect | haproxyTime }}
          timeout client {{ settings.timeouts.client | haproxyTime }}
          timeout client-fin {{ settings.timeouts.client | haproxyTime }}
          timeout server {{ settings.timeouts.server | haproxyTime }}
          timeout tunnel {{ settings.timeouts.tunnel | haproxyTime }}
      {% endsection %}
      {% endif %}

  # A port with TLS listeners reads the server name. Listeners that terminate TLS get the connection over a socket.
  section-gateway-ports:
    requires: [gateways]
    template: |
      {% entries "gateway-streams", $gateway.streams %}
      {% if routing.records.isOn %}
      {% entries "route-labels", $gateway.streamLabels %}
      {% endif %}
      {% if routing.defaultBackend %}
      {% for port in $gateway.plainPorts.concat($gateway.ports) %}
      {% entry "default-backend", port.key, "_404" %}
      {% endfor %}
      {% endif %}
      {% for port in $gateway.ports.filter(one => one.isStream) %}
      {% section "frontend _" + port.key, port.objects %}
      frontend _{{ port.key | word }} from gateway-stream
          {% for address in port.binds %}
          {% bind address %}
          bind {{ address }}
          {% endfor %}
          {% for address in settings.proxyProtocol %}
          tcp-request connection expect-proxy layer4 if { src {{ address | word }} }
          {% endfor %}
          {% if port.isTls %}
          tcp-request inspect-delay {{ settings.timeouts.httpRequest | haproxyTime }}
          tcp-request content reject unless { req.ssl_hello_type 1 }
          tcp-request content set-var(txn.sni) req.ssl_sni,lower,rtrim(.)
          {% endif %}
          {% include "gateway-stream-decision" with {name: port.key} %}
      {% if length(port.https) > 0 %}
      backend _{{ port.key | word }}-https from gateway-stream
          {# The frontend behind the socket has the time-outs. #}
          timeout tunnel 24d
          server loop {% include "gateway-loop" with {port, mark: "h"} %} send-proxy-v2
      {% endif %}
      {% if length(port.terminated) > 0 %}
      {% include "gateway-crt-lines" with {list: port.key + "-tls", crts: port.terminated} %}
      backend _{{ port.key | word }}-tls from gateway-stream
          timeout tunnel 24d
          server loop {% include "gateway-loop" with {port, mark: "t"} %} send-proxy-v2
      frontend _{{ port.key | word }}-terminate from gateway-stream
          bind {% include "gateway-loop" with {port, mark: "t"} %} mode 600 accept-proxy {% include "gateway-tls-options" with {list: port.key + "-tls"} %}
          tcp-request content set-var(txn.sni) ssl_fc_sni,lower,rtrim(.)
          {% include "gateway-stream-decision" with {name: port.key + "-tls"} %}
      {% endif %}
      {% endsection %}
      {% endfor %}

  # A connection without a backend is closed.
  gateway-stream-decision:
    requires: [gateways]
    template: |
      {% if settings.accessLog === "json" %}
          log global
          log-format "%{+json}o %(time)t %(client)ci %(host)[var(txn.sni)] %(bytes:sint)B %(backend)b %(server)s %(end)ts %(total_ms:sint)Tt"
      {% elif settings.accessLog %}
          log global
          option tcplog
      {% endif %}
          tcp-request content set-var(txn.t) rand,concat(/{{ name | word }}/,txn.sni),lua.stream
          tcp-request content set-var(txn.t) src,hex,concat(,txn.t),lua.stream-source if { var(txn.t) -m beg @ }
          {% include "base-connection-records" with {key: "str(" + name + ":),concat(,txn.t,:),concat(,txn.sni,:)", isLogged: settings.accessLog} %}
      {% if !haproxy.supports.runtimeBackends %}
          use_backend %[var(txn.t),map_str({{ path("map", "spares") }})] if { var(txn.t),map_str({{ path("map", "spares") }}) -m found }
      {% endif %}
          use_backend %[var(txn.t)]

  section-gateway-streams:
    requires: [gateways]
    template: |
      {% for backend in $gateway.backends %}
      {% memo backend %}
      {% backend {name: backend.name, from: "gateway-stream", mode: "tcp", servers: backend.servers, objects: backend.objects} %}
          balance leastconn
      {% endbackend %}
      {% for file in backend.authorities %}
      {% do files.put("ca", file.key, file.value) %}
      {% endfor %}
      {% for file in backend.certificates %}
      {% cert file.key, file.value %}
      {% endfor %}
      {% endmemo %}
      {% endfor %}

files:
  udp.json:
    requires: [udproutes]
    reloadOnChange: false
    template: |
      {{ json($gateway.udp) }}

  gateway.lua:
    requires: [gateways]
    template: |
      local streams = Map.new("maps/gateway-streams.map", Map._str)

      local function shares_of(bind, name)
        if #name > 253 then return nil end
        local shares = streams:lookup(bind .. name)
        for dot in name:gmatch("()%.") do shares = shares or streams:lookup(bind .. "*" .. name:sub(dot)) end
        return shares or streams:lookup(bind .. "*")
      end

      -- "<random number>/<name of the bind>/<server name>" -> backend
      core.register_converters("stream", function(text)
        local random, bind, name = text:match("^(%d+)/([^/]+/)(.*)$")
        local shares, total = shares_of(bind, name) or "", 0
        for weight in shares:gmatch("=(%d+)") do total = total + tonumber(weight) end
        local rest = tonumber(random) % math.max(total, 1)
        for backend, weight in shares:gmatch("([^,=]+)=(%d+)") do
          rest = rest - tonumber(weight)
          if rest < 0 then return backend end
        end
        return "-"
      end)

  gateway-sources.lua:
    internal: true
    requires: [gateways]
    template: |
      local lists = Map.new("maps/gateway-sources.map", Map._str)

      -- "<address in hexadecimal digits>@<list>@<backend>" -> the backend if the list has the address, else "-"
      core.register_converters("stream-source", function(text)
        local address, list, backend = text:match("^(%x+)@(%x+)@(.+)$")
        if #address == 8 then address = "00000000000000000000FFFF" .. address end
        local low, high = 1, tonumber(lists:lookup(list) or "0")
        while low <= high do
          local middle = (low + high) // 2
          local range = lists:lookup(list .. "/" .. middle)
          if not range then break end
          if address < range:sub(1, 32) then
            high = middle - 1
          elseif address > range:sub(33) then
            low = middle + 1
          else
            return backend
          end
        end
        return "-"
      end)

validationTests:
  gateway-routes:
    description: The listeners of a Gateway get ports, and a reference into another namespace needs a grant.
    requires: [gateways]
    settings: { gateway: { controllerName: example.test/controller } }
    fixtures:
      gatewayclasses:
        - apiVersion: gateway.networking.k8s.io/v1
          kind: GatewayClass
          metadata: { name: test }
          spec: { controllerName: example.test/controller }
      gateways:
        - apiVersion: gateway.networking.k8s.io/v1
          kind: Gateway
          metadata: { name: main, namespace: shop }
          spec:
            gatewayClassName: test
            listeners:
              - { name: web, port: 64080, protocol: HTTP, allowedRoutes: { namespaces: { from: All } } }
              - { name: database, port: 64432, protocol: TCP }
      httproutes:
        - apiVersion: gateway.networking.k8s.io/v1
          kind: HTTPRoute
          metadata: { name: app, namespace: shop }
          spec:
            parentRefs: [{ name: main }]
            hostnames: [shop.test]
            rules: [{ backendRefs: [{ name: web, port: 80 }] }]
        - apiVersion: gateway.networking.k8s.io/v1
          kind: HTTPRoute
          metadata: { name: app, namespace: guest }
          spec:
            parentRefs: [{ name: main, namespace: shop }]
            hostnames: [shop.test]
            rules: [{ matches: [{ path: { value: /bank } }], backendRefs: [{ namespace: bank, name: web, port: 80 }] }]
      services:
        - { apiVersion: v1, kind: Service, metadata: { name: web, namespace: shop }, spec: { ports: [{ port: 80 }] } }
    assertions:
      - { type: haproxy_valid }
      - { type: deterministic }
      - { type: contains, target: 'map:paths', pattern: '^g\w+/shop\.test/ shop_web_80' }
      - { type: contains, target: 'map:paths', pattern: '^g\w+/shop\.test/bank/ _500' }
      - { type: contains, target: events, pattern: '^HTTPRoute guest/app RefNotPermitted: ' }

  gateway-guards:
    description: The guards of policies for a listener and for a rule refuse requests.
    requires: [gateways, httproutes, haproxyroutepolicies]
    buildsOn: gateway-routes
    needs: { frontend: frontend-bind- }
    settings:
      gateway: { controllerName: example.test/controller, addresses: [''], services: { enabled: false } }
    fixtures:
      gatewayclasses:
        - apiVersion: gateway.networking.k8s.io/v1
          kind: GatewayClass
          metadata: { name: test }
          spec: { controllerName: example.test/controller }
      gateways:
        - apiVersion: gateway.networking.k8s.io/v1
          kind: Gateway
          metadata: { name: main, namespace: shop }
          spec:
            gatewayClassName: test
            listeners:
              - { name: public, port: 64080, protocol: HTTP }
              - { name: office, port: 64080, protocol: HTTP, hostname: office.test }
      httproutes:
        - apiVersion: gateway.networking.k8s.io/v1
          kind: HTTPRoute
          metadata: { name: app, namespace: shop }
          spec:
            parentRefs: [{ name: main }]
            rules:
              - backendRefs: [{ name: web, port: 80 }]
              - { name: admin, matches: [{ path: { value: /admin } }], backendRefs: [{ name: web, port: 80 }] }
      haproxyroutepolicies:
        - apiVersion: haproxy-haptic.org/v1alpha1
          kind: HAProxyRoutePolicy
          metadata: { name: office, namespace: shop }
          spec: { targetRefs: [{ kind: Gateway, name: main, sectionName: office }], enforce: true, allow: [192.0.2.0/24] }
        - apiVersion: haproxy-haptic.org/v1alpha1
          kind: HAProxyRoutePolicy
          metadata: { name: admin, namespace: shop }
          spec: { targetRefs: [{ kind: HTTPRoute, name: app, sectionName: admin }], basicAuth: { secretName: users } }
      gatewaySecrets:
        # ann:{PLAIN}open
        - { apiVersion: v1, kind: Secret, metadata: { name: users, namespace: shop }, data: { auth: YW5uOntQTEFJTn1vcGVu } }
      services:
        - { apiVersion: v1, kind: Service, metadata: { name: web, namespace: shop }, spec: { ports: [{ port: 80 }] } }
      endpointslices:
        - apiVersion: discovery.k8s.io/v1
          kind: EndpointSlice
          metadata: { name: web-1, namespace: shop, labels: { kubernetes.io/service-name: web } }
          addressType: IPv4
          ports: [{ port: 8080 }]
          endpoints: [{ addresses: [10.0.0.1] }]
    assertions:
      - { type: haproxy_valid }
      - { type: routes, request: { bind: ':64080', host: office.test, path: / }, expect: { served: false } }
      - { type: routes, request: { bind: ':64080', host: shop.test, path: /admin }, expect: { served: false } }
      - { type: routes, request: { bind: ':64080', host: office.test, path: /admin, headers: { authorization: Basic YW5uOm9wZW4= } }, expect: { served: false } }
      - { type: routes, request: { bind: ':64080', host: shop.test, path: /admin, headers: { authorization: Basic YW5uOm9wZW4= } }, expect: { served: true }, needs: { frontend: frontend-routed- } }
