# Features of routes: the rules, and the Lua code that reads a route's program. docs/concepts/features.md explains them.
# Needs the libraries features-http, features-access and features-backends.
# Generated from plugins/routing/libraries/features by `npm run libraries`.

reservedNames:
  []

settings:
  features:
    # Whether routes may add lines to the configuration of their backends. Their authors can then read every file of HAProxy.
    snippets: false
    # The Services of other namespaces that the URL of an auth service or a mirror may lead to: true for all, false for none, or a
    # list such as [sso/oauth2-proxy]. A URL with a host that HAPTIC serves reaches only listed ones. Your own URLs may name any Service.
    otherNamespaces: true
    # How many bcrypt hashes of cost 10 HAProxy computes in each check and reload; one of cost 11 counts as two. Lua checks the
    # passwords of further ones, which makes a user's first request slow.
    passwordHashes: { namespace: 16, total: 32 }
    # Features of all routes, which no route can replace: { responseHeaders: [{ kind: set, name: X-Frame-Options, value: DENY }] }.
    enforced: {}
    # Features of the routes that do not set them. Default `rules` run before those of the route.
    defaults: {}
    # Whether the first X-Forwarded-Host of a trusted proxy becomes the Host that servers get, on routes with `proxyHeaders`.
    forwardedHost: true
    # Whether the feature `proxyHeaders` lets headers with "_" in their names pass. Many applications read X_User as X-User.
    keepUnderscores: false
    # The longest silence of an auth service, error service or mirror.
    callTimeout: 10s
    # Whether backends with `compress` come and go without a reload. On HAProxy 3.4 all requests then pass a filter while there is one.
    compressWithoutReload: true
    cache:
      # The memory for responses that all routes with `cache` share, in each HAProxy worker. It is taken at the start. 0: no cache.
      size: 16m
      # Larger responses are not kept.
      maxObjectSize: 1m
      # Whether routes are cached although your snippets "profile-*" have rules. An answer from the cache skips these rules.
      skipProfileRules: false
    # The path, in the controller, of a database of countries in MaxMind's format (.mmdb). Empty: routes that name countries answer 503.
    countryDatabase: ''
    # How often the controller fetches the lists of networks that routes name by URL.
    listRefresh: 5m
    # Pairs of client and object that a pod remembers for limits by address, and again for other limits.
    limitedClients: 200k
    # Salts the values of affinity cookies, which are hashes of the servers' addresses. A secret value keeps clients from guessing them.
    cookieKey: haptic
    # The web application firewall. The chart's value `waf.enabled` sets these (docs/guides/firewall.md).
    waf:
      # "HOST:PORT" of a Coraza SPOA.
      agent: ''
      # The name of the application in its configuration.
      application: haptic
      # How long HAProxy waits for its verdict.
      timeout: 1s
      # How much of a body the firewall must see, unless the route says it: whole, except-uploads, start or none.
      body: except-uploads
      # Whether the agent's directives have the chart's file waf-route-rules.conf, by which routes adjust the Core Rule Set.
      routeRules: false

maps:
  features: { match: str, value: str, layer: leaf }

  # The value of a route with features -> "<backend>|" and the values for their fast rules
  fast-features: { match: str, value: str, layer: leaf, internal: true }

  # Route id -> "*" if a rule rewrites without `break`, and the literal starts of the route's new paths. Only for routes whose rewrites may lead to the guard of another.
  rewrites: { match: str, value: str, layer: leaf, internal: true }

