# TLS: each host gets the certificate that its Ingress names, chosen by the server name that the client sends. docs/tls.md explains it.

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
    alpn: h2,http/1.1
    # Mozilla's intermediate profile, guideline 6.0.
    minVersion: TLSv1.2
    curves: X25519:prime256v1:secp384r1
    ciphers: ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305
    cipherSuites: TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256
    # Plain HTTP requests for hosts with a certificate of their own are redirected to this port of the same host.
    redirect: { enabled: true, code: 308, port: 443 }
    # The header Strict-Transport-Security, such as "max-age=63072000". Browsers remember it, so it is empty by default.
    hsts: ''

maps:
  # Hosts with a certificate of their own.
  secure-hosts: { match: str, value: str, layer: leaf }

templateSnippets:
  frontend-bind-ssl:
    template: |
      {% if length(settings.ssl.listeners) > 0 %}
      {# The first line of the list answers for unknown names, and "*" for no others. #}
      {% cert "default", routing.defaultCertificate %}
      {% crt "https", "default", "", "*" %}
      {% for certificate in routing.certificates %}
      {% memo certificate %}
      {% cert certificate.name, certificate.secret %}
      {% for hosts in certificate.lines %}
      {% crt "https", certificate.name, "", hosts %}
      {% endfor %}
      {% endmemo %}
      {% endfor %}
      {% for name, listener in settings.ssl.listeners %}
      {% bind listener.bind %}
          bind {{ listener.bind }} name {{ name | word }} {% include "ssl-bind-options" %}
      {% endfor %}
      {% endif %}

  # Options of every listener that speaks TLS.
  ssl-bind-options:
    template: |-
      ssl crt-list {{ path("crt-list", "https") }} alpn {{ settings.ssl.alpn }} ssl-min-ver {{ settings.ssl.minVersion }} curves {{ settings.ssl.curves }} ciphers {{ settings.ssl.ciphers }} ciphersuites {{ settings.ssl.cipherSuites }} prefer-client-ciphers no-tls-tickets

  frontend-before-ssl:
    template: |
      {% if length(settings.ssl.listeners) > 0 && settings.ssl.redirect.enabled %}
      {% set port = settings.ssl.redirect.port === 443 ? "" : ":" + settings.ssl.redirect.port %}
      {% entries "secure-hosts", routing.secureHosts %}
          # --- redirect to https; authorities fetch the answers to their challenges over http
          acl secure-host var(txn.secure) -m str yes
          http-request set-var(txn.secure) var(txn.host),map_str({{ path("map", "secure-hosts") }}) if !{ req.hdr(X-Forwarded-Proto) -m str https }
          http-request set-var(txn.parent) var(txn.host),field(2,.,0) if !{ req.hdr(X-Forwarded-Proto) -m str https } !{ var(txn.secure) -m found }
          http-request set-var(txn.secure) str(*.),concat(,txn.parent),map_str({{ path("map", "secure-hosts") }}) if { var(txn.parent) -m found }
          http-request redirect location https://%[var(txn.host)]{{ port }}%[pathq] code {{ settings.ssl.redirect.code }} if secure-host !{ path_beg /.well-known/acme-challenge/ }
      {% endif %}
      {% if settings.ssl.hsts %}
          http-after-response set-header Strict-Transport-Security {{ settings.ssl.hsts }} if { ssl_fc }
      {% endif %}

validationTests:
  ssl-certificates:
    description: Hosts get the certificate of their Secret, and are redirected to https. Others get the default certificate.
    settings:
      listeners: { i80: { bind: ':80' } }
      ingress: { listeners: [i80] }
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
