# TLS: each host gets the certificate that its Ingress names, chosen by the server name that the client sends. docs/concepts/tls.md explains it.

reservedNames: []

watchedResources:
  # Of all Secrets, only certificates are read.
  certificates:
    apiVersion: v1
    resources: secrets
    fieldSelector: type=kubernetes.io/tls

settings:
  ssl:
    # Listeners that speak TLS, by name. The name up to the first "-" is the listener whose routes they serve.
    listeners: {}
    # Secret for hosts without a certificate of their own: "namespace/name". Empty: a self-signed certificate.
    defaultCertificate: ''
    # The protocols, in order of preference.
    alpn: h2,http/1.1
    # The oldest version. This and the next three follow Mozilla's intermediate profile, guideline 6.0.
    minVersion: TLSv1.2
    # For TLS 1.2 and 1.3.
    curves: X25519:prime256v1:secp384r1
    # For TLS 1.2.
    ciphers: ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305
    # For TLS 1.3.
    cipherSuites: TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256
    # Plain HTTP requests for hosts with a certificate of their own are redirected to this port of the same host. Codes: 301, 302, 303, 307, 308.
    redirect: { enabled: true, code: 308, port: 443 }
    # The header Strict-Transport-Security, such as "max-age=63072000". Browsers remember it, so it is empty by default.
    hsts: ''
    # HTTP/3 on the UDP ports of the listeners. Clients are told this port; 0: that of the redirect.
    http3: { enabled: false, port: 0 }
    # For which certificates HAProxy asks the OCSP responder that they name: trusted (those of public authorities), all or none.
    ocsp: trusted
    # Whether objects may have the TLS of their hosts passed through.
    passthrough: true
    # Secret with the self-signed certificate and the keys of session tickets: "namespace/name". The chart sets it.
    sharedSecret: ''
    # Whether clients get session tickets, which all pods accept. It needs the shared Secret.
    tickets: true
    # While a host checks clients: true lets the others resume sessions, and costs every TLS connection a hop inside HAProxy.
    separateClientChecks: true

maps:
  # Hosts with a certificate of their own.
  secure-hosts: { match: str, value: str, layer: leaf }
  # Hosts with TLS options: "open", "passthrough|<backend>[|plain]" or "<check of clients>|<flags>|<subject in base64>|<error page>".
  tls-hosts: { match: str, value: str, layer: path }

