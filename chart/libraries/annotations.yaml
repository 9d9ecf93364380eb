# The annotations of HAPTIC. Each sets a field of the feature model. docs/extend/configuration.md explains the declarations.

reservedNames: []

watchedResources:
  # Besides certificates, only the Secrets that annotations name are read.
  annotationSecrets:
    apiVersion: v1
    resources: secrets
  annotationConfigMaps:
    apiVersion: v1
    resources: configmaps
    onlyNamed: true
    ignoreFields: [binaryData]

settings:
  annotations:
    # Values for Ingresses that lack an annotation, by its full name. An empty value removes a declared default.
    defaults: {}
    # False gives an Ingress without annotations no defaults at all. For validation tests that expect plain routes.
    useDefaults: true
    # Whether annotations may name Secrets and ConfigMaps of other namespaces, and canaries join their Ingresses.
    crossNamespace: false
    # What protecting annotations of a dialect that is off do: "warn" serves their routes without them, "close" answers 503.
    whenOff: warn
    # Annotations that no Ingress may have, by their full names. One that protects makes its routes answer 503.
    refused: []
    # Annotations, or prefixes with their slash, that have no effect because they had none with the former controller. Also those that protect.
    ignored: []
    # Blocks "map" and "geo" of nginx, whose variables the snippets of Ingresses can read.
    nginxMaps: ''
    # The dialect of Ingresses whose annotations and class show none. Each library of a dialect sets it.
    assume: ''
    # The ConfigMap "namespace/name" with the lists that annotations of haproxytech name as patterns/NAME.
    patternFiles: ''
    # Ports that an Ingress of one namespace may serve as TCP: { '5432': { namespace: shop, bind: ':5432' } }.
    tcpPorts: {}
    # Sections "fcgi-app" of your own snippets that Ingresses may name.
    fastcgiSections: []
    # Further applications of the firewall's agent that Ingresses may choose, each with the ModSecurity rules that it has.
    wafApplications: {}
    # Other controllers. While the library of one is off, its annotations get an Event. Append a prefix if yours had its own. The class '' stands for none.
    dialects:
      ingress-nginx:
        prefixes: [nginx.ingress.kubernetes.io/]
        classes: [nginx]
        protecting:
          [allowlist-source-range, auth-always-set-cookie, auth-cache-duration, auth-method, auth-proxy-set-headers,
           auth-request-redirect, auth-response-headers, auth-secret, auth-secret-type, auth-snippet, auth-tls-match-cn,
           auth-tls-secret, auth-tls-verify-client, auth-type, auth-url, configuration-snippet, denylist-source-range,
           enable-modsecurity, enable-owasp-core-rules, global-rate-limit, global-rate-limit-window,
           limit-connections, limit-rpm, limit-rps, modsecurity-snippet, proxy-ssl-name,
           proxy-ssl-secret, proxy-ssl-verify, server-snippet, ssl-passthrough, whitelist-source-range]
      haproxy-ingress:
        prefixes: [haproxy-ingress.github.io/, ingress.kubernetes.io/]
        classes: [haproxy-ingress]
        protecting:
          [allowlist-source-header, allowlist-source-range, auth-headers-request, auth-headers-succeed, auth-method, auth-secret,
           auth-tls-secret, auth-tls-verify-client, auth-url, config-backend, config-backend-early, config-backend-late,
           config-tcp-service, denylist-source-range, http-header-match, http-header-match-regex, limit-connections, limit-rps, oauth,
           oauth-headers, oauth-uri-prefix, secure-backends, secure-crt-secret, secure-sni, secure-verify-ca-secret,
           secure-verify-hostname, ssl-options-backend, ssl-options-host, ssl-passthrough, tcp-service-port, waf, waf-mode,
           whitelist-source-range]
      haproxytech:
        prefixes: [haproxy.org/, haproxy.com/, ingress.kubernetes.io/]
        classes: [haproxytech]
        protecting:
          [allow-list, auth-secret, auth-type, backend-config-snippet, blacklist, deny-list, rate-limit-period, rate-limit-requests,
           route-acl, server-ca, server-crt, server-ssl, src-ip-header, ssl-passthrough, whitelist]