templateSnippets:
  global-features:
    template: |
      {# Counters 0 to 2 are free for other libraries. #}
          tune.stick-counters 4
          lua-load-per-thread {{ path("file", "features.lua") }}
          lua-load-per-thread {{ path("file", "features-calls.lua") }}
          lua-load-per-thread {{ path("file", "features-attempts.lua") }}
          lua-load-per-thread {{ path("file", "features-names.lua") }}
          lua-load-per-thread {{ path("file", "features-grpc.lua") }}
          lua-load-per-thread {{ path("file", "features-passwords.lua") }}
          lua-load-per-thread {{ path("file", "features-access.lua") }}
          lua-load-per-thread {{ path("file", "features-http.lua") }}

  # HAProxy cannot jump. So the common requests of common routes (plugins/routing/src/features/fast/exit.ts) meet their fast rules here,
  # before the rules that they do not need. Any other request goes on unchanged.
  base-exit-features:
    internal: true
    template: |
      {% if routing.fastTier.features %}
          # --- the early exit of routes with features
          http-request set-var(txn.fast) var(txn.r),map_str({{ path("map", "fast-features") }}) if !tls or samesni
          {# An operator's ACL of the same name would widen one of these, so they have a dot. #}
          {% include "features-fast-lines" with {rules: routing.fastRules.exitChecks} %}
          {% include "features-fast-tests" with {name: "exit"} %}
          acl exit.whole internal.htx.has_eom -m bool
          acl exit.empty req.body_len eq 0
          acl exit.body acl(exit.whole,exit.empty)
          acl exit.body acl(exit._body,exit.small)
          {# Only requests with one of these names need all rules of "features-nginx-headers". #}
          acl exit.unusual req.hdr_names -m reg [^a-z0-9,-]|proxy|scheme|real-ip|request-id|forwarded-(host|for.*forwarded-for){% if settings.trustedProxies === "any" %}|original-forwarded{% endif %}
          acl exit.proxied var(txn.fast) -m end _proxied
          acl exit.takes var(txn.fast) -m end |_checked
          acl exit.checked-proxied var(txn.fast) -m end |_checked_proxied
          acl exit.takes acl(exit.checked-proxied,!exit.unusual)
          {% set lightProxied = "{ var(txn.fast) -m end |_light_proxied } !exit.unusual exit.body !exit.secure" %}
          {% set light = "{ var(txn.fast) -m end |_light } exit.body !exit.secure exit.served exit.fits" %}
          {% set entersGuard = "{ var(txn.r),field(2,|),map_str(" + path("map", "rewrites") + ") -m found }" %}
          {# A request that fails from here on goes straight to Lua. The step is last, since it changes a request that passes. #}
          {% set checked = "exit.takes !" + entersGuard + " { bool(true),set-var(txn.fast_tried) -m found } exit.body exit.checked !exit.secure exit.room exit.step" %}
          http-request unset-var(txn.fast) unless !{ var(txn.fast) -m found } or {{ [lightProxied, light, checked].join(" or ") | raw }}
          {% include "features-fast-lines" with {rules: routing.fastRules.exitEdits} %}
          http-request allow if { var(txn.fast),field(1,|),set-var(txn.t) -m found } { var(txn.r),field(2,|),set-var(txn.rid) -m found } !exit.proxied
          {% include "features-nginx-values" with {name: "exit", when: "{ var(txn.fast) -m found }", isUsual: true} %}
          http-request allow if { var(txn.fast) -m found }
      {% endif %}

  # The rules of plugins/routing/src/features/fast. A request without txn.fast has no entry or has failed a check, and goes on to Lua.
  frontend-routed-050-fast:
    internal: true
    formerly: ['ed1242cd1cac']
    template: |
      {% if routing.fastTier.features %}
      {% entries "fast-features", routing.fastFeatures %}
      {% entries "fast-features", routing.fastSteps %}
          # --- features without Lua
          {# Only these three give work to the response rules from here on. #}
          http-after-response allow if !{ var(txn.flags) -m found } !{ var(txn.hsts) -m found } !{ var(txn.fast),param(_responses,|) -m found }
          http-request allow if !{ var(txn.t) -m str _503 } !{ var(txn.secure) -m str yes }
          http-request set-var(txn.fast) var(txn.r),map_str({{ path("map", "fast-features") }}) if !{ var(txn.enters_guard) -m found } !{ var(txn.fast_tried) -m found }
          {% include "features-fast-lines" with {rules: routing.fastRules.checks} %}
          {% include "features-fast-tests" with {name: "fast"} %}
          {# The step is last, since it changes a request that passes. #}
          http-request unset-var(txn.fast) if { var(txn.fast) -m found } !{ acl(!fast.secure,fast.room,fast.small,fast.step) }
          {% include "features-fast-lines" with {rules: routing.fastRules.before} %}
          {% include "features-nginx-headers" with {when: "{ var(txn.fast_proxied) -m found }"} %}
          {% include "features-fast-lines" with {rules: routing.fastRules.after} %}
          {% include "features-forwarded-host" %}
          http-request allow if { var(txn.fast),field(1,|),set-var(txn.t) -m found }
      {% endif %}

  frontend-routed-999-fast-responses:
    internal: true
    template: |
      {% if routing.fastTier.features %}
          http-after-response allow if !{ var(txn.fast),param(_responses,|) -m found }
          {# As in Lua, a header that does not fit is left out. #}
          http-after-response strict-mode off
          {% include "features-fast-lines" with {rules: routing.fastRules.responses} %}
      {% endif %}

  # The ACLs NAME.* for the tests that belong to no single feature.
  features-fast-tests:
    internal: true
    template: |
      {# Lua answers 503 without a server, and 431 if a change does not fit into the buffer. #}
          acl {{ name | word }}.served var(txn.fast),field(1,|),nbsrv gt 0
          {% if !haproxy.supports.runtimeBackends %}
          acl {{ name | word }}.served var(txn.fast),field(1,|),map_str({{ path("map", "spares") }}),nbsrv gt 0
          {% endif %}
          acl {{ name | word }}.fits internal.htx.free gt 4000
          acl {{ name | word }}.needs-room var(txn.fast),param(_server,|) -m found
          acl {{ name | word }}.room acl(!{{ name | word }}.needs-room)
          acl {{ name | word }}.room acl({{ name | word }}.served,{{ name | word }}.fits)
          acl {{ name | word }}.secure var(txn.secure) -m str yes
          {% if $byteCount(settings.limits.body) > 0 %}
          acl {{ name | word }}.limited var(txn.max_body) -m int gt 0
          acl {{ name | word }}.large req.hdr_val(content-length),sub(txn.max_body) gt 0
          acl {{ name | word }}.small acl(!{{ name | word }}.limited)
          acl {{ name | word }}.small acl(!{{ name | word }}.large)
          {% else %}
          acl {{ name | word }}.small always_true
          {% endif %}
          acl {{ name | word }}.needs-step var(txn.fast),param(_step,|) -m found
          acl {{ name | word }}.step acl(!{{ name | word }}.needs-step)
          acl {{ name | word }}.step lua.fast-step -m int 1

  features-fast-lines:
    internal: true
    formerly: ['82d828664694']
    template: |
      {% set quiet = "set-log-level " + routing.records.quietLevel %}
      {% memo rules, quiet %}
      {% for line in rules %}
          {{ line.replaceAll("set-log-level silent", quiet) | raw }}
      {% endfor %}
      {% endmemo %}

  # txn.r has the fields of plugins/routing/src/features/route-value.ts.
  frontend-routed-100-features:
    template: |
      {% entries "features", routing.features.programs %}
          # --- features that answer before the redirect to https
          http-request set-var(txn.flags,ifnotempty) var(txn.r),field(3,|)
          acl featured var(txn.flags) -m found
          http-request allow if !featured !{ var(txn.secure) -m str yes }
          acl answers-early var(txn.flags) -m sub A
          acl needs-body var(txn.flags) -m sub B
          acl counts-body var(txn.flags) -m sub C
          acl waf-denies var(txn.flags) -m sub D
          acl replaces-errors var(txn.flags) -m sub E
          acl plain-only var(txn.flags) -m sub H
          acl backs-off var(txn.flags) -m sub K
          acl limited var(txn.flags) -m sub L
          acl measures-body var(txn.flags) -m sub M
          acl cached var(txn.flags) -m sub N
          acl proxy-headers var(txn.flags) -m sub P
          acl quiet var(txn.flags) -m sub Q
          acl edits-request var(txn.flags) -m sub R
          acl own-https var(txn.flags) -m sub S
          acl forces-https var(txn.flags) -m sub T
          acl relayed var(txn.flags) -m sub V
          acl inspected var(txn.flags) -m sub W
          acl edits-response var(txn.flags) -m sub Z
          acl unfinished var(txn.stage) -m found
          {# Any client can claim this, so no feature that protects may depend on it. #}
          acl grpc-stream req.fhdr(content-type,1) -m beg application/grpc
          acl came-by-https req.hdr(X-Forwarded-Proto) -m str https
          http-request set-var(txn.t) str(_404) if plain-only tls
          http-request allow if plain-only tls
          http-request set-log-level {{ routing.records.quietLevel | word }} if quiet
          http-request set-var(txn.target) var(txn.r),field(4,|)
          http-request set-var(txn.max_body,ifnotempty) var(txn.r),field(6,|)
          http-request set-var(txn.hsts,ifnotempty) var(txn.r),field(7,|),url_dec if tls
          http-request set-var(txn.too_large) bool(true) if { req.hdr_val(content-length),sub(txn.max_body) gt 0 } { var(txn.max_body) -m int gt 0 } featured or counts-body { req.body_len,sub(txn.max_body) gt 0 }
          http-request set-var(txn.stage) str(early) if answers-early or { var(txn.too_large) -m found } or own-https { var(txn.secure) -m str yes } or forces-https !came-by-https
          {% include "features-stage" %}

  frontend-routed-300-features:
    template: |
      {# Not for a route without features that nothing has redirected. #}
          http-request allow if !featured
          # --- features that guard and change the request
          http-request set-src var(txn.source)
          http-request set-var-fmt(txn.counted) "%[var(txn.r),field(12,|)] %[src,ipmask(32,64)]" if limited
          http-request track-sc3 var(txn.counted),sha1 table _limits if limited
          http-request set-var(txn.stage) str(limits) if limited
          {% include "features-stage" %}
          http-request sc-set-gpt(0,3) var(txn.bucket0) if limited { var(txn.bucket0) -m found }
          http-request sc-set-gpt(1,3) var(txn.bucket1) if limited { var(txn.bucket1) -m found }
          {% include "features-enforced-buckets" %}
          {% include "features-waf" %}
          {% include "features-proxy-headers" %}
          http-request wait-for-body time {{ settings.timeouts.client | haproxyTime }} if needs-body !grpc-stream
          http-request set-var(txn.stage) str(request) if edits-request
          {% include "features-stage" %}
          http-request set-pathq %[path] if edits-request { var(txn.drops_query) -m found }
          {% include "features-timeouts" %}
          http-request set-var(txn.t) var(txn.target)
          http-request set-var(txn.t) str(_relay) if relayed
          {% include "features-body-count" %}
          http-request set-var(txn.t) str(_backoff) if backs-off !{ var(txn.target) -m beg _ }
          http-response lua.feature-errors if replaces-errors
          http-after-response set-header Strict-Transport-Security %[var(txn.hsts)] if { var(txn.hsts) -m len gt 1 }
          http-after-response lua.feature-response if edits-response

  features-stage:
    template: |
      {# HAProxy goes on after an error in Lua. A stage unsets txn.stage at its end; otherwise the request leaves for _503. #}
          http-request lua.features if unfinished
          http-request allow if unfinished

  # The enforced limits of the operator and of a listener have two buckets each.
  features-enforced-buckets:
    internal: true
    template: |
      {% for bucket in range(2, 6) %}
          http-request sc-set-gpt({{ bucket | word }},3) var(txn.bucket{{ bucket | word }}) if { var(txn.bucket{{ bucket | word }}) -m found }
      {% endfor %}

  # Sorts after global-features, whose code it extends.
  global-features-target:
    internal: true
    template: |
      {# A file of its own, so that it also works with an operator's copy of features.lua. #}
          lua-load-per-thread {{ path("file", "features-target.lua") }}

  frontend-routed-040-rewrites:
    internal: true
    template: |
      {% entries "rewrites", routing.rewrites %}
          http-request set-var(txn.enters_guard) var(txn.rid),map_str({{ path("map", "rewrites") }})

  frontend-routed-900-rewrites:
    internal: true
    template: |
      {# The request has passed the features of its own route. #}
          http-request lua.guards-of-rewrite if { var(txn.enters_guard) -m found }
          {% include "base-closed" with {when: "{ var(txn.enters_guard) -m found }"} %}

  # A filter counts a body of unknown length that has not arrived completely. In the frontend it would cost every request time, and in
  # a backend a reload, so such a request passes _relay. Clients must not be able to hide their connection from operators' rules by that.
  features-body-count:
    template: |
      {% if $byteCount(settings.limits.body) === 0 %}
          http-request unset-var(txn.max_body) if !counts-body
          {% if !routing.features.countsInFrontend %}
          http-request set-var(txn.t) str(_relay) if counts-body !{ internal.htx.has_eom } !{ req.hdr(content-length) -m found } !{ var(txn.target) -m beg _ }
          {% elif length(routing.features.programs) > 0 %}
          filter lua.body-limit
          {% endif %}
      {% endif %}

  features-proxy-headers:
    template: |
      {% include "features-nginx-headers" with {when: "proxy-headers"} %}

  # The headers that applications behind nginx expect, for requests that meet the condition `when`.
  features-nginx-headers:
    internal: true
    formerly: ['1e30745d4ed2']
    template: |
      {# One search of the names spares most requests the removals. #}
          http-request set-var(txn.odd_names) bool(true) if {{ when | raw }} { req.hdr_names -m reg [^a-z0-9,-]|proxy|forwarded-[fh] }
          {% set removes = "{ var(txn.odd_names) -m found }" %}
          {# Applications read "_" and "." in a name as "-", so such headers could pass for protected ones. #}
          http-request del-header [^a-z0-9{% if settings.features.keepUnderscores %}_{% endif %}-]|^proxy$ -m reg if {{ removes | raw }}
          {% if settings.trustedProxies === "any" %}
          {% include "base-original-headers" with {when: removes} %}
          {% else %}
          http-request del-header X-Forwarded-For if {{ removes | raw }}
          {% endif %}
          {% include "features-nginx-values" with {name: "nginx", when, isUsual: false} %}

  # A usual request has at most one X-Forwarded-For and an X-Forwarded-Port, and no other header that these two snippets remove, replace or keep.
  features-nginx-values:
    internal: true
    template: |
      {% set put = isUsual ? "add-header" : "set-header" %}
      {% set noId = isUsual ? "" : " !{ req.fhdr(X-Request-ID) -m len gt 0 }" %}
      {% set unvouched = when + " !{ var(txn.proxy) -m found } or " + when %}
          {% if isUsual %}
          http-request del-header X-Forwarded-For if {{ when | raw }} { req.fhdr(X-Forwarded-For),set-var(txn.fast_chain) -m found }
          {% if settings.trustedProxies === "any" %}
          http-request add-header X-Original-Forwarded-For %[var(txn.fast_chain)] if { var(txn.fast_chain) -m found }
          {% endif %}
          {% endif %}
          http-request {{ put | word }} X-Real-IP %[src] if {{ when | raw }}
          http-request {{ put | word }} X-Request-ID %[var(txn.request_id)] if { var(txn.request_id) -m found } {{ (when + noId) | raw }}
          http-request {{ put | word }} X-Request-ID %[uuid] if {{ (when + (noId || " !{ var(txn.request_id) -m found }")) | raw }}
          http-request {{ put | word }} X-Forwarded-Scheme %[req.hdr(X-Forwarded-Proto),set-var(txn.forwarded_scheme)] if {{ when | raw }}
          http-request {{ put | word }} X-Scheme %[var(txn.forwarded_scheme)] if {{ when | raw }}
          http-request {{ put | word }} X-Forwarded-Host %[req.fhdr(host,1)] if {{ (isUsual ? when : unvouched + " !{ req.hdr(X-Forwarded-Host) -m found }") | raw }}
          {% if !isUsual && settings.features.forwardedHost && length(settings.trustedProxies) > 0 && settings.trustedProxies !== "any" %}
          http-request set-header X-Forwarded-Host %[var(txn.front),set-var(txn.new_host)] if {{ when | raw }} { var(txn.front) -m found }
          {% endif %}
          acl {{ name | word }}.https var(txn.forwarded_scheme) -m str https
          http-request set-header X-Forwarded-Port %[acl({{ name | word }}.https),iif(443,80)] if {{ unvouched | raw }} !{ req.hdr(X-Forwarded-Port) -m found }

  frontend-routed-030-forwarded-host:
    internal: true
    template: |
      {% if settings.features.forwardedHost && length(settings.trustedProxies) > 0 && settings.trustedProxies !== "any" %}
          http-request set-var(txn.front) req.hdr(X-Forwarded-Host,1) if { var(txn.proxy) -m found } { req.hdr(X-Forwarded-Host,1) -m reg ^[][A-Za-z0-9_.:-]{1,260}$ }
          http-request set-var(txn.own_host) req.fhdr(host,1) if { var(txn.front) -m found }
      {% endif %}

  # After the auth services, which decide by the host that was routed. A route that sets Host itself keeps it.
  features-forwarded-host:
    internal: true
    template: |
      {% if settings.features.forwardedHost && length(settings.trustedProxies) > 0 && settings.trustedProxies !== "any" %}
          http-request set-header Host %[var(txn.new_host)] if { var(txn.new_host) -m found } { req.fhdr(host,1),strcmp(txn.own_host) eq 0 }
      {% endif %}

  frontend-routed-950-forwarded-host:
    internal: true
    template: |
      {% include "features-forwarded-host" %}

  features-timeouts:
    template: |
      {# The timeouts of the route, for its backend. #}
          http-request set-var(txn.server_timeout,ifnotempty) var(txn.r),field(8,|)
          http-request set-var(txn.tunnel_timeout,ifnotempty) var(txn.r),field(9,|)

  profile-features-timeouts:
    template: |
      {# Only a backend may set these. Without its variable, a rule does nothing. #}
          http-request set-timeout server var(txn.server_timeout)
          http-request set-timeout tunnel var(txn.tunnel_timeout)

files:
  features.lua:
    template: |
      {% verbatim %}
      do -- runtime.lua
      -- What all features share: programs, the parts of a request, and answers. Each thread has its own state.
      features = { stages = {} }
      local F = features
      local programs = Map.new("maps/features.map", Map._str)
      local pages = Map.new("maps/error-pages.map", Map._str)
      local NONE = {}

      local function percent(c) return ("%%%02X"):format(c:byte()) end
      local function character(hex) return string.char(tonumber(hex, 16)) end
      function F.escape(s) return (s:gsub("[^%w._-]", percent)) end
      function F.unescape(s) return (s:gsub("%%(%x%x)", character)) end
      function F.each(list) return ipairs(list or NONE) end
      function F.starts(s, prefix) return s:sub(1, #prefix) == prefix end
      function F.header_value(s) return (s:gsub("[\0\r\n]", percent)) end
      function F.uri(s) return (s:byte() == 47 and "" or "/") .. s:gsub('[^!"$-~]', percent) end
      function F.microseconds()
        local now = core.now()
        return now.sec * 1000000 + now.usec
      end

      -- A table that starts over when its values exceed this estimated number of bytes.
      function F.cache(capacity)
        local cache, used = { values = {} }, 0
        function cache.put(key, value, bytes)
          if used + bytes > capacity then
            cache.values, used = {}, 0
          end
          cache.values[key], used = value, used + bytes
          return value
        end
        return cache
      end

      -- JSON without blanks, whose strings are percent-encoded -> the value at a position, and the position after it
      local function parse(text, at)
        local first = text:sub(at, at)
        if first == '"' then
          local last = text:find('"', at + 1, true)
          return F.unescape(text:sub(at + 1, last - 1)), last + 1
        elseif first ~= "{" and first ~= "[" then
          local word, after = text:match("^([^,%]}]+)()", at)
          return tonumber(word) or word == "true", after
        end
        local items = {}
        if text:find("^[%]}]", at + 1) then return items, at + 2 end
        repeat
          local key = #items + 1
          if first == "{" then
            key, at = parse(text, at + 1)
          end
          items[key], at = parse(text, at + 1)
        until text:sub(at, at) ~= ","
        return items, at + 1
      end

      -- An id is a digest of the program, so cached programs never become outdated.
      local parsed = F.cache(8 << 20)
      local function load_program(id)
        local parts = { (assert(programs:lookup(id), "unknown program")) }
        while parts[#parts]:sub(-1) == "+" do
          parts[#parts] = parts[#parts]:sub(1, -2)
          parts[#parts + 1] = assert(programs:lookup(id .. "." .. #parts), "incomplete program")
        end
        local text = table.concat(parts)
        return parsed.put(id, parse(text, 1), 6 * #text)
      end

      -- A pattern takes time for each byte that it passes, so each route's value is read once.
      local routes = F.cache(2 << 20)
      local function fields_of(route)
        return routes.values[route]
          or routes.put(route, { id = route:match("^[^|]*|[^|]*|[^|]*|[^|]*|([^|]*)"), object = route:match("^[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|([^|]*)") }, 300 + 2 * #route)
      end

      function F.program_of(route)
        local id = fields_of(route).id
        return parsed.values[id] or load_program(id), id
      end

      local function compile(pattern)
        local ok, regex = Regex.new("(*LIMIT_MATCH=200000)(?:)" .. pattern, true)
        return ok and regex or error(regex)
      end

      -- HAProxy lists groups only up to the first one that took no part in the match. In this form of a pattern, a first round sets nine
      -- empty groups, and a second one those that take part.
      local function with_all_groups(pattern)
        return "^(?s:.*?)\\K(?:(?|(?(<_again>)(*F))()()()()()()()()()|(?(<_again>)|(*F))(?:" .. pattern .. "))(?<_again>)){2}"
      end

      -- The groups of a match, the whole match first, or nil. An invalid pattern is an error, which closes the route. So is a search
      -- that reaches its limit: HAProxy reports that as a mismatch, which would let a long request pass a rule that denies.
      local regexes = F.cache(8 << 20)
      function F.match(pattern, subject)
        -- With an anchor, the limit holds for all start positions together. A pattern that compiles alone cannot leave its group.
        local regex = regexes.values[pattern]
          or compile(pattern)
            and regexes.put(pattern, {
              pattern = pattern,
              found = compile("^(?s:.*?)\\K(?:" .. pattern .. ")"),
              absent = compile("^(?!(?s:.*?)(?:" .. pattern .. "))"),
            }, 7000 + 80 * #pattern)
        local found, groups = regex.found:match(subject)
        assert(found or regex.absent:exec(subject), "a regular expression takes too long")
        if not found then return nil end
        groups.regex, groups.subject = regex, subject
        return groups
      end

      local function group(groups, index)
        if groups[index + 1] then return groups[index + 1] end
        local regex = groups.regex
        regex.complete = regex.complete or compile(with_all_groups(regex.pattern))
        return select(2, regex.complete:match(groups.subject))[index + 1]
      end

      -- The parts of a request. Each is read at its first use.
      local parts = {}
      local Request = {
        __index = function(r, name)
          local value = parts[name] and parts[name](r, r.txn)
          r[name] = value
          return value
        end,
      }
      function parts.scheme(_, txn) return txn.f:req_hdr("x-forwarded-proto") == "https" and "https" or "http" end
      function parts.host(_, txn) return txn:get_var("txn.host") or "" end
      function parts.port(r) return r.scheme == "https" and "443" or "80" end
      function parts.method(_, txn) return txn.f:method() end
      function parts.path(_, txn) return txn:get_var("txn.path") or "" end
      function parts.search(r) return r.uri:match("%?.+") or "" end
      function parts.query(r) return r.search:sub(2) end
      function parts.source(_, txn) return txn.f:src() or "" end
      function parts.headers(_, txn) return txn.http:req_get_headers() end
      function parts.object(r) return fields_of(r.route).object end
      function parts.response_edits() return {} end
      function parts.request_edits() return {} end
      F.parts = parts

      function F.header(r, name)
        local values = r.headers[name]
        return values and table.concat(values, name == "cookie" and "; " or ", ", 0)
      end

      -- As in nginx, names ignore case, and the name of a cookie may follow a comma.
      local function parameter(query, name)
        local _, last = ("&" .. query:lower()):find("&" .. name:lower() .. "=", 1, true)
        return last and query:match("[^&]*", last)
      end
      local function cookie(header, name)
        local first = (";" .. header:lower()):match("[;,] *" .. name:lower():gsub("%p", "%%%0") .. " *= *()")
        return first and header:match("[^;]*", first - 1)
      end
      local function variable(r, v)
        if v.from == "header" then return F.arrived_header(r, v.name:lower()) or F.header(r, v.name:lower()) end
        if v.from == "uri" then return r.sent_uri end
        if v.from == "cookie" then return cookie(F.header(r, "cookie") or "", v.name) end
        if v.from == "parameter" then return parameter(r.query, v.name) end
        if v.from == "variable" then return r.variables and r.variables[v.name] end
        if v.from == "group" then return r.groups and group(r.groups, v.index) end
        return r[v.from]
      end

      function F.expand(r, text)
        if type(text) == "string" then return text end
        local result = ""
        for _, part in ipairs(text) do
          if type(part) == "table" then
            local value = variable(r, part) or ""
            part = part.escape and F.escape(value) or value
          end
          result = result .. part
          assert(#result <= 65536, "a text with variables is too long")
        end
        return result
      end

      -- Appends header edits to a list, with their variables replaced.
      function F.plan_edits(r, edits, planned)
        if not edits then return planned end
        for _, edit in ipairs(edits) do
          if type(edit.value) == "table" then
            edit = { kind = edit.kind, name = edit.name, value = F.header_value(F.expand(r, edit.value)) }
            r.planned_bytes = (r.planned_bytes or 0) + #edit.value
            assert(r.planned_bytes <= 131072, "headers with variables are too long")
          end
          planned[#planned + 1] = edit
        end
        return planned
      end

      function F.apply_edits(edits, message, remove, add)
        for _, edit in F.each(edits) do
          local name = edit.name:lower()
          if edit.kind ~= "add" then remove(message, name) end
          if edit.value and edit.value ~= "" then add(message, name, edit.value) end
        end
      end

      function F.set(name, value) return { kind = "set", name = name, value = value } end
      function F.add(name, value) return { kind = "add", name = name, value = value } end

      -- An answer is { status, headers = edits, body }. One with `stock` may be replaced by an error page; else `text` is its body.
      function F.refusal(status, headers) return { status = status, headers = headers, stock = true } end
      function F.redirect(status, location) return { status = status, headers = { F.set("location", F.header_value(location)) } } end

      -- Ends the request; does not return.
      function F.send(r, answer)
        local txn, reply = r.txn, r.txn:reply()
        local replaced = answer.stock and F.error_answer(r, answer.status, true) or NONE
        local status, body = replaced.status or answer.status, replaced.body or answer.body
        local page = answer.stock and not body and pages:lookup(tostring(status))
        if answer.stock and not body then body = page and txn.c:b64dec(page) or answer.text or "error " .. status .. "\n" end
        -- A call of gRPC has no use for a page.
        if status >= 400 and txn:get_var("txn.own_page") == "grpc" then body = "" end
        reply:set_status(status)
        if body and r.method ~= "HEAD" then reply:set_body(body) end
        if body then reply:add_header("content-type", page and "text/html" or "text/plain") end
        for _, edits in ipairs({ answer.headers or NONE, replaced.headers or NONE, F.response_edits(r, status) }) do
          F.apply_edits(edits, reply, reply.del_header, reply.add_header)
        end
        -- done() runs the rules for responses at once, and they must not enter Lua again.
        txn:unset_var("txn.flags")
        txn:done(reply)
      end

      -- A stage is a list of { field of the program or true, step, name of the feature }. A step may return an answer.
      -- A program keeps, for each stage, the steps that it has.
      local steps_by_program = setmetatable({}, { __mode = "k" })
      local function steps_of(program, stage)
        local stages = steps_by_program[program] or {}
        if stages[stage] then return stages[stage] end
        local steps = {}
        for _, step in ipairs(F.stages[stage]) do
          if step[1] == true or program[step[1]] then steps[#steps + 1] = step end
        end
        steps_by_program[program], stages[stage] = stages, steps
        return steps
      end

      core.register_action("features", { "http-req" }, function(txn)
        local r = txn:get_priv()
        if getmetatable(r) ~= Request then
          local route = txn:get_var("txn.r")
          local program, id = F.program_of(route)
          r = setmetatable({ route = route, id = id, program = program }, Request)
          txn:set_priv(r)
        end
        r.txn = txn
        local program, stage = r.program, txn:get_var("txn.stage")
        local steps = steps_of(program, stage)
        for index = 1, #steps do
          local step = steps[index]
          local answer = step[2](r, step[1] == true and program or program[step[1]])
          if answer then
            -- For metrics and logs. A step that runs other features has named the one that answered.
            txn:set_var("txn.cause", answer.cause or txn:get_var("txn.cause") or step[3] or "other")
            return F.send(r, answer)
          end
          -- A rule has chosen another route, whose steps have run.
          if r.program ~= program then break end
        end
        if stage == "request" and F.after_request then F.after_request(r) end
        txn:unset_var("txn.stage")
      end)

      -- The last check of the fast tier: 1 if the route's step in F.fast_steps lets the request pass. With `is_fast`, such a step does not wait,
      -- and changes the request only if it gives no answer. The action above then repeats the step, and sends the answer.
      core.register_fetches("fast-step", function(txn)
        -- HAProxy counts instructions to pause a long action. A fetch cannot pause, and the count takes a fifth of its time.
        if debug then debug.sethook() end
        local route = txn:get_var("txn.r")
        local program, id = F.program_of(route)
        for feature, step in next, F.fast_steps or NONE do
          if program[feature] then
            local r = setmetatable({ txn = txn, route = route, id = id, program = program, is_fast = true }, Request)
            return step(r, program[feature]) and 0 or 1
          end
        end
        return 0
      end)
      end
      {% endverbatim %}

  features-target.lua:
    internal: true
    formerly: ['c3366e7a271a', '47487170204a']
    template: |
      {% verbatim %}
      do -- arrived.lua
      -- Parts of a request as they arrived, before the frontend normalised the target and replaced the forwarding headers.
      local F = features
      local parts = F.parts

      local function split(target) return (target or ""):match("^([^?]*)(.*)$") end

      -- The target that a server would get at this point: the client's path and query, each unless a rule has changed it.
      function F.forwarded_target(txn)
        local target, sent = txn.f:pathq() or "", txn:get_var("txn.sent")
        if not sent then return target end
        local path, search = split(target)
        local normal_path, normal_search = split(txn:get_var("txn.normal"))
        local sent_path, sent_search = split(sent)
        return (path == normal_path and sent_path or path) .. (search == normal_search and sent_search or search)
      end

      function parts.lookup(_, txn) return txn:get_var("txn.lookup") end
      function parts.sent_uri(_, txn) return F.forwarded_target(txn) end

      -- Auth services decide by this path, so it is the normalised one. Signatures need the query as it was sent.
      function parts.uri(r, txn)
        if not txn:get_var("txn.sent") then return r.sent_uri end
        return (txn.f:path() or "") .. select(2, split(r.sent_uri))
      end

      -- The request with its normalised target, or false if that is the same.
      function parts.normalised(r, txn)
        local target = txn:get_var("txn.sent") and txn.f:pathq()
        if not target or target == r.sent_uri then return false end
        local search = target:match("%?.+") or ""
        return setmetatable({ uri = target, sent_uri = target, search = search, query = search:sub(2) }, { __index = r })
      end

      -- The values of a forwarding header that arrived, or nil.
      function F.arrived_header(r, name)
        local lines = (name:find("^x%-forwarded%-") or name == "x-real-ip" or name == "forwarded") and r.txn:get_var("txn.arrived")
        local values = {}
        for own, value in (lines or ""):gmatch("([^:\r\n]+): ([^\r]*)") do
          values[#values + 1] = own == name and value or nil
        end
        return values[1] and table.concat(values, ", ")
      end

      -- The proxy headers and the log take the id from the variable.
      function parts.requestId(_, txn)
        local id = txn.f:req_fhdr("x-request-id")
        if id and id ~= "" then return id end
        id = txn:get_var("txn.request_id") or txn.f:uuid(4)
        txn:set_var("txn.request_id", id)
        return id
      end
      end
      do -- refusals.lua
      -- Refusals that other parts of HAPTIC give by rules, with the error pages and the error service of the route.
      local F = features

      local UNAVAILABLE = {
        closed = "closed: a guard of this route is invalid or cannot run\n",
        quarantined = "quarantined: the definition of this route was refused\n",
        ["no-endpoints"] = "no backend: the route has no endpoints\n",
      }

      -- The answer that the backend _503 gives for this cause.
      function F.unavailable(cause)
        local answer = F.refusal(503, { F.set("haptic-reason", cause) })
        answer.text, answer.cause = UNAVAILABLE[cause], cause
        return answer
      end

      core.register_action("refuse", { "http-req" }, function(txn, status)
        local r = txn:get_priv()
        if not r then return end
        r.txn = txn
        F.send(r, F.refusal(tonumber(status)))
      end, 1)
      end
      do -- rewrites/guards.lua
      -- A rewrite that leads to the path of another route of its namespace meets the guards of that route.
      -- luacheck: read globals readings
      local F = features

      -- Rules of the frontend run these guards, and only for the request's own route.
      local NOT_IN_LUA = { limits = true, waf = true, enforced = true, closed = true, undecided = true }

      -- Whether the author of the rewrite has chosen the other route, or the path means nothing to the server that gets it.
      local function is_exempt(txn, chosen, other, starts)
        if starts == "*" then return false end
        local service = txn:get_var("txn.target"):match("^[^_]*_[^_]*")
        if other.services ~= "*" and not ("," .. other.services .. ","):find("," .. service .. ",", 1, true) then return true end
        for start in starts:gmatch("[^,]+") do
          local intended = chosen.find(F.unescape(start))
          if intended and intended.value == other.value then return true end
        end
      end

      local function run_guards(r, other, names, path)
        local program, id = F.program_of(other.route)
        local guards = { satisfy = program.satisfy, sourceHeader = program.sourceHeader }
        for name in pairs(names) do
          guards[name] = name ~= "rules" and assert(program[name], "a guard is not in the program") or nil
        end
        local view = setmetatable({ txn = r.txn, route = other.route, id = id, program = guards, path = path, lookup = path }, getmetatable(r))
        local answer = names.rules and F.denial(view, program.rules, path)
        for _, call in ipairs({ "early", "request" }) do
          for _, step in ipairs(F.stages[call]) do
            local value = step[1] == true and guards or guards[step[1]]
            answer = answer or value and step[2](view, value)
          end
        end
        return answer
      end

      local function meet(r, other, names, path)
        for name in pairs(names) do
          if NOT_IN_LUA[name] or other.route == "" then return F.unavailable("closed") end
        end
        r.met_guards = true
        -- Passwords are looked up by the id of the route.
        local own = r.txn:get_var("txn.rid")
        r.txn:set_var("txn.rid", other.route:match("^[^|]*|([^|]*)"))
        local answer = run_guards(r, other, names, path)
        r.txn:set_var("txn.rid", own)
        return answer
      end

      local function enforced_denial(r, path)
        for _, scope in F.each(r.scopes) do
          local view = scope.program.rules and setmetatable({ txn = r.txn, source = scope.source }, getmetatable(r))
          local answer = view and F.denial(view, scope.program.rules, path)
          if answer then return answer end
        end
      end

      -- Without `break`, the route's rules are tried again on a new path that they hold for. An older copy of features-http.lua cannot do that.
      local function own_denial(r, chosen, other, path)
        if not r.program.rules or not F.denial then return nil end
        local own = ("," .. chosen.has):match(",(rules:%x+)")
        local holds = not other or other.value == chosen.value or own and other.needs:find(own, 1, true)
        return holds and F.denial(r, r.program.rules, path, true)
      end

      local function refusal(r, starts)
        local chosen = readings.route_of(r.txn)
        if not chosen then return nil end
        local all, met = readings.of(r.new_path), {}
        if not all then return F.refusal(400) end
        for _, path in ipairs(all) do
          if readings.climbs(path) then return F.refusal(400) end
          local other = chosen.find(path)
          local denial = enforced_denial(r, path) or starts == "*" and own_denial(r, chosen, other, path)
          if denial then return denial end
          local names = readings.lacking(chosen, other)
          if names and not is_exempt(r.txn, chosen, other, starts) then
            -- Only rules judge each reading anew.
            local answer = (names.rules or not met[other.value]) and meet(r, other, names, path)
            if answer then return answer end
            met[other.value] = true
          end
        end
      end

      -- The variable stays set after an error, which refuses the request.
      core.register_action("guards-of-rewrite", { "http-req" }, function(txn)
        local r = txn:get_priv()
        if r and r.new_path then
          r.txn = txn
          local starts, any = txn:get_var("txn.enters_guard"):gsub("^[*,]+", "")
          local answer = refusal(r, any > 0 and not r.keeps_route and "*" or starts)
          if answer then return F.send(r, answer) end
        end
        txn:unset_var("txn.enters_guard")
      end)
      end
      do -- rules/reroute.lua
      -- Starts a request again at the route of the path that a rule has given it, as nginx does after "rewrite … last".
      -- luacheck: read globals readings tables
      local F = features
      local weights = Map.new("maps/weights.map", Map._str)
      local entering = Map.new("maps/rewrites.map", Map._str)
      local MOST_ROUTES = 10

      -- What outlasts the change of the route. All that the former route has planned is dropped.
      local KEPT = { "txn", "variables", "reroutes", "path", "query", "search", "sent_query", "new_path", "new_query" }
      local OF_FIREWALL = { wafApplication = "txn.waf_application", wafRules = "txn.waf_rules", wafBody = "txn.waf_mode" }

      local function route_value(r, path)
        local txn = r.txn
        local request = { sig = "\n" .. txn.f:req_hdrs(), headers = 1, method = r.method, path = path, query = r.query }
        for name in tables.of_host(txn:get_var("txn.p"), r.host):gmatch("|([^|]+)") do
          local value = tables.search(name, request)
          local key = value and value:match("^%%[^|]*")
          if key then
            local total, letters = weights:lookup(key):match("^(%d+)|([^|]*)")
            local at = txn.f:rand(tonumber(total)) + 1
            return weights:lookup(key .. "|" .. letters:sub(at, at))
          end
          if value then return value end
        end
      end

      local function set_unless_empty(txn, name, value)
        if value and value ~= "" then txn:set_var(name, value) end
      end

      -- Does what the frontend does for the first route. The flag R makes it apply the new path.
      local function enter(r, value, target, paths)
        local txn, kept = r.txn, {}
        local flags, id = value:match("^[^|]*|[^|]*|([^|]*)") or "", value:match("^[^|]*|([^|]*)") or ""
        for feature, variable in pairs(OF_FIREWALL) do
          if r.program[feature] then txn:unset_var(variable) end
        end
        for _, name in ipairs(KEPT) do
          kept[name] = r[name]
        end
        for name in pairs(r) do
          r[name] = kept[name]
        end
        r.route, r.routed_path, r.normalised, r.program, r.variables.rerouted = value, r.new_path, false, {}, "1"
        if flags ~= "" then
          r.program, r.id = F.program_of(value)
        end
        txn:set_var("txn.r", value)
        txn:set_var("txn.rid", id)
        txn:set_var("txn.flags", (flags ~= "" and flags or "F") .. "R")
        txn:set_var("txn.target", target)
        txn:set_var("txn.path", r.path)
        txn:set_var("txn.lookup", paths[1])
        txn:set_var("txn.readings", paths[2] and table.concat(paths, "\n") or "")
        txn:set_var("txn.enters_guard", "*," .. (entering:lookup(id) or ""))
        txn:set_var("txn.source", txn.f:src() or "")
        set_unless_empty(txn, "txn.max_body", value:match("^[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|([^|]*)"))
        if txn.f:ssl_fc_protocol() then set_unless_empty(txn, "txn.hsts", F.unescape(value:match("^[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|([^|]*)") or "")) end
        local limit = tonumber(txn:get_var("txn.max_body") or 0)
        if limit > 0 and (tonumber(txn.f:req_fhdr("content-length") or "") or 0) > limit then txn:set_var("txn.too_large", true) end
      end

      local function namespace_of(backend) return backend:match("^[^_]*") end

      local function reroute(r)
        r.reroutes = (r.reroutes or 0) + 1
        if r.reroutes > MOST_ROUTES then return F.refusal(500) end
        local paths = readings.of(r.new_path)
        if not paths or readings.climbs(paths[1]) then return F.refusal(400) end
        local value = route_value(r, paths[1]) or "_404"
        local target = value:match("^[^|]*|[^|]*|[^|]*|([^|]*)")
        -- The value of a route without features begins with its target, and that of a closed one has its cause in this place.
        if (value:match("^[^|]*|[^|]*|([^|]*)") or "") == "" then target = value:match("^[^|]*") end
        if target == "_503" then return F.unavailable(value:match("||(%a+)$") or "no-endpoints") end
        -- A tenant's rules never run before the route of another.
        if namespace_of(target) ~= namespace_of(r.txn:get_var("txn.target")) or target:find("^_") then return F.refusal(404) end
        enter(r, value, target, paths)
        local program = r.program
        for _, step in ipairs(F.stages.early) do
          local feature = step[1] == true and program or program[step[1]]
          local answer = feature and step[2](r, feature)
          if answer or r.program ~= program then return answer end
        end
      end

      -- An operator's copy of the library "base" may lack the readings.
      function F.reroute(r) return readings and reroute(r) end
      end
      {% endverbatim %}

testSettings:
  features: { enforced: null, defaults: null }

validationTests:
  # Routes come from later libraries, so the library annotations sends the requests.
  features-rules:
    description: The frontend runs the steps of a route before it takes its backend, and closes the route if a step fails.
    buildsOn: base-without-routes
    assertions:
      - type: match_order
        needs: { frontend: frontend-routed- }
        target: haproxy.cfg
        patterns: ['lua\.features\b', 'http-request allow if unfinished', 'set-var\(txn\.t\) var\(txn\.target\)', '^ *use_backend ']