templateSnippets:
  frontend-bind-ssl:
    template: |
      {% if length(settings.ssl.listeners) > 0 %}
      {# The first line of the list answers for unknown names, and "*" for no others. #}
      {% cert "default", routing.defaultCertificate %}
      {% crt "https", "default", routing.tls.defaults.ocsp ? "ocsp-update on" : "", "*" %}
      {% include "ssl-crt-lines" with {certificate: routing.tls.defaults} %}
      {% for certificate in routing.certificates %}
      {% memo certificate %}
      {% cert certificate.name, certificate.secret %}
      {% include "ssl-crt-lines" with {certificate} %}
      {% endmemo %}
      {% endfor %}
      {% for name, listener in settings.ssl.listeners %}
      {% bind listener.bind %}
          {% if routing.tls.passesThrough || routing.tls.separatesChecks %}
          bind unix@{{ (haproxy.paths.workerSocket + "." + loop.index) | raw }} mode 600 accept-proxy name {{ name | word }} {% include "ssl-bind-options" %}
          {% if routing.tls.separatesChecks %}
          bind unix@{{ (haproxy.paths.workerSocket + ".c" + loop.index) | raw }} mode 600 accept-proxy name {{ name | word }}-checked {% include "ssl-bind-options" %} no-tls-tickets
          {% endif %}
          {% else %}
          bind {{ listener.bind }} name {{ name | word }} {% include "ssl-bind-options" %}
          {% endif %}
      {% endfor %}
      {% include "ssl-http3" %}
      {% endif %}

  # The handshake admits every client, so that "ssl-client-check" can say why one is refused.
  ssl-crt-lines:
    template: |
      {% for hosts in certificate.lines %}
      {% set own = certificate.options[loop.index0] %}
      {% set options = [
        certificate.ocsp ? "ocsp-update on" : "",
        own.words,
        own.ca ? "verify optional ca-file " + files.put("ca", own.ca.name, own.ca.pem) : "",
        own.crl ? "crl-file " + files.put("file", own.crl.name, own.crl.pem) : ""
      ] %}
      {% crt "https", certificate.name, options.filter(option => option !== "").join(" "), hosts %}
      {% endfor %}

  # Options of every listener that speaks TLS.
  ssl-bind-options:
    template: |-
      ssl crt-list {{ path("crt-list", "https") }} alpn {{ settings.ssl.alpn }} ssl-min-ver {{ settings.ssl.minVersion }} curves {{ settings.ssl.curves }} ciphers {{ settings.ssl.ciphers }} ciphersuites {{ settings.ssl.cipherSuites }} prefer-client-ciphers
      {%- if routing.tls.ticketKeys %} tls-ticket-keys {{ files.put("ticket-keys", "https", routing.tls.ticketKeys) }}{% elif !routing.tls.separatesChecks %} no-tls-tickets{% endif %}
      {%- if routing.tls.checksClients %} crt-ignore-err all ca-ignore-err all{% endif %}

  global-ssl:
    template: |
      {% if routing.tls.checksClients %}
          # A resumed session keeps the result of its client check, also for another host or after the authorities have changed.
          tune.ssl.cachesize 0
          {% if !routing.tls.separatesChecks %}
          ssl-default-bind-options no-tls-tickets
          {% endif %}
          lua-load-per-thread {{ path("file", "subject.lua") }}
      {% endif %}
      {% if settings.ssl.http3.enabled %}
      .if feature(QUIC_OPENSSL_COMPAT)
          limited-quic
      .endif
      {% endif %}

  ssl-http3:
    template: |
      {% if settings.ssl.http3.enabled %}
      .if feature(QUIC)
          {% for name, listener in settings.ssl.listeners %}
          {% set family = matches(listener.bind, ":.*:|^ipv6@") ? "quic6" : "quic4" %}
          bind {{ family + "@" + listener.bind.split("@").at(-1) }} name {{ name | word }}-quic {% include "ssl-bind-options" %} alpn h3{% if routing.tls.separatesChecks %} no-tls-tickets{% endif %}
          {% endfor %}
          {# QUIC has no PROXY protocol. #}
          {% for address in settings.proxyProtocol %}
          tcp-request connection accept if { so_name -m end -- -quic } { src {{ address | word }} }
          {% endfor %}
          http-after-response set-header Alt-Svc "h3=\":{{ settings.ssl.http3.port || settings.ssl.redirect.port }}\"; ma=3600" if { ssl_fc } {% include "ssl-own-port" %} !{ var(txn.tls) -m found }
      .endif
      {% endif %}

  frontend-before-ssl:
    template: |
      {% if length(settings.ssl.listeners) > 0 %}
      {% entries "secure-hosts", routing.secureHosts %}
          # --- redirect to https; authorities fetch the answers to their challenges over http
          {% include "ssl-paired-listeners" %}
          acl secure-host var(txn.secure) -m str yes
          {# The lookup stores its result, so that the conditions before it are tested once. #}
          acl tls-listed var(txn.host),map_str({{ path("map", "secure-hosts") }}),set-var(txn.secure) -m found
          http-request set-var(txn.secure) var(txn.host),regsub(^.*?\\.,*.),map_str({{ path("map", "secure-hosts") }}) if tls-paired !{ req.hdr(X-Forwarded-Proto) -m str https } !tls-listed
          acl redirect-waits str(/features),map_str({{ path("map", "secure-hosts") }}) -m found
          {# The same as "secure-host redirect-waits", which would cost all requests more. #}
          acl special var(txn.secure),regsub(^yes$,/features),map_str({{ path("map", "secure-hosts") }}) -m str exist
          {% include "ssl-default-redirect" with {isRouted: false} %}
      {% endif %}
      {% if settings.ssl.hsts %}
          http-after-response set-header Strict-Transport-Security {{ settings.ssl.hsts }} if { ssl_fc } {% include "ssl-own-port" %} !{ var(txn.hsts) -m found }
      {% endif %}

  # A route with features may decide otherwise. While there is one, the redirect waits for this snippet, if the frontend includes it.
  frontend-routed-200-ssl:
    template: |
      {% if length(settings.ssl.listeners) > 0 && length(routing.features.programs) > 0 %}
      {% entry "secure-hosts", "/features", "exist" %}
      {% endif %}
      {% include "ssl-default-redirect" with {isRouted: true} %}

  ssl-default-redirect:
    template: |
      {% if length(settings.ssl.listeners) > 0 && settings.ssl.redirect.enabled %}
      {% set port = settings.ssl.redirect.port === 443 ? "" : ":" + settings.ssl.redirect.port %}
      {% set when = " { var(txn.secure) -m str yes } !{ path_beg /.well-known/acme-challenge/ }" + (isRouted ? "" : " !redirect-waits") %}
          {% include "ssl-redirect-rules" with {port, when} %}
      {% endif %}

  ssl-redirect-rules:
    internal: true
    formerly: ['29d791b14ec2']
    template: |
      {# The location has the target as the client sent it, unless a rule has changed it. #}
          acl ssl.unchanged pathq,set-var(txn.https_target),strcmp(txn.normal) eq 0
          acl ssl.as-sent var(txn.sent),set-var(txn.https_target) -m found
          acl ssl.located acl(ssl.unchanged,ssl.as-sent)
          acl ssl.located always_true
          http-request redirect location https://%[var(txn.host)]{{ port }}%[var(txn.https_target)] code {{ settings.ssl.redirect.code }} if{{ when | raw }} ssl.located

  # The plain listeners that redirect: those with a TLS listener of their name, or all if none has one.
  ssl-paired-listeners:
    template: |
      {% set secure = keys(settings.ssl.listeners).map(name => name.split("-")[0]) %}
      {% set plain = keys(settings.listeners).map(name => name.split("-")[0]) %}
      {% for key in unique(plain.some(key => secure.includes(key)) ? secure : plain.concat(secure)) %}
          acl tls-paired var(txn.p) -m str {{ key | word }}
      {% endfor %}

  # A condition that leaves out the ports of Gateways.
  ssl-own-port:
    template: |-
      {% if length(routing.tls.ports) > 0 %}{ so_name,field(1,-) -m str{% for key in routing.tls.ports %} {{ key | word }}{% endfor %} }{% else %}TRUE{% endif %}

  ssl-host-lookup:
    template: |
      {# Sets txn.tls to the value of tls-hosts.map. A host with rules of its own does not get that of its wildcard. #}
          {{ rule | raw }} set-var(txn.tls) var(txn.host),map_str({{ path("map", "tls-hosts") }}) if {% include "ssl-own-port" %}
          {{ rule | raw }} set-var(txn.wide) var(txn.host),field(2,.,0) if {% include "ssl-own-port" %} !{ var(txn.p),concat(/,txn.host),map_str({{ path("map", "hosts") }}) -m found }
          {{ rule | raw }} set-var(txn.tls) str(~.),concat(,txn.wide),map_str({{ path("map", "tls-hosts") }}) if { var(txn.wide) -m found }

  frontend-before-ssl-hosts:
    template: |
      {% if routing.tls.checksClients || routing.tls.passesThrough || (settings.ssl.http3.enabled && length(routing.tls.hosts) > 0) %}
      {% entries "tls-hosts", routing.tls.hosts %}
          # --- hosts with a handshake of their own
          {% include "ssl-host-lookup" with {rule: "http-request"} %}
          acl tls-passed var(txn.tls) -m beg passthrough|
          acl tls-checked var(txn.tls) -m beg required| optional| any| closed|
          acl tls-challenge path -m reg ^/[.]well-known/acme-challenge/[A-Za-z0-9_-]+$
          http-request unset-var(txn.tls) if tls-passed !{ ssl_fc } tls-challenge
          http-request unset-var(txn.tls) if tls-passed !{ ssl_fc } { var(txn.tls),field(3,|) -m str plain }
          http-request set-var(txn.tls) str(optional|||) if tls-checked !{ ssl_fc } tls-challenge
          {# The server name keeps a trailing dot: for "pay.test." HAProxy takes the default line of the crt-list, without the CA of pay.test. #}
          {% if routing.tls.checksClients %}
          http-request lua.host-page 421 if tls-checked { ssl_fc } !{ ssl_fc_sni,lower,strcmp(txn.host) eq 0 }
          {% endif %}
          http-request return status 421 content-type text/plain string "misdirected\n" if tls-passed { ssl_fc } or tls-checked { ssl_fc } !{ ssl_fc_sni,lower,strcmp(txn.host) eq 0 }
          {% if settings.ssl.redirect.enabled %}
          {% set port = settings.ssl.redirect.port === 443 ? "" : ":" + settings.ssl.redirect.port %}
          {% include "ssl-paired-listeners" %}
          {% include "ssl-redirect-rules" with {port, when: " { var(txn.tls) -m beg passthrough| required| } tls-paired !{ ssl_fc } !{ req.hdr(X-Forwarded-Proto) -m str https }"} %}
          {% endif %}
          {% include "ssl-client-check" %}
      {% endif %}

  ssl-client-check:
    template: |
      {% if routing.tls.checksClients %}
          {% include "ssl-checked-name" %}
          http-request deny deny_status 403 if { var(txn.tls) -m beg closed| }
          {# "ssl-bind-options" makes the handshake ignore invalid certificates. That must not undo a "verify" in an operator's copy of it. #}
          acl client-invalid ssl_c_verify gt 0
          acl client-invalid ssl_c_err gt 0
          acl client-invalid ssl_c_ca_err gt 0
          http-request deny deny_status 403 if { ssl_c_used } !tls-checked client-invalid {% include "ssl-own-port" %}
          http-request set-var(txn.client) str(NONE) if tls-checked
          http-request set-var(txn.client) str(FAILED) if tls-checked { ssl_c_used }
          http-request set-var(txn.client) str(SUCCESS) if tls-checked { ssl_c_used } { ssl_c_verify 0 } { ssl_c_err 0 } { ssl_c_ca_err 0 } !{ ssl_fc_is_resumed }
          acl client-refused var(txn.tls),field(1,|),concat(/,txn.client) -m str required/NONE required/FAILED optional/FAILED
          acl client-page var(txn.tls),field(4,|,0) -m len gt 0
          http-request redirect location %[var(txn.tls),field(4,|,0)] code 303 if client-refused client-page { var(txn.tls),field(2,|) -m sub see-other }
          http-request redirect location %[var(txn.tls),field(4,|,0)] if client-refused client-page
          http-request lua.host-page 496 if client-refused !{ ssl_c_used }
          http-request lua.host-page 495 if client-refused { ssl_c_used }
          acl client-statuses var(txn.tls),field(2,|) -m sub x-ssl
          http-request return status 496 content-type text/plain string "a client certificate is required\n" if client-refused client-statuses !{ ssl_c_used }
          http-request return status 495 content-type text/plain string "invalid client certificate\n" if client-refused client-statuses
          http-request return status 400 content-type text/plain string "a client certificate is required\n" if client-refused !{ ssl_c_used }
          http-request return status 400 content-type text/plain lf-string "invalid client certificate: %[ssl_c_verify,x509_v_err_str]\n" if client-refused
          acl client-subject var(txn.tls),field(3,|) -m len gt 0
          http-request set-var-fmt(txn.subject) "%[ssl_c_s_dn(,0,rfc2253)]\t%[var(txn.tls),field(3,|),b64dec]" if client-subject
          http-request deny deny_status 403 if client-subject !{ var(txn.subject),lua.subject -m str yes }
          {% include "ssl-client-headers" %}
      {% endif %}

  ssl-checked-name:
    template: |
      {# The client check of a host replaces one in "ssl-bind-options", so its connections must not reach other hosts. #}
          http-request set-var(txn.other_name) ssl_fc_sni,lower,rtrim(.) if {% include "ssl-own-port" %} !{ ssl_fc_sni,lower,rtrim(.),strcmp(txn.host) eq 0 }
          http-request set-var(txn.other_tls) var(txn.other_name),map_str({{ path("map", "tls-hosts") }})
          http-request set-var(txn.other_tls) var(txn.other_name),regsub('^[^.]*','~'),map_str({{ path("map", "tls-hosts") }}) if { var(txn.other_name) -m found } !{ var(txn.p),concat(/,txn.other_name),map_str({{ path("map", "hosts") }}) -m found }
          http-request return status 421 content-type text/plain string "misdirected\n" if { var(txn.other_tls) -m beg required| optional| any| closed| }

  ssl-client-headers:
    template: |
      {# Tells the application about the client certificate. #}
          http-request del-header ^(x[-_])?ssl[-_]client[-_] -m reg if tls-checked
          http-request set-var(txn.client_flags) var(txn.tls),field(2,|) if tls-checked { ssl_c_used }
          http-request set-header ssl-client-verify %[var(txn.client)] if tls-checked
          http-request set-header ssl-client-subject-dn %[ssl_c_s_dn(,0,rfc2253)] if tls-checked { ssl_c_used }
          http-request set-header ssl-client-issuer-dn %[ssl_c_i_dn(,0,rfc2253)] if tls-checked { ssl_c_used }
          {# PEM text, escaped as in URLs. ":" marks each line end, and becomes %0A after the escaping. #}
          http-request set-header ssl-client-cert '-----BEGIN%%20CERTIFICATE-----%%0A%[ssl_c_der,base64,regsub(".{1,64}",\0:,g),url_enc,regsub(%3A,%0A,g)]-----END%%20CERTIFICATE-----%%0A' if { var(txn.client_flags) -m sub forward }
          acl x-ssl var(txn.client_flags) -m sub x-ssl
          http-request set-header X-SSL-Client-CN %[ssl_c_s_dn(cn)] if x-ssl !{ ssl_c_s_dn(cn) -m reg [[:cntrl:]] }
          http-request set-header X-SSL-Client-DN %[ssl_c_s_dn] if x-ssl !{ ssl_c_s_dn -m reg [[:cntrl:]] }
          http-request set-header X-SSL-Client-Cert %[ssl_c_der,base64] if { var(txn.client_flags) -m sub x-der }
          http-request set-header X-SSL-Client-SHA1 %[ssl_c_sha1,hex] if x-ssl
          {% for bits in [224, 256, 384, 512] %}
          http-request set-header X-SSL-Client-SHA2 %[ssl_c_der,sha2({{ bits | word }}),hex] if { var(txn.client_flags) -m sub sha{{ bits | word }} }
          {% endfor %}
          http-request replace-header X-SSL-Client-SHA1 .+ %[ssl_c_sha1,hex,lower] if { var(txn.client_flags) -m sub lower }
          http-request replace-header X-SSL-Client-SHA2 .+ %[req.hdr(X-SSL-Client-SHA2),lower] if { var(txn.client_flags) -m sub lower }

  section-defaults-ssl:
    template: |
      {% if routing.tls.passesThrough || routing.tls.separatesChecks %}
      {% section "named defaults passthrough" %}
      defaults passthrough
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

  # While a host is passed through or checks clients, this frontend holds the ports. It hands all other hosts to the frontend "http" over a socket.
  section-ssl-passthrough:
    template: |
      {% if routing.tls.passesThrough || routing.tls.separatesChecks %}
      {% section "frontend _tls" %}
      frontend _tls from passthrough
      {% if !routing.tls.hasOwnMaxconn %}
      {# Each connection needs a second one. If this frontend could take all, none of them would be served. #}
          maxconn "${HAPTIC_HALF_MAXCONN-0}"
      {% endif %}
          {% for name, listener in settings.ssl.listeners %}
          bind {{ listener.bind }} name {{ name | word }}
          {% endfor %}
          {% for address in settings.proxyProtocol %}
          tcp-request connection expect-proxy layer4 if { src {{ address | word }} }
          {% endfor %}
          tcp-request inspect-delay {{ settings.timeouts.httpRequest | haproxyTime }}
          {# The first rule waits for the whole hello. #}
          tcp-request content set-var(txn.host) req.ssl_sni,lower,rtrim(.) if { req.ssl_sni -m found }
          tcp-request content reject if !{ req.len gt 0 }
          tcp-request content set-var(txn.p) so_name,field(1,-)
          {% include "ssl-host-lookup" with {rule: "tcp-request content"} %}
          tcp-request content set-var(txn.t) var(txn.tls),field(2,|) if { var(txn.tls) -m beg passthrough| }
          {% if routing.records.isOn && routing.tls.passesThrough %}
          {% entries "route-labels", routing.passthroughLabels %}
          {% include "base-connection-records" with {key: "str(tls:),concat(,txn.t,:),concat(,txn.host,:)", isLogged: false} %}
          {% endif %}
          {% include "ssl-passthrough-*" %}
          {% if routing.tls.separatesChecks %}
          use_backend _tls.checked_%[so_name] if { var(txn.tls) -m beg required| optional| any| closed| }
          {% endif %}
          use_backend _tls_%[so_name] if !{ var(txn.t) -m found }
          {% if !haproxy.supports.runtimeBackends %}
          use_backend %[var(txn.t),map_str({{ path("map", "spares") }})] if { var(txn.t),map_str({{ path("map", "spares") }}) -m found }
          {% endif %}
          use_backend %[var(txn.t)]
      {% for name, listener in settings.ssl.listeners %}
      backend _tls_{{ name | word }} from passthrough
          {# The frontend "http" ends idle connections. A route there may have longer timeouts than those of the settings. #}
          timeout tunnel 12d
          server http unix@{{ (haproxy.paths.workerSocket + "." + loop.index) | raw }} send-proxy-v2
      {% if routing.tls.separatesChecks %}
      backend _tls.checked_{{ name | word }} from passthrough
          timeout tunnel 12d
          server http unix@{{ (haproxy.paths.workerSocket + ".c" + loop.index) | raw }} send-proxy-v2
      {% endif %}
      {% endfor %}
      {% endsection %}
      {% for backend in routing.passthrough %}
      {% if backend.external %}
      {% section "backend " + backend.name, backend.objects %}
      backend {{ backend.name | word }} from passthrough
          server external {{ backend.external.host }}:{{ backend.port }} resolvers system resolve-prefer {{ settings.externalNameFamily }} init-addr none
      {% endsection %}
      {% else %}
      {% backend {name: backend.name, from: "passthrough", mode: "tcp", servers: backend.servers, objects: backend.objects} %}
          {% if backend.sticky %}
          balance source
          hash-type consistent
          {% else %}
          balance leastconn
          {% endif %}
      {% endbackend %}
      {% endif %}
      {% endfor %}
      {% endif %}

files:
  subject.lua:
    template: |
      -- "<subject>\t<pattern>" -> "yes" if the pattern is found. A pattern from a map needs no reload, and an invalid one matches nothing.
      local compiled = setmetatable({}, { __mode = "v" })
      core.register_converters("subject", function(text)
        local subject, pattern = text:match("^([^\t]*)\t(.+)$")
        local ok, regex = true, compiled[pattern]
        if not regex then ok, regex = Regex.new(pattern, true) end
        if not ok then return "no" end
        compiled[pattern] = regex
        return regex:exec(subject) and "yes" or "no"
      end)

      -- Answers with the page of the host for a status, if it has one: "<host>/Page<status>" -> "<status>|<headers>|<body>"
      local hosts = Map.new("maps/tls-hosts.map", Map._str)
      core.register_action("host-page", { "http-req" }, function(txn, replaced)
        local wide = txn:get_var("txn.wide")
        local page = hosts:lookup((wide and "~." .. wide or txn:get_var("txn.host")) .. "/Page" .. replaced)
        if not page then return end
        local status, headers, body = page:match("^(%d+)|(.*)|(.*)$")
        local reply = txn:reply({ status = tonumber(status) })
        reply:add_header("content-type", "text/html")
        for name, value in (txn.c:b64dec(headers) or ""):gmatch("([^:]+):(.-)\n") do
          reply:del_header(name)
          reply:add_header(name, value)
        end
        if txn.f:method() ~= "HEAD" then reply:set_body(txn.c:b64dec(body) or "") end
        txn:done(reply)
      end, 1)

validationTests:
  ssl-certificates:
    description: Hosts get the certificate of their Secret, and are redirected to https. Others get the default certificate.
    settings:
      listeners: { i80: { bind: ':80' } }
      ingress: { listeners: [i80] }
      annotations: { useDefaults: false }
      ssl:
        listeners: { i80-tls: { bind: ':443' } }
        defaultCertificate: ''
        redirect: { enabled: true, code: 308, port: 443 }
    fixtures:
      ingresses:
        - apiVersion: networking.k8s.io/v1
          kind: Ingress
          metadata: { name: app, namespace: shop }
          spec:
            ingressClassName: haptic
            rules:
              - host: shop.test
                http: &web
                  paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }]
              - { host: a.shop.test, http: *web }
              - { host: late.test, http: *web }
            tls:
              - { hosts: [shop.test, '*.shop.test'], secretName: shop-tls }
              - { hosts: [late.test], secretName: late-tls }
      services:
        - { apiVersion: v1, kind: Service, metadata: { name: web, namespace: shop }, spec: { ports: [{ port: 80 }] } }
      endpointslices:
        - apiVersion: discovery.k8s.io/v1
          kind: EndpointSlice
          metadata: { name: web-1, namespace: shop, labels: { kubernetes.io/service-name: web } }
          addressType: IPv4
          ports: [{ port: 8080 }]
          endpoints: [{ addresses: [10.0.0.1] }]
      certificates:
        # Made for this test only.
        - apiVersion: v1
          kind: Secret
          metadata: { name: shop-tls, namespace: shop }
          type: kubernetes.io/tls
          data:
            tls.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJvekNDQVVpZ0F3SUJBZ0lVRW1tSEdYZ0tmczZoUm5uRllHT3B5Y0ZYNjRvd0NnWUlLb1pJemowRUF3SXcKRkRFU01CQUdBMVVFQXd3SmMyaHZjQzUwWlhOME1DQVhEVEkyTVRJeU5ESXdNall6TkZvWUR6azVOall4TVRJNQpNakF5TmpNMFdqQVVNUkl3RUFZRFZRUUREQWx6YUc5d0xuUmxjM1F3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPClBRTUJCd05DQUFSbU5JZTBUVnBCb0s5V2Y4MDJ5WFQxM00vRXlnWWExcmhETVhzU2JsTWVpU25ZNnNFb2s4NFYKOFgvSjAzV0ZCNlZ3Wjd4Nk95VzJlV1FoK3RLQW5waFBvM1l3ZERBZEJnTlZIUTRFRmdRVURVZXROOG9QQjhHSQpGVkN6WDZ0akZ2R2t0TVl3SHdZRFZSMGpCQmd3Rm9BVURVZXROOG9QQjhHSUZWQ3pYNnRqRnZHa3RNWXdEd1lEClZSMFRBUUgvQkFVd0F3RUIvekFoQmdOVkhSRUVHakFZZ2dsemFHOXdMblJsYzNTQ0N5b3VjMmh2Y0M1MFpYTjAKTUFvR0NDcUdTTTQ5QkFNQ0Ewa0FNRVlDSVFDZ3FGWWU5L0hwSk1zZ0ZiS2pFVUo2cnVNaUszY0hkNjhnWGtGKwo0UG5Mc0FJaEFMeDBaN2FkRitVTXNOZy9rQnYyN1pManNWRW5ybFAyQ2NrQnVlM2FKc1NPCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
            tls.key: LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0tCk1JR0hBZ0VBTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSEJHMHdhd0lCQVFRZ1A0a1kwVHpSdWNITlE1TW4KRTBNVUUyczhwck96aHIvMjFiRERpOXFJd1BxaFJBTkNBQVJtTkllMFRWcEJvSzlXZjgwMnlYVDEzTS9FeWdZYQoxcmhETVhzU2JsTWVpU25ZNnNFb2s4NFY4WC9KMDNXRkI2VndaN3g2T3lXMmVXUWgrdEtBbnBoUAotLS0tLUVORCBQUklWQVRFIEtFWS0tLS0tCg==
    assertions:
      - { type: haproxy_valid }
      - { type: deterministic }
      - { type: contains, target: haproxy.cfg, pattern: '^    bind :443 name i80-tls ssl crt-list crt-lists/https\.txt ' }
      - { type: match_order, target: 'crt-list:https', patterns: ['^certs/default\.pem \*$', '^certs/shop_shop-tls\.pem shop\.test \*\.shop\.test$'] }
      - { type: contains, target: events, pattern: '^Ingress shop/app SecretMissing: Secret "late-tls": .*late\.test' }
      - type: routes
        request: { host: shop.test, path: /, tls: true }
        expect: { backend: shop_web_80, status: 200 }
      - type: routes
        request: { host: shop.test, path: '/cart?x=y' }
        expect: { status: 308, redirect: 'https://shop.test/cart?x=y' }
      - type: routes
        request: { host: a.shop.test, path: / }
        expect: { status: 308, redirect: 'https://a.shop.test/' }
      - type: routes
        description: Certificate authorities ask over plain HTTP.
        request: { host: shop.test, path: /.well-known/acme-challenge/token }
        expect: { backend: shop_web_80 }
      - type: routes
        description: A host without a certificate is served over HTTP.
        request: { host: late.test, path: / }
        expect: { backend: shop_web_80 }