templateSnippets:
  section-defaults-annotations-tcp:
    template: |
      {% if length(keys(settings.annotations.tcpPorts)) > 0 %}
      {% section "named defaults ingress-tcp" %}
      defaults ingress-tcp
          mode tcp
          retries 3
          option redispatch 1
          timeout connect {{ settings.timeouts.connect | haproxyTime }}
          timeout client {{ settings.timeouts.tunnel | haproxyTime }}
          timeout client-fin {{ settings.timeouts.client | haproxyTime }}
          timeout server {{ settings.timeouts.tunnel | haproxyTime }}
      {% endsection %}
      {% endif %}

  section-annotations-tcp:
    template: |
      {% for port, granted in settings.annotations.tcpPorts %}
      {% for backend in routing.backends.filter(one => one.features && one.features.tcp && text(one.features.tcp.port) === port).slice(0, 1) %}
      {% set tcp = backend.features.tcp %}
      {% section "frontend _tcp" + port, backend.objects %}
      frontend _tcp{{ port | word }} from ingress-tcp
          {% bind granted.bind %}
          bind {{ granted.bind }}{% if tcp.acceptsProxy %} accept-proxy{% endif %}
          {% for address in tcp.acceptsProxy ? [] : settings.proxyProtocol %}
          tcp-request connection expect-proxy layer4 if { src {{ address | word }} }
          {% endfor %}
          {% if settings.accessLog === "json" %}
          log global
          log-format "%{+json}o %(time)t %(client)ci %(bytes:sint)B %(backend)b %(server)s %(end)ts %(total_ms:sint)Tt"
          {% elif settings.accessLog %}
          log global
          option tcplog
          {% endif %}
          {% include "annotations-tcp-sources" with {name: "allowed", networks: tcp.allow} %}
          {% include "annotations-tcp-sources" with {name: "denied", networks: tcp.deny} %}
          {% include "base-connection-records" with {key: "str(tcp" + port + ":)", isLogged: settings.accessLog} %}
          {% for line in lines(tcp.snippet ?? "") %}
          {{ line | raw }}
          {% endfor %}
          default_backend _tcp{{ port | word }}-servers
      {% endsection %}
      {# Without the guids, which the backend for requests has. #}
      {% set servers = backend.servers.map(one => ({name: one.name, address: one.address, port: one.port, state: one.state, keywords: one.keywords})) %}
      {% backend {name: "_tcp" + port + "-servers", from: "ingress-tcp", mode: "tcp", servers, objects: backend.objects} %}
          balance leastconn
      {% endbackend %}
      {% endfor %}
      {% endfor %}

  annotations-tcp-sources:
    template: |
      {% if networks %}
          acl {{ name | word }} {% if length(networks) > 0 && networks.every(one => one.startsWith("!")) %}always_true{% else %}always_false{% endif %}
          acl not-{{ name | word }} always_false
          {% for network in networks %}
          acl {{ (network.startsWith("!") ? "not-" + name : name) | word }} src {{ network.replaceAll("!", "") }}
          {% endfor %}
          {% if name === "allowed" %}
          tcp-request session reject unless allowed !not-allowed
          {% else %}
          tcp-request session reject if denied !not-denied
          {% endif %}
      {% endif %}

annotations:
  # Hosts and paths
  haproxy-haptic.org/path-type: { feature: rules.pathType, type: enum, enum: [prefix, exact, begin, regex, host-regex], appliesTo: [ingress, service], doc: 'How paths of the type ImplementationSpecific match. `begin` ignores case and segments. `regex` is anchored at the start. `host-regex` makes every path of the host, in all Ingresses, such an expression that ignores case.' }
  haproxy-haptic.org/path-type-default: { feature: rules.defaultPathType, type: enum, enum: [prefix, string-prefix, trimmed-string-prefix, begin], doc: 'How such paths match without `path-type`. With `string-prefix`, `/app` also matches `/app.php`; with `trimmed-string-prefix`, `/app/` does so too.' }
  haproxy-haptic.org/path-type-if-rewritten: { feature: rules.pathTypeIfRewritten, type: bool, needs: [path-type], doc: '`path-type` holds only for rules whose path differs from `rewrite-path`; a Prefix counts with a last slash.' }
  haproxy-haptic.org/match-headers: { feature: rules.conditions, type: header-map, syntax: equal-headers, appliesTo: [ingress, service], security: true, doc: The rules match only requests with these headers. }
  haproxy-haptic.org/match-headers-regex: { feature: rules.conditions, type: header-map, syntax: matching-headers, appliesTo: [ingress, service], security: true, doc: The rules match only requests whose headers contain these regular expressions. }
  haproxy-haptic.org/aliases: { feature: rules.aliases, type: string, list: lines, syntax: hosts, accepts: 'a host, or ~ and a regular expression', doc: 'Further names for the first host of the Ingress, with all its rules in this namespace. Names that an Ingress has rules for are left out.' }
  haproxy-haptic.org/rewrite-path: { feature: rules.rewrite, type: string, pattern: '([/$]|https?://)[!-~]*', accepts: a path or a URL, syntax: variables, appliesTo: [ingress, service], doc: 'Replaces the whole path. `$1` to `$9` are groups of a regex path. A URL redirects with 302.' }
  haproxy-haptic.org/rewrite-prefix: { feature: route.rewrites, type: path, syntax: prefix-rewrite, appliesTo: [ingress, service], doc: Replaces the part of the path that the rule matched. }
  haproxy-haptic.org/rewrite-regex: { feature: route.rewrites, type: string, list: lines, pattern: '\S+ +\S+', accepts: 'a regular expression, a blank and a path', syntax: regex-rewrites, appliesTo: [ingress, service], doc: Replaces the whole path if the expression is found in it. }

  # Redirects
  haproxy-haptic.org/app-root: { feature: route.appRoot, type: string, pattern: '(/|\$|[a-z]+://)[!-~]*', accepts: a URL or a path, syntax: variables, doc: 'Redirects the path `/` of the hosts with 302.' }
  haproxy-haptic.org/redirect: { feature: route.redirect.location, type: string, pattern: '(/|\$|[a-z]+://)[!-~]*', accepts: a URL or a path, syntax: variables, doc: 'Redirects every request. End it with `$request_uri` to keep path and query.' }
  haproxy-haptic.org/redirect-code: { feature: route.redirect.status, type: int, min: 300, max: 308, default: 302, needs: [redirect], doc: 'The status of `redirect`.' }
  haproxy-haptic.org/redirect-unknown-paths: { feature: rules.redirect.unknownPaths, type: bool, needs: [redirect], doc: Also redirects paths of the hosts that no Ingress has. }
  haproxy-haptic.org/redirect-except-path: { feature: rules.redirect.exceptPath, type: path, needs: [redirect], doc: Requests whose path begins with this are not redirected. }
  haproxy-haptic.org/redirect-from: { feature: rules.redirectFrom.hosts, type: string, list: lines, syntax: hosts, accepts: 'a host, or ~ and a regular expression', doc: Redirects these hosts to the first host of the Ingress. }
  haproxy-haptic.org/redirect-from-www: { feature: rules.redirectFrom.www, type: bool, doc: 'Redirects the name with `www.` to the one without, or the reverse if the rule has it.' }
  haproxy-haptic.org/redirect-from-code: { feature: rules.redirectFrom.code, type: enum, enum: ['301', '302', '303', '307', '308'], default: '308', syntax: number, needs: [redirect-from, redirect-from-www], doc: The status of redirects from other hosts. }
  haproxy-haptic.org/https-redirect: { feature: route.httpsRedirect.when, type: enum, enum: [always, certificate, never], security: true, doc: 'When plain requests are redirected to https. `certificate`: if the host has one. Replaces `settings.ssl.redirect`.' }
  haproxy-haptic.org/https-hosts: { feature: rules.httpsHosts, type: enum, enum: [listed, all], doc: 'Hosts that count as having a certificate although their Secret is missing: those that `spec.tls` lists, or all of an Ingress with `spec.tls`.' }
  haproxy-haptic.org/https-redirect-code: { feature: route.httpsRedirect.status, type: enum, enum: ['301', '302', '303', '307', '308'], syntax: number, needs: [https-redirect], doc: The status of the redirect to https; 308 by default. }
  haproxy-haptic.org/https-redirect-port: { feature: route.httpsRedirect.port, type: string, pattern: 'request|[1-9]\d{0,4}', accepts: a port or "request", syntax: number, needs: [https-redirect], doc: 'The port in the redirect to https. `request` keeps that of the header Host.' }
  haproxy-haptic.org/https-redirect-drop-slash: { feature: route.httpsRedirect.dropSlash, type: bool, needs: [https-redirect], doc: Drops a slash at the end of the location. }

  # Rules
  haproxy-haptic.org/rules: { feature: route.rules, type: text, list: lines, syntax: rules, accepts: 'ACTION [if TEST [and TEST]…]', security: true, doc: 'Answers, redirects, rewrites and headers under conditions, such as "respond 403 if $uri ~ ^/admin" (docs/reference/rules.md).' }
  haproxy-haptic.org/host-rules: { feature: rules.hostRules, type: text, list: lines, syntax: rules, accepts: 'ACTION [if TEST [and TEST]…]', security: true, doc: 'As rules, for all Ingresses of the host in this namespace.' }

  # Access
  haproxy-haptic.org/allow-list: { feature: route.allow, type: cidr-list, appliesTo: [ingress, service], security: true, doc: 'All other clients get 403. `!` before a network excludes it.' }
  haproxy-haptic.org/deny-list: { feature: route.deny, type: cidr-list, appliesTo: [ingress, service], security: true, doc: 'These clients get 403. `!` before a network excludes it.' }
  haproxy-haptic.org/allow-countries: { feature: route.allowSources, type: string, list: commas, pattern: '[A-Za-z]{2}|[\da-fA-F.:/]+', accepts: 'a code such as DE, or a network', syntax: countries, appliesTo: [ingress, service], security: true, doc: 'Only clients in these countries and networks pass, and those of the next two annotations. `allow-list` holds besides. Needs `settings.features.countryDatabase`.' }
  haproxy-haptic.org/allow-list-url: { feature: route.allowSources.urls, type: url, list: lines, appliesTo: [ingress, service], security: true, doc: 'Only clients in the networks at these URLs pass. The operator must allow the host.' }
  haproxy-haptic.org/allow-list-config-map: { feature: route.allowSources.configMaps, type: config-map-ref, syntax: network-list, appliesTo: [ingress, service], security: true, doc: 'Only clients in the networks of this ConfigMap pass.' }
  haproxy-haptic.org/deny-countries: { feature: route.denySources, type: string, list: commas, pattern: '[A-Za-z]{2}|[\da-fA-F.:/]+', accepts: 'a code such as DE, or a network', syntax: countries, appliesTo: [ingress, service], security: true, doc: 'Clients in these countries get 403. Needs `settings.features.countryDatabase`.' }
  haproxy-haptic.org/deny-list-url: { feature: route.denySources.urls, type: url, list: lines, appliesTo: [ingress, service], security: true, doc: 'Clients in the networks at these URLs get 403. The operator must allow the host.' }
  haproxy-haptic.org/deny-list-config-map: { feature: route.denySources.configMaps, type: config-map-ref, syntax: network-list, appliesTo: [ingress, service], security: true, doc: 'Clients in the networks of this ConfigMap get 403.' }
  haproxy-haptic.org/source-header: { feature: route.sourceHeader, type: header-name, syntax: source-header, security: true, doc: "The header with the client's address, in requests from the networks that `settings.trustedProxies` must list." }
  haproxy-haptic.org/waf: { feature: route.waf, type: enum, enum: [deny, detect, 'off'], syntax: waf, appliesTo: [ingress, service], security: true, doc: 'Asks the firewall of `settings.features.waf`. With `deny`, a blocked request gets 403.' }
  haproxy-haptic.org/waf-application: { feature: route.wafApplication, type: string, syntax: waf-application, appliesTo: [ingress, service], security: true, doc: 'The rule set of the firewall, one of `settings.annotations.wafApplications`.' }
  haproxy-haptic.org/waf-paranoia: { feature: route.wafRules.paranoia, type: int, min: 1, max: 4, syntax: waf-rules, appliesTo: [ingress, service], security: true, doc: 'The paranoia level of the Core Rule Set. Higher levels find more attacks, and refuse more harmless requests.' }
  haproxy-haptic.org/waf-exclude-rules: { feature: route.wafRules.exclude, type: string, list: commas, syntax: waf-exclusions, appliesTo: [ingress, service], doc: 'Rules that the firewall leaves out: ids, ranges such as `942100-942199`, and tags such as `attack-sqli`. For some paths only: `942100 on /search/*`.' }
  haproxy-haptic.org/waf-methods: { feature: route.wafRules.methods, type: string, list: commas, pattern: '[A-Z][A-Z-]{0,31}', accepts: a method such as PROPFIND, syntax: waf-rules, appliesTo: [ingress, service], security: true, doc: 'The only methods that the firewall admits. By default GET, HEAD, POST, PUT, PATCH, DELETE and OPTIONS.' }
  haproxy-haptic.org/waf-content-types: { feature: route.wafRules.contentTypes, type: string, list: commas, pattern: '[\w.+-]{1,64}/[\w.+-]{1,128}', accepts: a type such as text/plain, syntax: waf-rules, appliesTo: [ingress, service], security: true, doc: 'The only types of bodies that the firewall admits. By default forms, JSON and XML.' }
  haproxy-haptic.org/waf-body: { feature: route.wafBody, type: enum, enum: [whole, except-uploads, start, none], appliesTo: [ingress, service], security: true, doc: 'How much of a body the firewall must see. With `whole`, one that does not fit into the buffer gets 413.' }
  haproxy-haptic.org/ambiguous-paths: { feature: route.ambiguousPaths, type: enum, enum: [compare, refuse, allow], doc: 'Which paths with `%2F`, `;` or a backslash get 400: those that a server could read as a path with further guards, all, or none.' }
  haproxy-haptic.org/satisfy: { feature: route.satisfy, type: enum, enum: [all, any], doc: 'With `any`, one of allow list, password and external authentication is enough.' }
  haproxy-haptic.org/auth-secret: { feature: route.basicAuth.users, type: secret-ref, syntax: users, appliesTo: [ingress, service], security: true, doc: 'Asks for a password. The key `auth` has lines `user:hash`, as htpasswd writes them.' }
  haproxy-haptic.org/auth-secret-format: { feature: route.basicAuth, type: enum, enum: [htpasswd, keys], syntax: none, appliesTo: [ingress, service], security: true, doc: 'With `keys`, each key of the Secret is a user and its value the hash.' }
  haproxy-haptic.org/auth-realm: { feature: route.basicAuth.realm, type: string, pattern: '[^"\\]{1,200}', accepts: up to 200 characters without quotes and backslashes, default: Restricted, appliesTo: [ingress, service], needs: [auth-secret], doc: The text of the password prompt. }
  haproxy-haptic.org/auth-forward: { feature: route.basicAuth.forward, type: bool, appliesTo: [ingress, service], needs: [auth-secret], doc: Passes the header Authorization on to the application. }
  haproxy-haptic.org/auth-open-rules: { feature: rules.openRules, type: path, list: commas, doc: Rules of the Ingress whose path begins with one of these need no authentication. }

  # Tokens and API keys
  haproxy-haptic.org/jwt-issuer: { feature: route.jwt.issuer, type: string, security: true, doc: 'Requests need a signed token with this `iss`. Without `jwt-secret` and `jwt-jwks-url`, the discovery document of this URL names the keys.' }
  haproxy-haptic.org/jwt-jwks-url: { feature: route.jwt.jwksUrl, type: url, security: true, doc: 'Requests need a token that a key of this JWKS has signed. The operator must allow the host.' }
  haproxy-haptic.org/jwt-secret: { feature: route.jwt, type: secret-ref, syntax: token-keys, security: true, doc: 'Requests need a token that a key of this Secret has signed. The public keys are in the key `jwks.json` or `pubkey.pem`; without them, `secret` is a shared secret for HS256 to HS512.' }
  haproxy-haptic.org/jwt-audience: { feature: route.jwt.audiences, type: string, list: commas, security: true, doc: 'The claim `aud` has one of these; `*` is any. Without it, tokens that name an audience get 401.' }
  haproxy-haptic.org/jwt-algorithm: { feature: route.jwt.algorithms, type: enum, enum: [RS256, RS384, RS512, PS256, PS384, PS512, ES256, ES384, ES512, HS256, HS384, HS512], list: commas, security: true, doc: 'The only algorithms of signatures. By default all that fit the key. HAProxy cannot verify EdDSA.' }
  haproxy-haptic.org/jwt-required-scopes: { feature: route.jwt.scopes, type: string, list: commas, security: true, doc: 'The claim `scope` or `scp` has all of these. Other tokens get 403.' }
  haproxy-haptic.org/jwt-required-claims: { feature: route.jwt.claims, type: string, list: commas, pattern: '[^=]+(=.+)?', accepts: 'NAME or NAME=VALUE|VALUE', syntax: required-claims, security: true, doc: 'Claims that a token needs. Without one it gets 401, without one of the listed values 403.' }
  haproxy-haptic.org/jwt-allowed-groups: { feature: route.jwt.claims, type: string, list: commas, syntax: jwt-groups, security: true, doc: 'The token has one of these groups. Others get 403.' }
  haproxy-haptic.org/jwt-groups-claim: { feature: route.jwt, type: string, syntax: none, security: true, doc: 'The claim for `jwt-allowed-groups`, such as `realm_access.roles`; `groups` by default.' }
  haproxy-haptic.org/jwt-forward-claims: { feature: route.jwt.forwardClaims, type: string, list: commas, pattern: '.+: *[A-Za-z0-9-]+', accepts: 'CLAIM:HEADER', syntax: forwarded-claims, security: true, doc: 'Claims that the application gets as headers. Those of the client with these names are removed.' }
  haproxy-haptic.org/jwt-header: { feature: route.jwt.header, type: header-name, security: true, doc: 'The header with the token; by default Authorization, after `Bearer`.' }
  haproxy-haptic.org/jwt-leeway: { feature: route.jwt.leeway, type: duration, max: 600000, security: true, doc: 'How far clocks may differ for `exp` and `nbf`; 30s by default.' }
  haproxy-haptic.org/api-key-secret: { feature: route.apiKey, type: secret-ref, syntax: api-keys, security: true, doc: 'Requests need a key of this Secret. Its key `keys` has lines `KEY[:CONSUMER]` or `sha256=DIGEST[:CONSUMER]`.' }
  haproxy-haptic.org/api-key-header: { feature: route.apiKey.header, type: header-name, security: true, doc: 'The header with the key; X-API-Key by default. In Authorization, `Bearer` may precede it.' }
  haproxy-haptic.org/api-key-query: { feature: route.apiKey.query, type: string, security: true, doc: 'The parameter with the key, in place of a header. Logs and the application see it.' }
  haproxy-haptic.org/api-key-consumer-header: { feature: route.apiKey.consumerHeader, type: header-name, security: true, doc: 'Tells the application whose key it was; X-Consumer by default. That of the client is removed.' }
  haproxy-haptic.org/api-key-forward: { feature: route.apiKey.forward, type: bool, needs: [api-key-secret], doc: Passes the header with the key on to the application. }

  # Login by OpenID Connect
  haproxy-haptic.org/oidc-issuer: { feature: route.oidc.issuer, type: url, security: true, doc: 'Browsers without a session sign in at this identity provider; other clients get 401. The operator must allow the host. Needs `oidc-secret`.' }
  haproxy-haptic.org/oidc-secret: { feature: route.oidc, type: secret-ref, syntax: oidc-client, security: true, doc: 'The client at the identity provider, in the keys `client-id` and `client-secret`.' }
  haproxy-haptic.org/oidc-scopes: { feature: route.oidc.scopes, type: string, list: commas, security: true, doc: 'Asked for besides `openid`; `email, profile` by default.' }
  haproxy-haptic.org/oidc-allowed-groups: { feature: route.oidc.claims, type: string, list: commas, syntax: oidc-groups, security: true, doc: 'The user has one of these groups. Others get 403.' }
  haproxy-haptic.org/oidc-groups-claim: { feature: route.oidc, type: string, syntax: none, security: true, doc: 'The claim for `oidc-allowed-groups`, such as `realm_access.roles`; `groups` by default.' }
  haproxy-haptic.org/oidc-required-claims: { feature: route.oidc.claims, type: string, list: commas, pattern: '[^=]+(=.+)?', accepts: 'NAME or NAME=VALUE|VALUE', syntax: required-claims, security: true, doc: 'Claims that a user needs. Others get 403.' }
  haproxy-haptic.org/oidc-forward-claims: { feature: route.oidc.forwardClaims, type: string, list: commas, pattern: '.+: *[A-Za-z0-9-]+', accepts: 'CLAIM:HEADER', syntax: forwarded-claims, security: true, doc: 'Claims that the application gets as headers. Those of the client with these names are removed.' }
  haproxy-haptic.org/oidc-lifetime: { feature: route.oidc.lifetime, type: duration, min: 1000, max: 604800000, security: true, doc: 'The time until a user must sign in again; 12h by default.' }
  haproxy-haptic.org/oidc-path: { feature: route.oidc.path, type: path, security: true, doc: 'HAProxy answers `PATH/callback` and `PATH/sign_out`, so a rule with this login must cover them; `/oauth2` by default.' }

  # External authentication
  haproxy-haptic.org/auth-url: { feature: route.externalAuth, type: string, pattern: 'off|(https?|\$scheme)://[!-~]+', accepts: an http or https URL or "off", syntax: auth-url, security: true, doc: 'Asks this URL before each request; 2xx lets it pass. The host is `NAME.NAMESPACE.svc`, or one with a route of this namespace or to a Service in `settings.features.otherNamespaces`. Others need `settings.externalNames`.' }
  haproxy-haptic.org/auth-rule: { feature: rules.authRule, type: path, security: true, needs: [auth-url], doc: 'Asks the Service of the rule with this path, on the same host and in the same namespace, instead of the host of `auth-url`.' }
  haproxy-haptic.org/auth-method: { feature: route.externalAuth.method, type: string, pattern: '[A-Z]{1,20}|\*', accepts: a method or *, security: true, needs: [auth-url], doc: 'The method of the auth request; GET by default. `*` is that of the request.' }
  haproxy-haptic.org/auth-sign-in: { feature: route.externalAuth.signIn, type: string, pattern: '(/|\$|[a-z]+://)[!-~]*', accepts: a URL or a path, syntax: variables, needs: [auth-url], doc: Redirects clients that the service refuses with 401. }
  haproxy-haptic.org/auth-send-headers: { feature: route.externalAuth.sendHeaders, type: header-name, list: commas, syntax: list-or-none, security: true, needs: [auth-url], doc: 'The only headers of the client that the service gets. `*` matches any text, `-` is none.' }
  haproxy-haptic.org/auth-set-headers: { feature: route.externalAuth.setHeaders, type: header-map, syntax: set-headers, security: true, needs: [auth-url], doc: Further headers of the auth request. }
  haproxy-haptic.org/auth-copy-headers: { feature: route.externalAuth.copyHeaders, type: header-name, list: commas, syntax: list-or-none, security: true, needs: [auth-url], doc: Headers of the answer that the application gets. Those of the client with these names are removed. }
  haproxy-haptic.org/auth-rename-headers: { feature: route.externalAuth.renameHeaders, type: header-map, syntax: renamed-headers, security: true, needs: [auth-url], doc: 'Headers for the application, each with the header of the auth answer that it is copied from.' }
  haproxy-haptic.org/auth-refusal-headers: { feature: route.externalAuth.refusalHeaders, type: header-name, list: commas, syntax: list-or-none, needs: [auth-url], doc: 'The client gets every refusal with its status, its body and these headers. With `-`, a plain 403.' }
  haproxy-haptic.org/auth-error-status: { feature: route.externalAuth.errorStatus, type: int, min: 400, max: 599, needs: [auth-url], doc: The status when the service fails; 500 by default. }
  haproxy-haptic.org/auth-cookies: { feature: route.externalAuth.cookies, type: enum, enum: [success, always], needs: [auth-url], doc: Which responses carry the Set-Cookie of the service. }
  haproxy-haptic.org/auth-except-paths: { feature: route.externalAuth.exceptPaths, type: path, list: commas, needs: [auth-url], doc: Requests whose path begins with one of these need no authentication. }
  haproxy-haptic.org/auth-cache-key: { feature: route.externalAuth.cache.key, type: string, syntax: variables, needs: [auth-url], doc: 'Remembers answers by this key, such as `$http_authorization`.' }
  haproxy-haptic.org/auth-cache-duration: { feature: route.externalAuth.cache.durations, type: string, list: commas, pattern: '([1-5]\d\d +)*\w+', accepts: statuses and a duration such as "200 401 5m", default: 200 202 401 5m, syntax: durations-by-status, security: true, needs: [auth-cache-key], doc: How long answers are remembered. }

  # Limits
  haproxy-haptic.org/rate-limit: { feature: route.limits.rates, type: string, list: lines, pattern: '[1-9]\d{0,8}/[\w.]+( burst \d{1,9})?( by \S+)?( shared)?', accepts: 'a rate such as "10/s", "100/5m", "10/s burst 50" or "1000/h by consumer shared"', syntax: rates, security: true, doc: 'Up to four limits for the requests of each client. Each HAProxy pod counts for itself, unless the limit is `shared`.' }
  haproxy-haptic.org/rate-limit-requests: { feature: route.limits.rates, type: int, min: 1, max: 10000000, syntax: shared-rate, security: true, doc: 'A shared limit: the requests of each client in a period, over all pods.' }
  haproxy-haptic.org/rate-limit-period: { feature: route.limits, type: duration, min: 1, max: 86400000, syntax: none, security: true, doc: 'The period of `rate-limit-requests`; 1s by default.' }
  haproxy-haptic.org/rate-limit-burst: { feature: route.limits, type: int, min: 1, max: 10000000, syntax: none, security: true, doc: 'How many requests of `rate-limit-requests`, or without it of `rate-limit`, may arrive at once; all by default.' }
  haproxy-haptic.org/rate-limit-key: { feature: route.limits, type: string, list: commas, pattern: 'ip|consumer|host|path|route|header:[\w.-]+|claim:\S+', accepts: 'ip, consumer, claim:NAME, header:NAME, host, path or route', syntax: none, security: true, doc: 'What tells clients apart for `rate-limit-requests`, or without it for `rate-limit`; `ip` by default. A request without the key counts by its address.' }
  haproxy-haptic.org/limit-headers: { feature: route.limits.headers, type: enum, enum: [always, refusals, never], needs: [rate-limit, rate-limit-requests, concurrency-limit], doc: 'The responses that get `RateLimit` headers. By default all if a limit is shared or has a key, else refusals. `never` also leaves out `Retry-After`.' }
  haproxy-haptic.org/concurrency-limit: { feature: route.limits.concurrent, type: int, min: 1, max: 1000000, security: true, doc: The most requests in progress of each client. }
  haproxy-haptic.org/limit-exempt: { feature: route.limits.exempt, type: cidr-list, aliases: [rate-limit-allowlist], needs: [rate-limit, rate-limit-requests, concurrency-limit], doc: Clients without limits. }
  haproxy-haptic.org/limit-status: { feature: route.limits.status, type: int, min: 200, max: 599, aliases: [rate-limit-status-code], needs: [rate-limit, rate-limit-requests, concurrency-limit], doc: The status beyond a limit; 429 by default. }
  haproxy-haptic.org/max-body-size: { feature: route.maxBody.bytes, type: size, appliesTo: [ingress, service], doc: Larger request bodies get 413. 0 is no limit. }
  haproxy-haptic.org/max-body-declared-only: { feature: route.maxBody.declaredOnly, type: bool, appliesTo: [ingress, service], needs: [max-body-size], doc: Compares only Content-Length with the limit. }
  haproxy-haptic.org/bandwidth: { feature: route.bandwidth, type: size, min: 1, doc: Bytes per second of each response. }

  # CORS
  haproxy-haptic.org/cors-origins: { feature: route.cors.origins, type: string, list: commas, pattern: '\*|-|null|[a-z][a-z0-9+.-]*://[\w*.-]+(:\d+)?', accepts: '*, - or scheme://host[:port]', syntax: list-or-none, doc: 'Switches CORS on for these origins. In a host, `*` is one label and `**` several. `-` is none.' }
  haproxy-haptic.org/cors-origin-regexes: { feature: route.cors.originRegexes, type: regex, list: lines, needs: [cors-origins], doc: 'Further origins. Anchor the expressions with `^` and `$`.' }
  haproxy-haptic.org/cors-methods: { feature: route.cors.methods, type: header-name, list: commas, accepts: a method or *, default: 'GET, HEAD, POST, PUT, PATCH, DELETE', needs: [cors-origins], doc: Access-Control-Allow-Methods. }
  haproxy-haptic.org/cors-headers: { feature: route.cors.headers, type: header-name, list: commas, default: 'Authorization, Content-Type', needs: [cors-origins], doc: Access-Control-Allow-Headers. }
  haproxy-haptic.org/cors-expose-headers: { feature: route.cors.expose, type: header-name, list: commas, needs: [cors-origins], doc: Access-Control-Expose-Headers. }
  haproxy-haptic.org/cors-credentials: { feature: route.cors.credentials, type: bool, needs: [cors-origins], doc: Access-Control-Allow-Credentials. }
  haproxy-haptic.org/cors-max-age: { feature: route.cors.maxAgeSeconds, type: int, min: 0, max: 2147483647, needs: [cors-origins], doc: 'Access-Control-Max-Age, in seconds.' }
  haproxy-haptic.org/cors-preflight: { feature: route.cors.preflight, type: enum, enum: [standard, allowed, all, none], needs: [cors-origins], doc: 'Which OPTIONS requests HAProxy answers: preflights (the default), those of allowed origins, all, or none.' }
  haproxy-haptic.org/cors-all-headers: { feature: route.cors.allHeaders, type: bool, needs: [cors-origins], doc: Sends the headers of a preflight with every response. }
  haproxy-haptic.org/cors-without-origin: { feature: route.cors.withoutOrigin, type: bool, needs: [cors-origins], doc: 'With the origin `*`, requests without Origin get the headers too.' }

  # Headers
  haproxy-haptic.org/request-headers: { feature: route.requestHeaders, type: header-map, syntax: set-headers, appliesTo: [ingress, service], doc: Sets headers of the request. }
  haproxy-haptic.org/request-headers-add: { feature: route.requestHeaders, type: header-map, syntax: add-headers, appliesTo: [ingress, service], doc: Adds headers to the request. }
  haproxy-haptic.org/request-headers-remove: { feature: route.requestHeaders, type: header-name, list: commas, syntax: remove-headers, appliesTo: [ingress, service], security: true, doc: Removes headers of the request. }
  haproxy-haptic.org/response-headers: { feature: route.responseHeaders, type: header-map, syntax: set-headers, appliesTo: [ingress, service], doc: Sets headers of the response. }
  haproxy-haptic.org/response-headers-add: { feature: route.responseHeaders, type: header-map, syntax: add-headers, appliesTo: [ingress, service], doc: Adds headers to the response. }
  haproxy-haptic.org/response-headers-remove: { feature: route.responseHeaders, type: header-name, list: commas, syntax: remove-headers, appliesTo: [ingress, service], doc: Removes headers of the response. }
  haproxy-haptic.org/upstream-host: { feature: route.requestHeaders, type: string, pattern: '[\w.:${}\[\]-]+', accepts: a host with or without a port, syntax: host-header, appliesTo: [ingress, service], doc: The header Host that the application gets. }
  haproxy-haptic.org/proxy-headers: { feature: route.proxyHeaders, type: bool, doc: 'Sets X-Real-IP, X-Request-ID and X-Forwarded-* as ingress-nginx does, and removes Proxy and headers with `_` in their names.' }
  haproxy-haptic.org/forwarded-for: { feature: backend.forwardedFor, type: bool, appliesTo: [ingress, service], doc: False adds no X-Forwarded-For. }
  haproxy-haptic.org/hsts: { feature: route.hsts, type: string, pattern: 'off|max-age=\d+(; ?\w+)*', accepts: a value such as "max-age=63072000; includeSubDomains" or "off", syntax: empty-if-off, doc: 'Strict-Transport-Security over TLS. Replaces `settings.ssl.hsts`.' }
  haproxy-haptic.org/rewrite-location: { feature: route.locationRewrite, type: string, pattern: '[^~ ]\S* +\S+', accepts: 'the old text, a blank and the new text', syntax: replacement, doc: Replaces the start of the header Location. }
  haproxy-haptic.org/rewrite-cookie-domain: { feature: route.cookieDomain, type: string, pattern: '[^~ ]\S* +\S+', accepts: 'the old text, a blank and the new text', syntax: replacement, doc: Replaces the Domain of Set-Cookie. }
  haproxy-haptic.org/rewrite-cookie-path: { feature: route.cookiePath, type: string, pattern: '[^~ ]\S* +\S+', accepts: 'the old text, a blank and the new text', syntax: replacement, doc: Replaces the start of the Path of Set-Cookie. }

  # Cache
  haproxy-haptic.org/cache-enable: { feature: route.cache, type: bool, syntax: switch, doc: 'Keeps responses with the status 200 in each HAProxy pod, as their `Cache-Control` allows.' }
  haproxy-haptic.org/cache-ttl: { feature: route.cache.ttl, type: string, pattern: 'auto|\d\w*', accepts: 'seconds, a duration or "auto"', syntax: lifetime, needs: [cache-enable], doc: 'The longest life of a response, and the life of one that names none. With `auto`, the default, only responses that name their life are kept.' }
  haproxy-haptic.org/cache-key: { feature: route.cache.key, type: string, list: commas, needs: [cache-enable], doc: 'Further parts of the key: `header:NAME`, `cookie:NAME`, `src`, or `consumer`, which gives each login and each set of credentials its own entries.' }
  haproxy-haptic.org/cache-exclude-paths: { feature: route.cache.excludePaths, type: string, list: commas, needs: [cache-enable], doc: Requests whose path begins with one of these pass the cache by. }
  haproxy-haptic.org/cache-exclude-content-types: { feature: route.cache.excludeContentTypes, type: string, list: commas, needs: [cache-enable], doc: Responses of these types are not kept. }
  haproxy-haptic.org/cache-max-object-size: { feature: route.cache.maxObjectSize, type: size, min: 1, needs: [cache-enable], doc: Responses with a larger Content-Length are not kept. }
  haproxy-haptic.org/cache-strip-set-cookie: { feature: route.cache.stripSetCookie, type: bool, needs: [cache-enable], doc: 'Keeps responses with Set-Cookie, and removes that header from them. Not for paths that start a session.' }
  haproxy-haptic.org/cache-purge: { feature: route.cache.purge, type: string, needs: [cache-enable], doc: 'A new text, such as the time or a version, empties the cache of the Ingress in all pods.' }

  # Canaries and mirrors
  haproxy-haptic.org/canary: { feature: rules.canary.enabled, type: bool, doc: 'The Ingress gets a part of the requests of the one with the same host, path and namespace, whose annotations apply.' }
  haproxy-haptic.org/canary-header: { feature: rules.canary.header, type: header-name, needs: [canary], doc: 'A header whose value `always` or `never` decides first.' }
  haproxy-haptic.org/canary-header-value: { feature: rules.canary.headerValue, type: string, pattern: '.{1,500}', accepts: up to 500 characters, needs: [canary-header], doc: 'The value that chooses the canary, instead of `always` and `never`.' }
  haproxy-haptic.org/canary-header-regex: { feature: rules.canary.headerRegex, type: regex, unless: [canary-header-value], needs: [canary-header], doc: Values that contain this expression choose the canary. }
  haproxy-haptic.org/canary-cookie: { feature: rules.canary.cookie, type: cookie-name, needs: [canary], doc: 'A cookie whose value `always` or `never` decides after the header.' }
  haproxy-haptic.org/canary-weight: { feature: rules.canary.weight, type: int, min: 0, max: 1000000, default: 0, needs: [canary], doc: The canary's share of the requests that no header or cookie assigns. }
  haproxy-haptic.org/canary-weight-total: { feature: rules.canary.total, type: int, min: 1, max: 1000000, default: 100, needs: [canary], doc: The weight of all requests. }
  haproxy-haptic.org/canary-sticky: { feature: rules.canary.sticky, type: bool, default: true, needs: [canary], doc: 'With `cookie` on the main Ingress, a client stays on the side that the weight chose, until the weight is 0 or the total.' }
  haproxy-haptic.org/pod-groups: { feature: rules.podGroups.groups, type: string, list: commas, pattern: '[\w./-]{1,316}=[\w.-]{1,63}=\d{1,6}', accepts: label=value=weight, syntax: pod-groups, appliesTo: [ingress, service], doc: 'Divides the requests between groups of pods. Needs a watch `pods`.' }
  haproxy-haptic.org/pod-groups-per-pod: { feature: rules.podGroups.perPod, type: bool, appliesTo: [ingress, service], needs: [pod-groups], doc: 'Each pod has the weight of its group, up to 256.' }
  haproxy-haptic.org/pod-groups-header: { feature: rules.podGroups.header, type: header-name, appliesTo: [ingress, service], needs: [pod-groups], doc: A header that chooses a group by the value of its label. }
  haproxy-haptic.org/pod-groups-cookie: { feature: rules.podGroups.cookie, type: cookie-name, appliesTo: [ingress, service], needs: [pod-groups], doc: A cookie that chooses a group by the value of its label. }
  haproxy-haptic.org/mirror: { feature: route.mirrors, type: url, syntax: mirror, doc: 'Gets a copy of each request. End it with `$request_uri` to keep path and query. Hosts as in `auth-url`.' }
  haproxy-haptic.org/mirror-host: { feature: route.mirrors, type: host, syntax: none, doc: The header Host of the copies. }
  haproxy-haptic.org/mirror-percent: { feature: route.mirrors, type: percent, syntax: none, doc: The part of the requests that is copied. }
  haproxy-haptic.org/mirror-body: { feature: route.mirrors, type: bool, syntax: none, doc: False leaves the body out of the copies. }

  # Time-outs and retries
  haproxy-haptic.org/timeout-server: { feature: route.timeouts.server, type: duration, min: 1, appliesTo: [ingress, service], doc: The longest silence of the application; then 504. }
  haproxy-haptic.org/timeout-request: { feature: route.timeouts.request, type: duration, min: 1, appliesTo: [ingress, service], doc: The longest silence of the application over all retries. }
  haproxy-haptic.org/timeout-tunnel: { feature: route.timeouts.tunnel, type: duration, min: 1, appliesTo: [ingress, service], doc: The longest silence of a WebSocket. }
  haproxy-haptic.org/timeout-connect: { feature: backend.timeouts.connect, type: duration, min: 1, appliesTo: [ingress, service], doc: The time to connect to a pod. }
  haproxy-haptic.org/timeout-queue: { feature: backend.timeouts.queue, type: duration, min: 1, appliesTo: [ingress, service], doc: The longest wait for a free connection; then 503. }
  haproxy-haptic.org/timeout-check: { feature: backend.timeouts.check, type: duration, min: 1, appliesTo: [ingress, service], doc: The time for the answer to a health check. }
  haproxy-haptic.org/timeout-server-fin: { feature: backend.timeouts.serverFin, type: duration, min: 1, appliesTo: [ingress, service], doc: The longest silence of the application on a half-closed connection. }
  haproxy-haptic.org/retries: { feature: backend.retry.retries, type: int, min: 0, max: 10, appliesTo: [ingress, service], doc: Attempts after the first one; 3 by default. }
  haproxy-haptic.org/retry-on: { feature: backend.retry.on, type: enum, enum: [connect, reset, timeout, invalid, '401', '403', '404', '408', '425', '429', '500', '501', '502', '503', '504'], list: commas, syntax: numbers, appliesTo: [ingress, service], doc: 'The failures after which another pod is tried; `connect` by default.' }
  haproxy-haptic.org/retry-non-idempotent: { feature: backend.retry.nonIdempotent, type: bool, appliesTo: [ingress, service], doc: 'Also repeats POST, PATCH and LOCK requests that a pod has got.' }

  # Balance and affinity
  haproxy-haptic.org/balance: { feature: backend.balance, type: string, pattern: 'roundrobin|leastconn|random|first|uri( [\w-]+)+', accepts: 'roundrobin, leastconn, random, first, or uri with depth N, len N, whole or path-only', unless: [balance-hash], appliesTo: [ingress, service], doc: How a pod is chosen. }
  haproxy-haptic.org/balance-hash: { feature: backend.balance.hash, type: string, syntax: variables, appliesTo: [ingress, service], doc: 'Chooses a pod by a consistent hash of this text, such as `$remote_addr`.' }
  haproxy-haptic.org/cookie: { feature: backend.cookie.name, type: cookie-name, appliesTo: [ingress, service], doc: Keeps a client on its pod by a cookie of this name. }
  haproxy-haptic.org/cookie-mode: { feature: backend.cookie.mode, type: enum, enum: [insert, prefix, rewrite], appliesTo: [ingress, service], needs: [cookie], doc: '`prefix` and `rewrite` change a cookie of the application.' }
  haproxy-haptic.org/cookie-value: { feature: backend.cookie.value, type: enum, enum: [hash, name], appliesTo: [ingress, service], needs: [cookie], doc: "A hash of the pod's address (the default), or its name." }
  haproxy-haptic.org/cookie-path: { feature: backend.cookie.path, type: path, appliesTo: [ingress, service], needs: [cookie], doc: The attribute Path. }
  haproxy-haptic.org/cookie-path-of-rule: { feature: rules.cookie.pathOfRule, type: bool, appliesTo: [ingress, service], needs: [cookie], doc: 'Without `cookie-path`, Path is the path of the rule.' }
  haproxy-haptic.org/cookie-domain: { feature: backend.cookie.domains, type: string, list: commas, pattern: '[\w.-]{1,253}', accepts: a domain, appliesTo: [ingress, service], needs: [cookie], doc: The attribute Domain. }
  haproxy-haptic.org/cookie-domains-of-rules: { feature: rules.cookie.domainsOfRules, type: bool, appliesTo: [ingress, service], needs: [cookie], doc: 'Without `cookie-domain`, each host of the Ingress is a Domain.' }
  haproxy-haptic.org/cookie-max-age: { feature: backend.cookie.maxAgeSeconds, type: int, min: 0, max: 2147483647, appliesTo: [ingress, service], needs: [cookie], doc: 'The attribute Max-Age, in seconds.' }
  haproxy-haptic.org/cookie-same-site: { feature: backend.cookie.sameSite, type: enum, enum: [None, Lax, Strict], appliesTo: [ingress, service], needs: [cookie], doc: The attribute SameSite. }
  haproxy-haptic.org/cookie-http-only: { feature: backend.cookie.httpOnly, type: bool, default: true, appliesTo: [ingress, service], needs: [cookie], doc: The attribute HttpOnly. }
  haproxy-haptic.org/cookie-secure: { feature: backend.cookie.secure, type: enum, enum: ['true', 'false', tls], default: tls, syntax: bool-or-word, appliesTo: [ingress, service], needs: [cookie], doc: 'The attribute Secure. `tls`: in responses over TLS.' }
  haproxy-haptic.org/cookie-options: { feature: backend.cookie.options, type: enum, enum: [indirect, nocache, postonly, preserve, '-'], list: commas, syntax: list-or-none, appliesTo: [ingress, service], needs: [cookie], doc: "Options of HAProxy's `cookie`; `-` is none." }
  haproxy-haptic.org/cookie-max-idle: { feature: backend.cookie.maxIdle, type: duration, min: 1000, appliesTo: [ingress, service], needs: [cookie], doc: A cookie that was unused for so long is ignored. }
  haproxy-haptic.org/cookie-max-life: { feature: backend.cookie.maxLife, type: duration, min: 1000, appliesTo: [ingress, service], needs: [cookie], doc: A cookie older than this is ignored. }
  haproxy-haptic.org/cookie-change-on-failure: { feature: backend.cookie.changeOnFailure, type: bool, appliesTo: [ingress, service], needs: [cookie], doc: 'False keeps a client on a pod that refuses connections, until checks take it out.' }

  # Connections to the application
  haproxy-haptic.org/backend-protocol: { feature: backend.protocol, type: enum, enum: [http1, http2, fastcgi], appliesTo: [ingress, service], doc: 'The protocol of the pods; `http2` for gRPC. Replaces `appProtocol`.' }
  haproxy-haptic.org/backend-tls: { feature: backend.tls, type: bool, syntax: switch, appliesTo: [ingress, service], security: true, doc: 'Connects with TLS. Only `backend-tls-ca-secret` makes HAProxy verify the pods.' }
  haproxy-haptic.org/backend-tls-for-https-only: { feature: rules.tlsForHttpsOnly, type: bool, appliesTo: [ingress, service], needs: [backend-tls], doc: Requests that came without TLS go to the pods without TLS. }
  haproxy-haptic.org/backend-tls-ca-secret: { feature: backend.tls, type: secret-ref, syntax: server-authorities, appliesTo: [ingress, service], security: true, needs: [backend-tls], doc: "The authorities of the pods' certificates, in the key `ca.crt` or else `tls.crt`. `ca.crl` may list revoked ones." }
  haproxy-haptic.org/backend-tls-secret: { feature: backend.tls.clientCertificate, type: secret-ref, syntax: key-pair, appliesTo: [ingress, service], security: true, needs: [backend-tls], doc: The certificate that HAProxy shows to the pods. }
  haproxy-haptic.org/backend-tls-sni: { feature: backend.tls.sni, type: string, pattern: '\$host|[\w.-]{1,253}', accepts: a host name or $host, syntax: sni, appliesTo: [ingress, service], security: true, needs: [backend-tls], doc: The server name to send and to verify. }
  haproxy-haptic.org/backend-tls-verify-host: { feature: backend.tls.verifyHost, type: host, appliesTo: [ingress, service], security: true, needs: [backend-tls-ca-secret], doc: The name to verify if none is sent. }
  haproxy-haptic.org/backend-tls-min-version: { feature: backend.tls.minVersion, type: enum, enum: [TLSv1.0, TLSv1.1, TLSv1.2, TLSv1.3], appliesTo: [ingress, service], security: true, needs: [backend-tls], doc: The lowest TLS version towards the pods. }
  haproxy-haptic.org/backend-tls-max-version: { feature: backend.tls.maxVersion, type: enum, enum: [TLSv1.0, TLSv1.1, TLSv1.2, TLSv1.3], appliesTo: [ingress, service], needs: [backend-tls], doc: The highest TLS version towards the pods. }
  haproxy-haptic.org/backend-tls-ciphers: { feature: backend.tls.ciphers, type: string, pattern: '[\w:+!@=.-]+', accepts: a cipher list of OpenSSL, syntax: ciphers, appliesTo: [ingress, service], needs: [backend-tls], doc: Ciphers up to TLS 1.2 towards the pods. }
  haproxy-haptic.org/backend-tls-cipher-suites: { feature: backend.tls.cipherSuites, type: string, pattern: '(TLS_(AES_128_(GCM|CCM|CCM_8)_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256)(:|$))+', accepts: names such as TLS_AES_128_GCM_SHA256 with colons between them, appliesTo: [ingress, service], needs: [backend-tls], doc: Ciphers of TLS 1.3 towards the pods. }
  haproxy-haptic.org/fastcgi-index: { feature: backend.fastcgi.index, type: string, pattern: '[\w.-]+', accepts: a file name, appliesTo: [ingress, service], doc: The script for paths that end with a slash. }
  haproxy-haptic.org/fastcgi-parameters: { feature: backend.fastcgi.parameters, type: header-map, syntax: parameters, appliesTo: [ingress, service], doc: Parameters of FastCGI. }
  haproxy-haptic.org/fastcgi-section: { feature: backend.fastcgiSection, type: string, syntax: fastcgi-section, appliesTo: [ingress, service], doc: 'A section `fcgi-app` of `settings.annotations.fastcgiSections`, in place of index and parameters.' }
  haproxy-haptic.org/proxy-protocol: { feature: backend.proxyProtocol, type: enum, enum: [v1, v2, v2-ssl, v2-ssl-cn], appliesTo: [ingress, service], doc: Sends the PROXY protocol to the pods. }
  haproxy-haptic.org/cluster-ip: { feature: backend.clusterIp, type: bool, appliesTo: [ingress, service], doc: Sends requests to the cluster IP of the Service instead of its endpoints. }
  haproxy-haptic.org/max-connections: { feature: backend.maxConnections, type: int, min: 1, max: 1000000, appliesTo: [ingress, service], doc: Connections from each HAProxy pod to each pod. Further requests wait. }
  haproxy-haptic.org/max-queue: { feature: backend.maxQueue, type: int, min: 1, max: 1000000, appliesTo: [ingress, service], doc: 'Requests that wait for the pod of their cookie or hash. Further ones go to any pod.' }
  haproxy-haptic.org/queue-limit: { feature: backend.queueLimit, type: int, min: 1, max: 1000000, appliesTo: [ingress, service], needs: [max-connections], doc: Requests that may wait in each HAProxy pod. Further ones get 503 at once. }
  haproxy-haptic.org/eject-after: { feature: backend.ejection.errors, type: int, min: 1, max: 1000, appliesTo: [ingress, service], doc: 'Takes a pod out of the balance after this many answers from 500 on in a row. While all pods are out, all get requests.' }
  haproxy-haptic.org/eject-for: { feature: backend.ejection.duration, type: duration, min: 1000, max: 3600000, appliesTo: [ingress, service], needs: [eject-after], doc: How long such a pod stays out; 30s by default. }
  haproxy-haptic.org/slow-start: { feature: backend.slowStart, type: duration, min: 1000, max: 3600000, appliesTo: [ingress, service], doc: The time in which a new or returning pod grows to its full share of the requests. }
  haproxy-haptic.org/server-weight: { feature: backend.weight, type: int, min: 0, max: 256, appliesTo: [ingress, service], doc: 'The weight of each pod, which an agent check may change.' }
  haproxy-haptic.org/source-address: { feature: backend.sourceAddress, type: string, pattern: '[\da-fA-F.:]+', accepts: an IP address, appliesTo: [ingress, service], doc: The address that connections to the pods come from. }
  haproxy-haptic.org/keep-alive: { feature: backend.keepAlive, type: bool, appliesTo: [ingress, service], doc: False closes the connection to the pod after each response. }
  haproxy-haptic.org/abort-on-close: { feature: backend.abortOnClose, type: bool, appliesTo: [ingress, service], doc: Drops a waiting request whose client has gone. }
  haproxy-haptic.org/buffer-request: { feature: route.bufferRequest, type: bool, appliesTo: [ingress, service], doc: 'Waits for the body, up to one buffer, before a pod gets the request.' }
  haproxy-haptic.org/compress: { feature: backend.compress, type: string, list: commas, pattern: '[\w.+-]+/[\w.+-]*', accepts: a content type, appliesTo: [ingress, service], doc: Compresses responses of these types with gzip. }
  haproxy-haptic.org/compress-enable: { feature: backend.compress, type: bool, syntax: compressed-types, unless: [compress], appliesTo: [ingress, service], doc: 'Compresses text, JSON, JavaScript, XML and SVG with gzip.' }
  haproxy-haptic.org/compress-types: { feature: backend.compress, type: string, list: commas, pattern: '[\w.+-]+/[\w.+-]*', accepts: a content type, syntax: none, appliesTo: [ingress, service], doc: Replaces the types of `compress-enable`. }
  haproxy-haptic.org/compress-algorithm: { feature: backend.compress, type: enum, enum: [gzip], syntax: none, needs: [compress-enable], appliesTo: [ingress, service], doc: The only algorithm. }
  haproxy-haptic.org/backend-snippet: { feature: backend.snippet, type: text, list: lines, syntax: snippet, appliesTo: [ingress, service], security: true, doc: "Lines of HAProxy's configuration for the backend. Needs `settings.features.snippets`." }

  # Health checks
  haproxy-haptic.org/health-check: { feature: backend.healthCheck, type: bool, syntax: switch-or-false, appliesTo: [ingress, service], doc: Checks the pods every two seconds; any other `health-check-` annotation does so too. False ends all checks. }
  haproxy-haptic.org/health-check-interval: { feature: backend.healthCheck.interval, type: duration, min: 100, appliesTo: [ingress, service], doc: The time between checks. }
  haproxy-haptic.org/health-check-rise: { feature: backend.healthCheck.rise, type: int, min: 1, max: 100, appliesTo: [ingress, service], doc: Good checks until a pod gets requests again. }
  haproxy-haptic.org/health-check-fall: { feature: backend.healthCheck.fall, type: int, min: 1, max: 100, appliesTo: [ingress, service], doc: Failed checks until a pod gets no requests. }
  haproxy-haptic.org/health-check-port: { feature: backend.healthCheck.port, type: port, appliesTo: [ingress, service], doc: The port of the checks. }
  haproxy-haptic.org/health-check-address: { feature: backend.healthCheck.address, type: string, pattern: '[\da-fA-F.:]+', accepts: an IP address, syntax: outside-address, appliesTo: [ingress, service], doc: 'The address of the checks. Needs `settings.externalNames`.' }
  haproxy-haptic.org/health-check-path: { feature: backend.healthCheck.http.uri, type: path, appliesTo: [ingress, service], doc: 'Checks by a request, which must get 2xx or 3xx.' }
  haproxy-haptic.org/health-check-method: { feature: backend.healthCheck.http.method, type: string, pattern: '[A-Z]{1,20}', accepts: a method, appliesTo: [ingress, service], needs: [health-check-path], doc: The method of the checks. }
  haproxy-haptic.org/health-check-host: { feature: backend.healthCheck.http.host, type: host, appliesTo: [ingress, service], needs: [health-check-path], doc: The header Host of the checks. }
  haproxy-haptic.org/agent-check-port: { feature: backend.agentCheck.port, type: port, appliesTo: [ingress, service], doc: Asks an agent at this port of each pod for its state and weight. }
  haproxy-haptic.org/agent-check-address: { feature: backend.agentCheck.address, type: string, pattern: '[\da-fA-F.:]+', accepts: an IP address, syntax: outside-address, appliesTo: [ingress, service], needs: [agent-check-port], doc: 'The address of the agent. Needs `settings.externalNames`.' }
  haproxy-haptic.org/agent-check-interval: { feature: backend.agentCheck.interval, type: duration, min: 100, appliesTo: [ingress, service], needs: [agent-check-port], doc: The time between agent checks. }
  haproxy-haptic.org/agent-check-send: { feature: backend.agentCheck.send, type: string, appliesTo: [ingress, service], needs: [agent-check-port], doc: Text that the agent gets. }

  # TLS of the hosts
  haproxy-haptic.org/ssl-passthrough: { feature: tls.passthrough, type: bool, security: true, doc: 'Passes TLS connections on to the pods without decrypting them. Access rules cannot apply, and close the host.' }
  haproxy-haptic.org/ssl-passthrough-http-port: { feature: rules.plainPort, type: port, needs: [ssl-passthrough], doc: 'The port of the Service for plain requests, which are otherwise redirected to https.' }
  haproxy-haptic.org/ssl-min-version: { feature: tls.minVersion, type: enum, enum: [TLSv1.0, TLSv1.1, TLSv1.2, TLSv1.3], security: true, doc: The lowest TLS version for the hosts. }
  haproxy-haptic.org/ssl-max-version: { feature: tls.maxVersion, type: enum, enum: [TLSv1.0, TLSv1.1, TLSv1.2, TLSv1.3], doc: The highest TLS version for the hosts. }
  haproxy-haptic.org/ssl-ciphers: { feature: tls.ciphers, type: string, pattern: '[\w:+!@=.-]+', accepts: a cipher list of OpenSSL, syntax: ciphers, doc: Ciphers up to TLS 1.2 for the hosts. }
  haproxy-haptic.org/ssl-cipher-suites: { feature: tls.cipherSuites, type: string, pattern: '(TLS_(AES_128_(GCM|CCM|CCM_8)_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256)(:|$))+', accepts: names such as TLS_AES_128_GCM_SHA256 with colons between them, doc: Ciphers of TLS 1.3 for the hosts. }
  haproxy-haptic.org/ssl-alpn: { feature: tls.alpn, type: string, pattern: '[\w/.-]+(,[\w/.-]+)*', accepts: 'protocols such as h2,http/1.1', doc: The protocols that the hosts offer. }
  haproxy-haptic.org/client-ca-secret: { feature: tls.clientCertificates, type: secret-ref, syntax: client-authorities, security: true, doc: 'Asks clients of the hosts for a certificate of the authorities in the key `ca.crt`. `ca.crl` may list revoked ones.' }
  haproxy-haptic.org/client-verify: { feature: tls.clientCertificates.verify, type: enum, enum: [required, optional, any], default: required, security: true, needs: [client-ca-secret], doc: '`optional` also admits clients without a certificate, `any` also those with an invalid one.' }
  haproxy-haptic.org/client-subject: { feature: tls.clientCertificates.subject, type: regex, security: true, needs: [client-ca-secret], doc: Clients whose subject does not contain this expression get 403. }
  haproxy-haptic.org/client-certificate-forward: { feature: tls.clientCertificates.forward, type: bool, needs: [client-ca-secret], doc: Sends the certificate to the application as ssl-client-cert. }
  haproxy-haptic.org/client-error-page: { feature: tls.clientCertificates.errorPage, type: string, pattern: '(/|https?://)[!-~]*', accepts: a URL or a path, needs: [client-ca-secret], doc: Redirects refused clients. }
  haproxy-haptic.org/client-error-code: { feature: tls.clientCertificates.errorStatus, type: enum, enum: ['302', '303'], syntax: number, needs: [client-error-page], doc: The status of the redirect to `client-error-page`. }
  haproxy-haptic.org/client-page-421: { feature: tls.clientCertificates.pages.421, type: text, syntax: page, needs: [client-ca-secret], doc: 'The answer to a request on a connection for another host, in the form of `error-page-400`.' }
  haproxy-haptic.org/client-page-495: { feature: tls.clientCertificates.pages.495, type: text, syntax: page, needs: [client-ca-secret], doc: 'The answer to an invalid client certificate, in the form of `error-page-400`.' }
  haproxy-haptic.org/client-page-496: { feature: tls.clientCertificates.pages.496, type: text, syntax: page, needs: [client-ca-secret], doc: 'The answer to a missing client certificate, in the form of `error-page-400`.' }
  haproxy-haptic.org/client-x-ssl-headers: { feature: tls.clientCertificates.xSslHeaders, type: bool, syntax: switch, needs: [client-ca-secret], doc: 'Sends X-SSL-Client-CN, -DN and -SHA1 to the application. Refused clients get 495 or 496 instead of 400.' }
  haproxy-haptic.org/client-x-ssl-certificate: { feature: tls.clientCertificates.xSslHeaders.certificate, type: bool, needs: [client-x-ssl-headers], doc: Also sends X-SSL-Client-Cert. }
  haproxy-haptic.org/client-x-ssl-lower-case: { feature: tls.clientCertificates.xSslHeaders.lowerCase, type: bool, needs: [client-x-ssl-headers], doc: Writes fingerprints in lower case. }
  haproxy-haptic.org/client-x-ssl-sha2-bits: { feature: tls.clientCertificates.xSslHeaders.sha2Bits, type: enum, enum: ['224', '256', '384', '512'], syntax: number, needs: [client-x-ssl-headers], doc: Also sends X-SSL-Client-SHA2. }

  # TCP
  haproxy-haptic.org/tcp-port: { feature: backend.tcp.port, type: port, syntax: tcp-port, security: true, doc: 'The Service gets all connections of this port of `settings.annotations.tcpPorts`, and no requests.' }
  haproxy-haptic.org/tcp-accept-proxy: { feature: backend.tcp.acceptsProxy, type: bool, needs: [tcp-port], doc: 'Clients of that port begin with the PROXY protocol. Any client can then name any address, also for allow lists; `settings.proxyProtocol` trusts only listed networks.' }
  haproxy-haptic.org/tcp-snippet: { feature: backend.tcp.snippet, type: text, list: lines, syntax: snippet, security: true, needs: [tcp-port], doc: 'Lines for the frontend of that port. Needs `settings.features.snippets`.' }

  # Errors and logs
  haproxy-haptic.org/access-log: { feature: route.accessLog, type: bool, doc: False keeps the requests out of the access log. }
  haproxy-haptic.org/trace-percent: { feature: route.tracePercent, type: percent, doc: 'The share of requests that start a trace, while `settings.tracing.enabled` is set. With 0 the route has no spans.' }
  haproxy-haptic.org/log-capture: { feature: route.capture.texts, type: string, list: lines, syntax: lines-with-variables, doc: 'Texts for the field `capture` of the JSON log, such as `$http_user_agent`.' }
  haproxy-haptic.org/log-capture-length: { feature: route.capture.length, type: int, min: 1, max: 1024, needs: [log-capture], doc: The most bytes of each text of `log-capture`; 128 by default. }
  haproxy-haptic.org/fallback-service: { feature: route.fallback, type: service-ref, syntax: service, doc: Gets the requests while the Service of a rule has no endpoints. }
  haproxy-haptic.org/fallback-headers: { feature: route.fallbackHeaders, type: header-map, syntax: set-headers, needs: [fallback-service], doc: Further headers that the fallback gets. }
  haproxy-haptic.org/error-service: { feature: route.errorService.backend, type: service-ref, syntax: service, doc: 'A Service whose answer replaces responses with one of `error-statuses`.' }
  haproxy-haptic.org/error-service-default: { feature: route.errorService.backend, type: bool, syntax: default-backend, unless: [error-service], doc: 'Makes `settings.defaultBackend` the error service.' }
  haproxy-haptic.org/error-statuses: { feature: route.errorService.statuses, type: int, min: 400, max: 599, list: commas, default: '502, 503, 504', needs: [error-service, error-service-default], doc: The statuses that the error service replaces. }
  haproxy-haptic.org/error-service-own-only: { feature: route.errorService.ownOnly, type: bool, needs: [error-service, error-service-default], doc: 'Replaces only errors of HAProxy, not those of the application.' }
  haproxy-haptic.org/error-service-headers: { feature: route.errorService.headers, type: header-map, syntax: set-headers, needs: [error-service, error-service-default], doc: Further headers that the error service gets. }
  haproxy-haptic.org/error-page-400: { feature: route.errorPages.400, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 400: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-401: { feature: route.errorPages.401, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 401: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-403: { feature: route.errorPages.403, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 403: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-405: { feature: route.errorPages.405, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 405: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-407: { feature: route.errorPages.407, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 407: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-408: { feature: route.errorPages.408, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 408: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-410: { feature: route.errorPages.410, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 410: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-413: { feature: route.errorPages.413, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 413: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-425: { feature: route.errorPages.425, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 425: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-429: { feature: route.errorPages.429, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 429: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-500: { feature: route.errorPages.500, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 500: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-501: { feature: route.errorPages.501, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 501: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-502: { feature: route.errorPages.502, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 502: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-503: { feature: route.errorPages.503, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 503: a body, or headers, an empty line and a body." }
  haproxy-haptic.org/error-page-504: { feature: route.errorPages.504, type: text, syntax: page, appliesTo: [ingress, service], doc: "Replaces HAProxy's own 504: a body, or headers, an empty line and a body." }

testSettings:
  annotations: { useDefaults: false }

validationTests:
  # What a guard refuses must never be served. What it admits is served if the frontend runs features, as all but its first texts do.
  annotations-features:
    description: The guards of routes refuse and admit requests, and their other features take effect.
    buildsOn: ingress-routes
    httpResources:
      - url: 'https://issuer.test/.well-known/openid-configuration#issuer'
        content: '{"issuer": "https://issuer.test", "authorization_endpoint": "https://issuer.test/a", "token_endpoint": "https://issuer.test/t"}'
    settings:
      listeners: { i80: { bind: ':80' } }
      ingress: { listeners: [i80] }
      defaultBackend: ''
      ssl: { listeners: { i80-tls: { bind: ':443' } }, defaultCertificate: '' }
      annotations: { tcpPorts: { '61001': { namespace: shop, bind: ':61001' }, '61002': { namespace: shop, bind: ':61002' } } }
      # The address of the firewall leads to the test's own HAProxy, which gives no verdict.
      readiness: { bind: '127.0.0.1:8404' }
      features: { callTimeout: 10s, waf: { agent: '127.0.0.1:8404', timeout: 20ms } }
    fixtures:
      services:
        - { apiVersion: v1, kind: Service, metadata: { name: web, namespace: shop }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: down, namespace: shop }, spec: { ports: [{ port: 80 }] } }
      endpointslices:
        - apiVersion: discovery.k8s.io/v1
          kind: EndpointSlice
          metadata: { name: web-1, namespace: shop, labels: { kubernetes.io/service-name: web } }
          addressType: IPv4
          ports: [{ port: 8080 }]
          endpoints: [{ addresses: [10.0.0.1] }]
      annotationSecrets:
        # The API key of ann is "open".
        - { apiVersion: v1, kind: Secret, metadata: { name: clients, namespace: shop }, data: { client-id: c2hvcA==, client-secret: b3Blbg==, keys: b3Blbjphbm4=, pubkey.pem: LS0tLS1CRUdJTiBQVUJMSUMgS0VZLS0tLS0KTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFV0dWMHpXQ093VC92aGhDS09RUzNSL3Q4WHE3aQo5TSt3QmJzdjFidEppb0dMVHBqU2tNUnR5djhsY1I3dkEwNnI5QVhSWVRETmZNdG9QYVZGSXBnbVFnPT0KLS0tLS1FTkQgUFVCTElDIEtFWS0tLS0tCg== } }
        # The password of ann is "open".
        - { apiVersion: v1, kind: Secret, metadata: { name: users, namespace: shop }, data: { auth: YW5uOntTSEF9WDhmamkvL2dES1JxM1lrVVZHU2k2dmRaMWNJPQ== } }
        - { apiVersion: v1, kind: Secret, metadata: { name: authority, namespace: shop }, data: { ca.crt: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJvekNDQVVpZ0F3SUJBZ0lVRW1tSEdYZ0tmczZoUm5uRllHT3B5Y0ZYNjRvd0NnWUlLb1pJemowRUF3SXcKRkRFU01CQUdBMVVFQXd3SmMyaHZjQzUwWlhOME1DQVhEVEkyTVRJeU5ESXdNall6TkZvWUR6azVOall4TVRJNQpNakF5TmpNMFdqQVVNUkl3RUFZRFZRUUREQWx6YUc5d0xuUmxjM1F3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPClBRTUJCd05DQUFSbU5JZTBUVnBCb0s5V2Y4MDJ5WFQxM00vRXlnWWExcmhETVhzU2JsTWVpU25ZNnNFb2s4NFYKOFgvSjAzV0ZCNlZ3Wjd4Nk95VzJlV1FoK3RLQW5waFBvM1l3ZERBZEJnTlZIUTRFRmdRVURVZXROOG9QQjhHSQpGVkN6WDZ0akZ2R2t0TVl3SHdZRFZSMGpCQmd3Rm9BVURVZXROOG9QQjhHSUZWQ3pYNnRqRnZHa3RNWXdEd1lEClZSMFRBUUgvQkFVd0F3RUIvekFoQmdOVkhSRUVHakFZZ2dsemFHOXdMblJsYzNTQ0N5b3VjMmh2Y0M1MFpYTjAKTUFvR0NDcUdTTTQ5QkFNQ0Ewa0FNRVlDSVFDZ3FGWWU5L0hwSk1zZ0ZiS2pFVUo2cnVNaUszY0hkNjhnWGtGKwo0UG5Mc0FJaEFMeDBaN2FkRitVTXNOZy9rQnYyN1pManNWRW5ybFAyQ2NrQnVlM2FKc1NPCi0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K } }
      ingresses:
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: inside.test, http: &web { paths: [{ path: /, pathType: Prefix, backend: &backend { service: { name: web, port: { number: 80 } } } }] } }] },
            metadata: { name: inside, namespace: shop, annotations: { haproxy-haptic.org/allow-list: '127.0.0.0/8' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: inside.test, http: { paths: [{ path: /admin, pathType: Prefix, backend: *backend }] } }] },
            metadata: { name: inside-admin, namespace: shop, annotations: { haproxy-haptic.org/allow-list: '192.0.2.0/24' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: denied.test, http: *web }] },
            metadata: { name: denied, namespace: shop, annotations: { haproxy-haptic.org/deny-list: '127.0.0.0/8' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: invalid.test, http: *web }] },
            metadata: { name: invalid, namespace: shop, annotations: { haproxy-haptic.org/allow-list: 'nobody' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: password.test, http: *web }] },
            metadata: { name: password, namespace: shop, annotations: { haproxy-haptic.org/auth-secret: 'users' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: key.test, http: *web }] },
            metadata: { name: key, namespace: shop, annotations: { haproxy-haptic.org/api-key-secret: 'clients' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: token.test, http: *web }] },
            metadata: { name: token, namespace: shop, annotations: { haproxy-haptic.org/jwt-secret: 'clients', haproxy-haptic.org/jwt-audience: 'app' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: login.test, http: *web }] },
            metadata: { name: login, namespace: shop, annotations: { haproxy-haptic.org/oidc-secret: 'clients', haproxy-haptic.org/oidc-issuer: 'https://issuer.test' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: asked.test, http: *web }] },
            metadata: { name: asked, namespace: shop, annotations: { haproxy-haptic.org/auth-url: 'http://web.shop.svc/' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: refused.test, http: *web }] },
            metadata: { name: refused, namespace: shop, annotations: { haproxy-haptic.org/auth-url: 'http://password.test/' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: unanswered.test, http: *web }] },
            metadata: { name: unanswered, namespace: shop, annotations: { haproxy-haptic.org/auth-url: 'http://down.shop.svc/' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: rate.test, http: *web }] },
            metadata: { name: rate, namespace: shop, annotations: { haproxy-haptic.org/rate-limit: '1/h' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: small.test, http: *web }] },
            metadata: { name: small, namespace: shop, annotations: { haproxy-haptic.org/max-body-size: '10' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: rules.test, http: *web }] },
            metadata: { name: rules, namespace: shop, annotations: { haproxy-haptic.org/rules: 'respond 403 if $uri ~ ^/admin' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: firewall.test, http: *web }] },
            metadata: { name: firewall, namespace: shop, annotations: { haproxy-haptic.org/waf: 'deny' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: mutual.test, http: *web }] },
            metadata: { name: mutual, namespace: shop, annotations: { haproxy-haptic.org/client-ca-secret: 'authority' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: https.test, http: *web }] },
            metadata: { name: https, namespace: shop, annotations: { haproxy-haptic.org/https-redirect: 'always' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: moved.test, http: *web }] },
            metadata: { name: moved, namespace: shop, annotations: { haproxy-haptic.org/redirect: 'https://shop.test/new' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: edited.test, http: *web }] },
            metadata: { name: edited, namespace: shop, annotations: { haproxy-haptic.org/rewrite-regex: '^/api/(.*) /v2/$1', haproxy-haptic.org/response-headers: 'x-shop: open', haproxy-haptic.org/cors-origins: '*' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: relayed.test, http: *web }] },
            metadata: { name: relayed, namespace: shop, annotations: { haproxy-haptic.org/bandwidth: '10M', haproxy-haptic.org/cookie: 'pod' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: tcp-inside.test, http: *web }] },
            metadata: { name: tcp-inside, namespace: shop, annotations: { haproxy-haptic.org/tcp-port: '61001', haproxy-haptic.org/allow-list: '127.0.0.0/8' } } }
        - { apiVersion: networking.k8s.io/v1, kind: Ingress, spec: { ingressClassName: haptic, rules: [{ host: tcp-outside.test, http: *web }] },
            metadata: { name: tcp-outside, namespace: shop, annotations: { haproxy-haptic.org/tcp-port: '61002', haproxy-haptic.org/allow-list: '192.0.2.0/24' } } }
    assertions:
      - { type: haproxy_valid }
      - { type: routes, request: { host: inside.test, path: / }, expect: { served: true }, needs: &features { frontend: frontend-routed- } }
      - { type: routes, request: { host: inside.test, path: /admin }, expect: { served: false } }
      - { type: routes, request: { host: inside.test, path: '//%61dmin' }, expect: { served: false } }
      - { type: routes, request: { host: inside.test, path: '/admin;x' }, expect: { served: false } }
      - { type: routes, request: { host: inside.test, path: '/admin%2Fx' }, expect: { served: false } }
      - { type: routes, request: { host: denied.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: invalid.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: password.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: password.test, path: /, headers: { authorization: Basic YW5uOmd1ZXNz } }, expect: { served: false } }
      - { type: routes, request: { host: password.test, path: /, headers: { authorization: Basic YW5uOm9wZW4= } }, expect: { served: true }, needs: *features }
      - { type: routes, request: { host: key.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: key.test, path: /, headers: { x-api-key: guess } }, expect: { served: false } }
      - { type: routes, request: { host: key.test, path: /, headers: { x-api-key: open } }, expect: { served: true }, needs: *features }
      - { type: routes, request: { host: token.test, path: / }, expect: { served: false } }
      # With the algorithm "none", expired, and valid until 2100.
      - { type: routes, request: { host: token.test, path: /, headers: { authorization: Bearer eyJhbGciOiJub25lIn0.eyJpc3MiOiJodHRwczovL2xvZ2luLmV4YW1wbGUuY29tIiwiYXVkIjoiYXBwIiwic3ViIjoiYWRhIiwiZXhwIjo0MTAyNDQ0ODAwfQ. } }, expect: { served: false } }
      - { type: routes, request: { host: token.test, path: /, headers: { authorization: Bearer eyJhbGciOiJFUzI1NiJ9.eyJpc3MiOiJodHRwczovL2xvZ2luLmV4YW1wbGUuY29tIiwiYXVkIjoiYXBwIiwic3ViIjoiYWRhIiwiZXhwIjoxfQ.lWf7nCicc_5J1YUNIwW-VIm40RGKhWROrrLwm5K3ksN4Rm9t1s1XnjmWq2-OkEKUWk9GpB6NyPSuEX41w8USqQ } }, expect: { served: false } }
      - { type: routes, request: { host: token.test, path: /, headers: { authorization: Bearer eyJhbGciOiJFUzI1NiJ9.eyJpc3MiOiJodHRwczovL2xvZ2luLmV4YW1wbGUuY29tIiwiYXVkIjoiYXBwIiwic3ViIjoiYWRhIiwiZXhwIjo0MTAyNDQ0ODAwfQ.l-7tL6gjdouOsABZEN3L6DqXSrwrxlyOEig43UsnLDV1k43M0VVonLKibz90td949iUcUaSqUK6T5tSQnvvX_Q } }, expect: { served: true }, needs: *features }
      - { type: routes, request: { host: login.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: login.test, path: /oauth2/callback }, expect: { served: false } }
      - { type: routes, request: { host: asked.test, path: / }, expect: { served: true }, needs: *features }
      - { type: routes, request: { host: refused.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: unanswered.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: rate.test, path: / }, expect: { served: true }, needs: *features }
      - { type: routes, request: { host: rate.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: small.test, path: / }, expect: { served: true }, needs: *features }
      - { type: routes, request: { host: small.test, path: /, method: POST, headers: { content-length: '11' } }, expect: { served: false } }
      - { type: routes, request: { host: rules.test, path: / }, expect: { served: true }, needs: *features }
      - { type: routes, request: { host: rules.test, path: /admin }, expect: { served: false } }
      - { type: routes, request: { host: firewall.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: mutual.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: mutual.test, path: /, tls: true }, expect: { served: false }, needs: { frontend-bind-ssl: '' } }
      - { type: routes, request: { host: mutual.test, path: /, tls: { sni: inside.test } }, expect: { served: false }, needs: { frontend-bind-ssl: '' } }
      - { type: routes, request: { host: https.test, path: / }, expect: { served: false } }
      - { type: routes, request: { host: moved.test, path: / }, expect: { redirect: 'https://shop.test/new' }, needs: *features }
      - { type: routes, request: { host: edited.test, path: '/api/cart?id=1', headers: { origin: 'https://a.test' } }, expect: { forwarded: '/v2/cart?id=1', headers: { x-shop: open, access-control-allow-origin: '*' } }, needs: *features }
      - { type: routes, request: { host: relayed.test, path: /cart }, expect: { forwarded: /cart }, needs: *features }
      - { type: routes, request: { bind: ':61001', path: / }, expect: { served: true }, needs: { frontend: frontend-routed-, section-annotations-tcp: bind } }
      - { type: routes, request: { bind: ':61002', host: tcp-outside.test, path: / }, expect: { served: false }, needs: { section-annotations-tcp: bind } }
