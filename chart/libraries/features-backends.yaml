# Features of backends, and the requests that HAProxy makes itself. Part of the library features.
# Generated from plugins/routing/libraries/features-backends by `npm run libraries`.

reservedNames:
  []

templateSnippets:
  # A probe for alternative names has no client, so operators' rules for clients must not answer it.
  profile-000-features:
    template: |
      {% if backend.features && backend.features.probesNames %}
          http-request allow if { var(txn.probe) -m found }
      {% endif %}

  profile-features:
    template: |
      {% if backend.features %}
      {% set features = backend.features %}
          {% if features.snippet && !settings.features.snippets %}
          {% include "base-closed" with {when: "TRUE"} %}
          {% endif %}
          {% if features.hashFormat %}
          http-request set-var-fmt(txn.hash) {{ features.hashFormat | expr }}
          balance hash var(txn.hash)
          hash-type consistent sdbm avalanche
          {% elif features.balance %}
          balance{% for part in features.balance.split(" ") %} {{ part | word }}{% endfor %}
          {% endif %}
          {% if features.cookie %}
          {% include "features-cookie" with {cookie: features.cookie} %}
          {% endif %}
          {% if features.retry %}
          {% include "features-retry" with {retry: features.retry} %}
          {% endif %}
          {% for name, time in features.timeouts ?? {} %}
          timeout {{ (name === "serverFin" ? "server-fin" : name) | word }} {{ time }}ms
          {% endfor %}
          {% if features.healthCheck && features.healthCheck.http %}
          {% set check = features.healthCheck.http %}
          option httpchk
          http-check send meth {{ check.method ?? "GET" }} uri {{ check.uri | expr }} ver HTTP/1.1 hdr host {{ check.host ?? "localhost" }}
          {% endif %}
          {% if features.keepAlive === false %}
          option http-server-close
          http-reuse never
          {% endif %}
          {% if features.abortOnClose %}
          option abortonclose
          {% endif %}
          {% if features.forwardedFor === false %}
          {# The option cannot be unset, and takes one network. #}
          option forwardfor except 0.0.0.0/0
          {% endif %}
          {% if features.serverNames %}
          {% if features.probesNames %}
          http-request lua.choose-named-server if !{ var(txn.named) -m found }
          http-request deny deny_status 502 if !{ var(txn.named) -m found }
          use-server %[var(txn.named)] if !{ var(txn.named) -m str * }
          {% endif %}
          http-response deny deny_status 502 unless { ssl_s_der,hex,lua.has-name({{ features.serverNames | word }}) -m str yes }
          {% endif %}
          {% if features.ejection %}
          option allbackups
          {% endif %}
          {% if features.queueLimit %}
          {% include "features-queue-limit" with {limit: features.queueLimit} %}
          {% endif %}
          {% if features.sharesCompression %}
          compression algo gzip # inherited
          compression type{% for type in features.compress %} {{ type }}{% endfor %} # inherited
          {% elif features.compress %}
          filter compression
          compression algo gzip
          compression type{% for type in features.compress %} {{ type }}{% endfor %}
          {% endif %}
          {% if features.application %}
          filter fcgi-app {{ (features.fastcgiSection ?? features.application.name) | word }}
          use-fcgi-app {{ (features.fastcgiSection ?? features.application.name) | word }}
          {% endif %}
          {% for line in lines(settings.features.snippets ? features.snippet ?? "" : "") %}
          {{ line | raw }}
          {% endfor %}
      {% endif %}

  features-queue-limit:
    internal: true
    template: |
      {# The keyword "maxqueue" refuses no request. #}
          http-request set-var(txn.cause) str(queue-full) if { queue ge {{ limit | word }} }
          http-request return status 503 hdr haptic-reason queue-full content-type text/html lf-string {% include "error-page" with {status: "503"} %} if { var(txn.cause) -m str queue-full } { var(txn.own_page,503),map_str({{ path("map", "error-pages") }}) -m found }
          http-request return status 503 hdr haptic-reason queue-full content-type text/plain string "queue full: too many requests wait for the pods of this route\n" if { var(txn.cause) -m str queue-full }

  features-cookie:
    template: |
      {% set inserts = (cookie.mode ?? "insert") === "insert" %}
          cookie {{ cookie.name }} {{ cookie.mode ?? "insert" }}
            {%- for word in inserts ? cookie.options ?? ["indirect", "nocache"] : [] %} {{ word }}{% endfor %}
            {%- if cookie.value !== "name" %} dynamic{% endif %}
            {%- if cookie.httpOnly %} httponly{% endif %}
            {%- if cookie.secure === true %} secure{% endif %}
            {%- for domain in cookie.domains ?? [] %} domain {{ domain }}{% endfor %}
            {%- if inserts && cookie.maxIdle %} maxidle {{ cookie.maxIdle + "ms" }}{% endif %}
            {%- if inserts && cookie.maxLife %} maxlife {{ cookie.maxLife + "ms" }}{% endif %}
            {%- if (cookie.path ?? "/") !== "/" %} attr {{ "Path=" + cookie.path }}{% endif %}
            {%- if cookie.maxAgeSeconds !== undefined %} attr {{ "Max-Age=" + cookie.maxAgeSeconds }}{% endif %}
            {%- if cookie.sameSite %} attr {{ "SameSite=" + cookie.sameSite }}{% endif %}
          {% if cookie.value !== "name" %}
          dynamic-cookie-key {{ settings.features.cookieKey }}
          {% endif %}
          {% if cookie.secure === "tls" %}
          http-request set-var(txn.https) bool(true) if { req.hdr(X-Forwarded-Proto) -m str https }
          http-after-response replace-header Set-Cookie {{ "^(" + regex(cookie.name) + "=.*)" }} '\1; Secure' if { var(txn.https) -m found }
          {% endif %}
          {% if cookie.asHeader %}
          http-request add-header Cookie {{ cookie.name | word }}=%[req.hdr({{ cookie.name | word }})] if { req.hdr({{ cookie.name | word }}) -m found }
          http-after-response set-header {{ cookie.name | word }} %[res.cook({{ cookie.name | word }})] if { res.cook({{ cookie.name | word }}) -m found }
          http-after-response del-header Set-Cookie if { res.cook({{ cookie.name | word }}) -m found } { res.fhdr_cnt(Set-Cookie) eq 1 }
          {% endif %}
          {% if cookie.changeOnFailure === false %}
          option redispatch 0
          {% endif %}

  features-retry:
    template: |
      {% set words = {connect: "conn-failure", reset: "empty-response", timeout: "response-timeout", invalid: "junk-response"} %}
          retries {{ retry.retries ?? 3 }}
          retry-on{% for cause in retry.on ?? ["connect"] %} {{ words["" + cause] ?? cause }}{% else %} none{% endfor %}
          {% if retry.knownMethods %}
          http-request disable-l7-retry if !{ method GET HEAD OPTIONS TRACE PUT DELETE }
          {% elif !retry.nonIdempotent %}
          http-request disable-l7-retry if { method POST PATCH LOCK }
          {% endif %}

  section-features-files:
    template: |
      {# A server that is added at run time finds only loaded files, and its backend may have had no server at the start. #}
      {% if length(routing.features.authorities) + length(routing.features.certificates) > 0 %}
      {% section "backend _preloaded" %}
      backend _preloaded from base
          {% for file in routing.features.authorities %}
          {% do files.put("ca", file.key, file.value) %}
          server ca{{ loop.index }} 127.0.0.1:1 disabled ssl verify required ca-file {{ path("ca", file.key) }}
          {% endfor %}
          {% for file in routing.features.certificates %}
          {% cert file.key, file.value %}
          server crt{{ loop.index }} 127.0.0.1:1 disabled ssl verify none crt {{ path("certificate", file.key) }}
          {% endfor %}
      {% endsection %}
      {% endif %}
      {% for application in routing.features.applications %}
      {% section "fcgi-app " + application.name %}
      fcgi-app {{ application.name | word }}
          docroot /
          {% if application.index %}
          index {{ application.index }}
          {% endif %}
          {% for name, format in application.parameters %}
          set-param {{ name | word }} {{ format | expr }}
          {% endfor %}
      {% endsection %}
      {% endfor %}

  # Lua and _relay reach backends through _internal, so that these requests get balancing, checks, TLS and kept connections.
  section-features-internal:
    template: |
      {% section "frontend _internal" %}
      {% set cache = routing.features.cache %}
      {# HAProxy keeps no response that the frontend of the client compresses, so the cache gets it compressed from a second one. #}
      {% set compresses = cache && length(settings.compressTypes ?? []) > 0 %}
      {% for frontend in compresses ? ["_internal", "_compress"] : ["_internal"] %}
      frontend {{ frontend | word }} from base
          {% if frontend === "_compress" %}
          bind unix@{{ haproxy.paths.workerSocket | word }}.c mode 600
          {% include "features-compression-of-all" %}
          {% else %}
          bind unix@{{ haproxy.paths.workerSocket | word }}.i mode 600
          {% include "features-compression-filter" %}
          {% endif %}
          timeout client 12d
          {% include "base-error-lines" with {statuses: routing.features.hasOwnErrorFiles ? [] : ["502", "503", "504"]} %}
          http-request set-src req.hdr_ip(x-haptic-source,-1)
          http-request set-dst req.fhdr(x-haptic-connection),word(1,' ')
          http-request set-dst-port req.fhdr(x-haptic-connection),word(2,' ')
          http-request set-src-port req.fhdr(x-haptic-connection),word(3,' ')
          http-request set-var(txn.t) req.fhdr(x-haptic-backend)
          http-request set-var(txn.server) req.fhdr(x-haptic-server)
          http-request set-var(txn.r) req.fhdr(x-haptic-route)
          {# Requests with a route come from clients, whose headers must not choose a server. #}
          http-request set-var(txn.probe) req.fhdr(x-haptic-probe) if !{ var(txn.r) -m found }
          http-request set-var(txn.named) var(txn.probe)
          http-request set-var(txn.server_name) req.fhdr(x-haptic-nameless) if { var(txn.probe) -m found }
          acl backs-off var(txn.r),field(3,|) -m sub K
          http-request set-var(txn.request) req.fhdr(x-haptic-request) if backs-off
          http-request set-var(txn.called) req.fhdr(x-haptic-called) if !{ var(txn.r) -m found }
          http-request set-var(txn.time_left) req.hdr_val(x-haptic-timeout) if !{ var(txn.r) -m found }
          http-request del-header x-haptic- -m beg
          http-request set-var(txn.rid) var(txn.r),field(2,|)
          http-request set-var(txn.host) req.hdr(host),host_only,lower,rtrim(.)
          {% include "base-normalise" %}
          http-request set-var(txn.server_timeout) int({{ routing.features.callTimeout | word }}) if !{ var(txn.r) -m found }
          http-request set-var(txn.server_timeout) var(txn.time_left) if { var(txn.time_left) -m int lt {{ routing.features.callTimeout | word }} }
          {% include "features-timeouts" %}
          http-request track-sc3 var(txn.request),sha1 table _backoff if backs-off
          http-request lua.before-attempt if backs-off
          {% include "features-called-route" %}
          http-response set-var(txn.answered) bool(true)
          http-after-response set-header x-haptic-error 1 if !{ var(txn.answered) -m found } { status ge 400 }
          {# After a retry, the answer to a probe may come from another server. #}
          http-after-response set-header x-haptic-error 1 if { var(txn.probe) -m found } !{ srv_name,strcmp(txn.probe) eq 0 }
          http-after-response lua.after-attempt if backs-off
          {% include "base-use-zone" %}
          {% if !haproxy.supports.runtimeBackends %}
          use_backend %[var(txn.t),map_str({{ path("map", "spares") }})] if { var(txn.t),map_str({{ path("map", "spares") }}) -m found }
          {% endif %}
          use_backend %[var(txn.t)]
          default_backend _503
      {% endfor %}
      {% for name in cache ? ["_relay", "_backoff", "_cache"] : ["_relay", "_backoff"] %}
      {% set caches = cache && name !== "_relay" %}
      backend {{ name | word }} from base
          {% if caches %}
          filter cache _responses
          {% endif %}
          {% if name === "_backoff" %}
          stick-table type binary len 20 size 100k expire 1d store http_req_cnt
          retries 100
          retry-on 425
          http-request set-header x-haptic-request %[date(0,ms)]/%[uuid]
          http-response lua.restore-status
          {% endif %}
          {% if name !== "_cache" && $byteCount(settings.limits.body) === 0 && !routing.features.countsInFrontend %}
          filter lua.body-limit
          {% endif %}
          option forwardfor header x-haptic-source
          timeout server 12d
          timeout tunnel 12d
          filter bwlim-out bandwidth default-limit 1m default-period 1s
          http-request set-header x-haptic-backend %[var(txn.target)]
          http-request set-header x-haptic-connection "%[dst] %[dst_port] %[src_port]"
          http-request set-header x-haptic-route %[var(txn.r)]
          http-request set-timeout server var(txn.r),field(10,|) if { var(txn.r),field(10,|) -m len gt 0 }
          {% include "base-sent-target" %}
          http-response set-bandwidth-limit bandwidth limit var(txn.bandwidth) if { var(txn.bandwidth) -m found }
          http-response set-var(txn.own_error) res.hdr(x-haptic-error)
          {% for status, cause in {"502": "bad-response", "503": "connect-failed", "504": "timeout"} %}
          http-response set-var(txn.cause) str({{ cause | word }}) if { var(txn.own_error) -m found } { status {{ status | word }} }
          {% endfor %}
          http-response set-var(txn.cause) str(queue-full) if { var(txn.own_error) -m found } { res.hdr(haptic-reason) -m str queue-full }
          http-response del-header x-haptic-error
          {% if caches %}
          {% include "features-cache-rules" %}
          {% endif %}
          use-server http2 if { req.hdr(content-type) -m beg application/grpc }
        {# Indented less, so that validation tests which count the servers of Services do not count these. #}
        {% if caches && compresses %}
        server http1 unix@{{ haproxy.paths.workerSocket | word }}.c
        server http2 unix@{{ haproxy.paths.workerSocket | word }}.c proto h2 weight 0
        {% else %}
        server http1 unix@{{ haproxy.paths.workerSocket | word }}.i
        server http2 unix@{{ haproxy.paths.workerSocket | word }}.i proto h2 weight 0
        {% endif %}
      {% endfor %}
      {% if settings.externalNames %}
      # txn.server is "scheme name port".
      backend _external from base
          timeout server {{ routing.features.callTimeout }}ms
          http-request set-var(txn.name) var(txn.server),word(2,' ')
          http-request set-var(txn.address) var(txn.name),ipmask(32,128) if { var(txn.name) -m reg :|^[0-9.]+$ }
          http-request do-resolve(txn.address,system,ipv4) var(txn.name) if !{ var(txn.address) -m found }
          http-request deny deny_status 503 if !{ var(txn.address) -m found }
          http-request set-dst var(txn.address)
          http-request set-dst-port var(txn.server),word(3,' ')
          use-server https if { var(txn.server) -m beg https }
        server http {% include "features-external-address" %}
        server https {% include "features-external-address" %} weight 0 ssl verify required ca-file @system-ca sni var(txn.name) no-ssl-reuse
      {% endif %}
      {% endsection %}

  # A call to a host that HAPTIC serves gets the guards, rewrites and headers of the route, which the controller has chosen.
  features-called-route:
    internal: true
    template: |
      {# The last rules for requests in _internal. #}
          http-request allow if !{ var(txn.called) -m found }
          http-request set-var(txn.r) var(txn.called)
          http-request set-var(txn.rid) var(txn.r),field(2,|)
          http-request set-var(txn.target) var(txn.r),field(4,|)
      {# A refusal by the route is its answer. #}
          http-request set-var(txn.answered) bool(true)
      {# The call needs no redirect to HTTPS. #}
          http-request set-var(txn.scheme) req.fhdr(x-forwarded-proto)
          http-request set-header X-Forwarded-Proto https
          http-request set-var(txn.stage) str(early)
          http-request lua.features
          http-request set-header X-Forwarded-Proto %[var(txn.scheme)] if { var(txn.scheme) -m found }
          http-request allow if { var(txn.stage) -m found }
          http-request set-var(txn.stage) str(request)
          http-request lua.features
          http-request allow if { var(txn.stage) -m found }
          http-request set-pathq %[path] if { var(txn.drops_query) -m found }
          http-request unset-var(txn.answered)
          http-request set-var(txn.t) var(txn.target)
          http-after-response set-header x-haptic-error 1 if { var(txn.called) -m found } { res.fhdr(haptic-reason) -m found }

  # This address stands for the one that set-dst chose. With any other, all calls outside the cluster go there.
  features-external-address:
    template: 0.0.0.0:0

  # HAProxy gives a filter to each backend of the file that inherits "compression", spare ones included. One that is added at run time
  # gets none, and needs that of the frontend. "filter compression" would add a second filter, for requests.
  features-compression-filter:
    internal: true
    formerly: ['da807ef73977']
    template: |
      {% if routing.features.sharesCompression && haproxy.supports.runtimeBackends %}
          filter comp-res
      {% endif %}

  frontend-before-features-compression:
    internal: true
    template: |
      {% if length(settings.compressTypes ?? []) === 0 %}
      {% include "features-compression-filter" %}
      {% endif %}

  features-compression-of-all:
    internal: true
    template: |
      {# The lines that settings.compressTypes gives to the frontend of clients. #}
          filter compression
          compression algo gzip
          {% for type in settings.compressTypes %}
          compression type {{ type }}
          {% endfor %}

  # Sorts before global-features-steps, which needs the step.
  global-features-cache:
    internal: true
    template: |
      {# A file of its own, so that it is there beside copies of the others. #}
          lua-load-per-thread {{ path("file", "features-cache.lua") }}

  # The cache is in a backend, so all rules of the frontend come before it, and other routes pass no filter.
  frontend-routed-960-cache:
    internal: true
    template: |
      {% if routing.features.cache %}
          acl to-cache var(txn.flags) -m sub N
          acl own-target var(txn.t),strcmp(txn.target) eq 0
          acl own-target var(txn.t) -m str _relay _backoff
          http-request lua.cache-request {{ (settings.requestIdHeader || "x-request-id").toLowerCase() | word }} if to-cache own-target
          {# No key covers a body. #}
          http-request unset-var(txn.cache_key) if to-cache !{ internal.htx.has_eom } or to-cache { req.body_len gt 0 }
          http-request set-var(txn.t) str(_cache) if { var(txn.cache_key) -m found } !{ var(txn.t) -m str _backoff }
          http-after-response lua.cache-invalidate if { var(txn.cache_slot) -m found } { status 200:399 }
      {% endif %}

  section-features-cache:
    internal: true
    template: |
      {% if routing.features.cache %}
      {% section "cache _responses" %}
      cache _responses
          total-max-size {{ routing.features.cache.megabytes | word }}
          max-object-size {{ routing.features.cache.maxObjectSize | word }}
          max-age 31536000
      {% endsection %}
      {% endif %}

  # For the backends that lead to _internal.
  features-cache-rules:
    internal: true
    template: |
      {# The key stands in for the path, for one rule. HAProxy would look nothing up for a request with Authorization. #}
          acl keyed var(txn.cache_key) -m found
          http-request set-var(txn.cache_target) pathq if keyed
          http-request set-var(txn.cache_credentials) req.fhdr(authorization) if keyed
          http-request del-header authorization if keyed
          http-request set-pathq /%[var(txn.cache_key)] if keyed
          http-request cache-use _responses if keyed
          http-request set-pathq %[var(txn.cache_target)] if keyed
          http-request set-header authorization %[var(txn.cache_credentials)] if { var(txn.cache_credentials) -m found }
          acl hit res.cache_hit
          acl kept res.cache_hit
          acl kept var(txn.cache_stores) -m found
          http-response lua.cache-response if keyed !hit { status 200 } !METH_HEAD
          http-response cache-store _responses if kept !hit
          http-response del-header cache-control if kept
          {% for name in ["cache-control", "vary"] %}
          http-response set-header {{ name | word }} %[res.fhdr(x-haptic-{{ name | word }})] if kept { res.fhdr(x-haptic-{{ name | word }}) -m found }
          {% endfor %}
          http-response set-var(txn.cache_age) res.hdr_val(age) if hit
          http-response set-var(txn.cache_age,ifnotset) int(0) if kept
          http-response set-header age %[res.hdr_val(x-haptic-age),add(txn.cache_age)] if kept { res.hdr(x-haptic-age) -m found }
          http-response del-header x-haptic- -m beg if kept
          http-response set-header x-cache %[res.cache_hit,iif(HIT,MISS)] if keyed
          http-response set-var(txn.cause) str(cache) if hit

files:
  features-names.lua:
    template: |
      {% verbatim %}
      do -- server-names.lua
      -- Alternative names of servers. HAProxy shows a certificate only with a response, so each server first gets a request without content.
      local F = features

      -- DER -> its elements as { tag, content }
      local function elements(der)
        local found, at = {}, 1
        while at < #der do
          local tag, length, start = ("BB"):unpack(der, at)
          if length > 127 then
            length, start = (">I" .. length - 128):unpack(der, start)
          end
          found[#found + 1], at = { tag = tag, content = der:sub(start, start + length - 1) }, start + length
        end
        return found
      end
      local function inside(der) return elements(elements(der)[1].content) end

      local EXTENSIONS, SUBJECT_ALT_NAME, KINDS = 0xA3, "\x55\x1D\x11", { [0x82] = "dns", [0x86] = "uri" }
      local function alternative_names(certificate)
        local last = table.remove(elements(inside(certificate)[1].content))
        for _, extension in ipairs(last.tag == EXTENSIONS and inside(last.content) or {}) do
          local fields = elements(extension.content)
          if fields[1].content == SUBJECT_ALT_NAME then return inside(fields[#fields].content) end
        end
      end

      -- A wildcard stands for one label, in the certificate or in the wanted name.
      local function is_same_host(a, b)
        if a == b then return true end
        local first, parent = a:match("^([^.]+)(%..+)$")
        local other, other_parent = b:match("^([^.]+)(%..+)$")
        return parent ~= nil and parent == other_parent and (first == "*" or other == "*")
      end

      local function from_hex(hex) return F.unescape(hex:gsub("..", "%%%0")) end

      local function has_name(certificate, wanted)
        for _, name in F.each(alternative_names(certificate)) do
          for kind, hex in wanted:gmatch("(%a+)%-(%x+)") do
            local text = KINDS[name.tag] == kind and from_hex(hex)
            if text and (text == name.content or kind == "dns" and is_same_host(name.content:lower(), text)) then return "yes" end
          end
        end
        return "no"
      end

      -- Whether a certificate in hexadecimal digits has one of the names ":dns-<hex>:uri-<hex>:".
      local checked = F.cache(1 << 20)
      core.register_converters("has-name", function(hex, wanted)
        local key = hex .. wanted
        return checked.values[key] or checked.put(key, has_name(from_hex(hex), wanted), #key)
      end)

      local PROBE = "OPTIONS * HTTP/1.1\r\nhost: localhost\r\nx-haptic-backend: %s\r\nx-haptic-probe: %s\r\n%sconnection: close\r\n\r\n"
      -- Microseconds. A verdict is renewed in the background, and ends if nothing has used it for long.
      local RENEW_PASSED, RENEW_FAILED, KEEP = 10e6, 1e6, 30e6
      local verdicts = F.cache(4 << 20)

      -- HAProxy refuses a certificate that lacks the server name which it has sent, so such a server gets connections without one.
      local NAMED, NAMELESS = "named", "nameless"

      local function passes(backend, name, header)
        local ok, answer = pcall(F.call, PROBE:format(backend, name, header))
        return ok and type(answer) == "table"
      end

      local function probe(verdict, backend, name)
        local passed = passes(backend, name, "") and NAMED or passes(backend, name, "x-haptic-nameless: /\r\n") and NAMELESS
        verdict.passed, verdict.time, verdict.is_pending = passed, F.microseconds(), false
      end

      -- How the server shows one of the names, or false; nil until its probe has ended.
      local function has_passed(backend, name, address, now)
        local key = backend .. " " .. name .. " " .. address
        local verdict = verdicts.values[key] or verdicts.put(key, { time = 0 }, #key + 150)
        if not verdict.is_pending and now - verdict.time > (verdict.passed and RENEW_PASSED or RENEW_FAILED) then
          verdict.is_pending, verdict.passed = true, now - verdict.time < KEEP and verdict.passed or nil
          core.register_task(probe, verdict, backend, name)
        end
        return verdict.passed
      end

      -- "*" if all servers that are up have passed in one way, else the name of one that has; that way; and whether a probe has to end first.
      local function choose(txn, backend)
        local passed, ways, is_uniform, waits, now = {}, {}, true, false, F.microseconds()
        for name, server in pairs(core.backends[backend].servers) do
          local ok, state = pcall(txn.f.srv_is_up, txn.f, backend .. "/" .. name)
          if ok and (state == true or state == 1) and not server:is_draining() then
            local verdict = has_passed(backend, name, server:get_addr() or "", now)
            if verdict then
              passed[#passed + 1], ways[#ways + 1] = name, verdict
            end
            is_uniform, waits = is_uniform and verdict and verdict == ways[1], waits or verdict == nil
          end
        end
        if is_uniform then return "*", ways[1], waits end
        local index = #passed > 0 and math.random(#passed)
        return passed[index], ways[index], waits
      end

      core.register_action("choose-named-server", { "http-req" }, function(txn)
        for _ = 1, 1000 do
          local name, way, waits = choose(txn, txn.f:be_name())
          if name then txn:set_var("txn.named", name) end
          if way == NAMELESS then txn:set_var("txn.server_name", "/") end
          if name or not waits then return end
          core.msleep(10)
        end
      end)
      end
      {% endverbatim %}

  features-calls.lua:
    template: |
      local SOCKET = {{ json("unix@" + haproxy.paths.workerSocket + ".i") }}
      local TIMEOUT_SECONDS = {{ routing.features.callTimeout }} / 1000 + 1
      local HEADER_BYTES = {{ routing.features.hasOwnBufferSize ? 15360 : $byteCount(settings.limits.headerBytes) }}
      local OTHER_NAMESPACES = {{ settings.features.otherNamespaces === true }}
      local LISTED_SERVICES = {{ json("," + routing.features.listedServices.join(",") + ",") }}
      local spares = {{ !haproxy.supports.runtimeBackends }} and Map.new("maps/spares.map", Map._str)
      {% verbatim %}
      do -- calls.lua
      -- Requests to auth services, error services and mirrors. Not with core.httpclient: it keeps a body of any size in memory.
      local F = features

      local DEEPEST_CALL, MARK_BYTES = 3, 12
      local REQUEST_ROOM = HEADER_BYTES - 2048
      local programs = Map.new("maps/features.map", Map._str)
      local OF_CONNECTION = {
        connection = true,
        ["content-length"] = true,
        expect = true,
        host = true,
        ["keep-alive"] = true,
        te = true,
        ["transfer-encoding"] = true,
        upgrade = true,
      }

      function F.has_servers(r, backend) return (r.txn.c:nbsrv(spares and spares:lookup(backend) or backend) or 0) > 0 end

      -- Whether _internal or the server has refused a message for the size of its headers.
      function F.was_too_long(message, answer)
        if answer and answer.status ~= 400 and answer.status ~= 414 and answer.status ~= 431 then return false end
        return message and message:find("\r\n\r\n", 1, true) > HEADER_BYTES
      end

      -- Headers as HAProxy lists them -> edits that set them in another message
      function F.edits_of(headers)
        local edits = {}
        for name, values in pairs(headers) do
          if not OF_CONNECTION[name] then
            for index = 0, #values do
              edits[#edits + 1] = (index == 0 and F.set or F.add)(name, values[index])
            end
          end
        end
        return edits
      end

      local lua_patterns = F.cache(1 << 18)
      local function lua_pattern(pattern)
        return lua_patterns.values[pattern]
          or lua_patterns.put(pattern, "^" .. pattern:lower():gsub("[^%w*]", "%%%0"):gsub("%*", ".*") .. "$", 100 + 3 * #pattern)
      end

      function F.is_named(name, patterns)
        for _, pattern in F.each(patterns) do
          if pattern == "*" or name:find(lua_pattern(pattern)) then return true end
        end
        return false
      end

      function F.only(edits, patterns)
        local kept = {}
        for _, edit in ipairs(edits) do
          kept[#kept + 1] = F.is_named(edit.name, patterns) and edit or nil
        end
        return kept
      end

      -- The body of the request, or nil if HAProxy does not have all of it.
      function F.whole_body(r)
        local fetch = r.txn.f
        local body, length = fetch:req_body() or "", F.header(r, "content-length")
        if length then return #body == tonumber(length) and body or nil end
        if F.starts(F.header(r, "content-type") or "", "application/grpc") then return nil end
        -- HAProxy stops waiting at the end of the body or of the buffer. Removed headers have left their room unused, and a line takes 8 bytes more.
        local headers = rawget(r, "header_lines") or fetch:req_hdrs()
        local used = #body + #r.uri + #headers + 8 * select(2, headers:gsub("\n", ""))
        return (body == "" or used <= REQUEST_ROOM) and body or nil
      end

      -- A URL may lead back to its own route. Each call adds a mark to the header Haptic-Calls, which only this process can make. Marks
      -- count from the first one of the calling namespace on, so what a client or another namespace's service claims does not.
      local marks = F.cache(1 << 18)
      local function calls_header(r, namespace, in_request)
        local txn, mark = r.txn, marks.values[namespace]
        if not mark then
          local key = txn:get_var("proc.call_key") or txn.f:uuid(4)
          txn:set_var("proc.call_key", key)
          mark = marks.put(namespace, txn.c:base64(txn.c:digest(key .. namespace, "sha256")):sub(1, MARK_BYTES), 150)
        end
        local claimed = txn:get_var("txn.claimed_calls")
        if not claimed and in_request then claimed = txn.f:req_fhdr("haptic-calls") end
        if not claimed and not in_request then claimed = F.header(r, "haptic-calls") end
        if not claimed then return mark end
        local first = claimed:find(mark, 1, true)
        if first and #claimed - first + 1 >= DEEPEST_CALL * MARK_BYTES then return nil end
        return claimed:sub(-64 * MARK_BYTES) .. mark
      end

      -- The header lines that tell _internal where a request goes, or nil if the namespace may not call there.
      local function destination(r, to, namespace)
        if to.external then
          local name = F.expand(r, to.external.name)
          local route = to.served and programs:lookup("@" .. namespace .. "|" .. name .. "|" .. to.served)
          if route and not route:find("|", 1, true) then return "x-haptic-backend: " .. route end
          if route then return "x-haptic-backend: _503\r\nx-haptic-called: " .. route end
          if to.hosts then return nil end
          local scheme = F.expand(r, to.external.scheme)
          local port = to.external.port or scheme == "https" and 443 or 80
          return ("x-haptic-backend: _external\r\nx-haptic-server: %s %s %d"):format(scheme, F.header_value(name), port)
        end
        local is_allowed = not to.namespace or to.namespace == namespace or to.byOperator or OTHER_NAMESPACES
        if is_allowed or LISTED_SERVICES:find("," .. to.backend:match("^[^_]*_[^_]*"):gsub("_", "/") .. ",", 1, true) then
          return "x-haptic-backend: " .. to.backend
        end
      end

      -- Header lines without those whose names are keys of `dropped`. A pattern would take time for each byte of a session's cookie.
      local find, sub = string.find, string.sub
      local function without_lines(text, dropped)
        local kept, from, at, colon = "", 1, 1, find(text, ":", 1, true)
        while colon do
          local after = find(text, "\n", colon, true) + 1
          if dropped[sub(text, at, colon - 1)] then
            kept, from = kept .. sub(text, from, at - 1), after
          end
          at, colon = after, find(text, ":", after, true)
        end
        return kept .. sub(text, from, at - 1)
      end

      local STEERING = setmetatable({}, { __index = function(_, name) return F.starts(name, "x-haptic-") end })

      -- A function that takes the headers of a request as HAProxy prints them, and returns the lines that a call may pass on, without those
      -- of `names`. That is far cheaper than an edit for each header.
      function F.header_filter(names)
        local dropped = { ["haptic-calls"] = "" }
        for name in pairs(OF_CONNECTION) do
          dropped[name] = ""
        end
        for _, name in ipairs(names) do
          dropped[name] = ""
        end
        local patterns = { "x-haptic-[^:]*+" }
        for name in pairs(dropped) do
          patterns[#patterns + 1] = "\\Q" .. name .. "\\E"
        end
        -- One search finds the runs of lines that stay, unless there are more than eight.
        local name = "(?:" .. table.concat(patterns, "|") .. "):"
        local _, runs =
          Regex.new("^" .. ("(?:" .. name .. "[^\\n]*+\\n)*+((?:(?!" .. name .. ")[^:\\n]++:[^\\n]*+\\n)*+)"):rep(8) .. "\\r\\n\\z", true)
        return function(text)
          local found, groups = runs:match(text)
          if found then return table.concat(groups, "", 2) end
          local lines = without_lines(text, dropped)
          return find(lines, "x-haptic-", 1, true) and without_lines(lines, STEERING) or lines
        end
      end

      -- The bytes of a request for the frontend _internal, or nil if the route may not send it. The edits apply to the header lines `given`.
      function F.message(r, to, method, edits, body, given)
        local namespace = r.object:match("^[^/]*")
        local calls = calls_header(r, namespace, given)
        local steering = destination(r, to, namespace)
        if not calls or not steering then return nil end
        if rawget(r, "time_left") then steering = steering .. "\r\nx-haptic-timeout: " .. r.time_left end
        -- By the name of a header, its lines.
        local headers, replaced, host, te = {}, {}, nil, nil
        for index = 1, #edits do
          local edit = edits[index]
          local name, value = edit.name:lower(), edit.value
          local lines = edit.kind == "add" and headers[name] or nil
          if value == "" then value = nil end
          if value and (value:find("\n", 1, true) or value:find("\r", 1, true)) then value = F.header_value(value) end
          if edit.kind ~= "add" then replaced[name] = "" end
          if name == "host" then
            host = value
          elseif name == "te" then
            te = value
          elseif not OF_CONNECTION[name] and not name:find("^x%-haptic%-") then
            headers[name] = value and (lines or "") .. name .. ": " .. value .. "\r\n" or lines
          end
        end
        headers["haptic-calls"] = "haptic-calls: " .. calls .. "\r\n"
        if te then headers.te = "te: trailers\r\n" end
        body = body or ""
        if body ~= "" or method ~= "GET" then headers["content-length"] = "content-length: " .. #body .. "\r\n" end
        local lines = { method, " ", F.uri(F.expand(r, to.uri)), " HTTP/1.1\r\nhost: ", F.header_value(host or F.expand(r, to.host)), "\r\n" }
        lines[#lines + 1] = given and next(replaced) and without_lines(given, replaced) or given
        for _, text in pairs(headers) do
          lines[#lines + 1] = text
        end
        return table.concat(lines) .. "x-haptic-source: " .. r.source .. "\r\n" .. steering .. "\r\n\r\n" .. body
      end
      end
      do -- call-sockets.lua
      -- Sends the messages of calls.lua to the frontend _internal, and reads the answers.
      local F = features

      -- An answer has to fit into one buffer of HAProxy, with its headers.
      local LARGEST_BODY = 12288

      local function exactly(socket, length)
        local bytes = socket:receive(length)
        return bytes and #bytes == length and bytes or nil
      end

      -- -> the headers, and their estimated size; nil if they are incomplete
      local function read_headers(socket)
        local headers, bytes = {}, 0
        while true do
          local line = socket:receive("*l")
          if line == "" then return headers, bytes end
          local name, value = (line or ""):match("^([^:]+): *(.*)$")
          if not name then return nil end
          name = name:lower()
          local values = headers[name]
          if values then
            values[#values + 1] = value
          else
            headers[name] = { [0] = value }
          end
          bytes = bytes + #line + 200
        end
      end

      -- -> the body, or nil if it is too large or incomplete; and the trailers, if the message was read to its declared end
      local function read_body(socket, headers)
        local length = headers["content-length"] and tonumber(headers["content-length"][0])
        if length then
          local body = length == 0 and "" or length <= LARGEST_BODY and exactly(socket, length) or nil
          return body, body and {}
        end
        local body = ""
        while not headers["transfer-encoding"] do
          local byte = socket:receive(1)
          if not byte or #body > LARGEST_BODY then return not byte and body or nil end
          body = body .. byte
        end
        while true do
          local size = tonumber(socket:receive("*l") or "", 16)
          if size == 0 then return body, (read_headers(socket)) end
          local chunk = size and #body + size <= LARGEST_BODY and exactly(socket, size + 2)
          if not chunk then return nil end
          body = body .. chunk:sub(1, -3)
        end
      end

      -- NTLM and Negotiate authenticate a connection, which then belongs to one client.
      local function ends_sharing(headers)
        local challenges = headers["www-authenticate"] and table.concat(headers["www-authenticate"], " ", 0):lower()
        return headers.connection or challenges and (challenges:find("ntlm") or challenges:find("negotiate"))
      end

      -- -> the answer or nil; and "clean" if the socket can take another message, or "lost" if a connection has ended without an answer
      local function read_answer(socket, is_head)
        local status = tonumber((socket:receive("*l") or ""):match("^HTTP/1%.%d (%d%d%d)") or "")
        if not status then return nil, "lost" end
        local headers, bytes = read_headers(socket)
        if not headers or status == 101 then return nil end
        if headers["x-haptic-error"] then return nil, status == 502 and "lost" end
        if status < 200 then return read_answer(socket, is_head) end
        local body, trailers = "", {}
        if not is_head and status ~= 204 and status ~= 304 then
          body, trailers = read_body(socket, headers)
        end
        local answer = {
          status = status,
          headers = F.edits_of(headers),
          connection = headers.connection and table.concat(headers.connection, ",", 0):lower(),
          grpc_status = trailers and trailers["grpc-status"],
          body = body,
          bytes = bytes + #(body or ""),
        }
        return answer, trailers and not ends_sharing(headers) and "clean"
      end

      local function exchange(socket, message)
        if socket:send(message) ~= #message then return nil, "lost" end
        return read_answer(socket, F.starts(message, "HEAD "))
      end

      local function open()
        local socket = core.tcp()
        socket:settimeout(TIMEOUT_SECONDS)
        if socket:connect(SOCKET) then return socket end
        socket:close()
      end

      -- Kept sockets. A request takes one out of `idle` and returns it only after a whole answer, so no other request can read its answer.
      -- HAProxy collects all garbage of a thread after a request that has opened more or fewer sockets than it closed. So one task, which
      -- never ends, opens and closes the kept ones. HAProxy may interrupt Lua code anywhere, but not within table.insert or table.remove.
      local TICKS_OF_SECOND, MOST_OPENED = 20, 16
      local idle, spent, missed, fewest_idle, has_keeper = {}, {}, 0, 0, false
      -- The sockets in use, as a set for each second. A request whose client has left never returns its socket.
      local lent = { {} }

      local function replenish()
        local wanted = math.min(missed, MOST_OPENED)
        missed = 0
        for _ = 1, wanted do
          local socket = core.get_info().Stopping == 0 and open()
          if not socket then return end
          table.insert(idle, socket)
        end
      end

      -- Unused sockets close within two seconds, since they keep a replaced worker alive.
      local function close_unused()
        for _ = 1, fewest_idle do
          local socket = table.remove(idle, 1)
          if socket then socket:close() end
        end
        fewest_idle = #idle
        table.insert(lent, 1, {})
        for socket in pairs(#lent > TIMEOUT_SECONDS + 2 and table.remove(lent) or {}) do
          socket:close()
        end
      end

      local function keep_sockets()
        for tick = 1, math.maxinteger do
          replenish()
          if tick % TICKS_OF_SECOND == 0 then close_unused() end
          while #spent > 0 do
            table.remove(spent):close()
          end
          core.msleep(1000 // TICKS_OF_SECOND)
        end
      end

      -- -> the answer or nil, and whether it is final
      local function ask_kept(message)
        local socket = table.remove(idle)
        if not socket then
          missed = missed + 1
          if not has_keeper then
            has_keeper = true
            core.register_task(keep_sockets)
          end
          return nil, false
        end
        fewest_idle = math.min(fewest_idle, #idle)
        local in_use = lent[1]
        in_use[socket] = true
        local answer, state = exchange(socket, message)
        in_use[socket] = nil
        table.insert(state == "clean" and idle or spent, socket)
        return answer, state ~= "lost"
      end

      -- The answer of the server, or nil. A message that may be repeated uses a kept connection, and a new one if that has just ended.
      function F.call(message, may_repeat)
        if not message then return nil end
        -- CONNECT would turn the socket into a tunnel to one server.
        if may_repeat and not F.starts(message, "CONNECT ") then
          local answer, is_final = ask_kept(message)
          if is_final then return answer end
        end
        local socket = open()
        if not socket then return nil end
        local answer = exchange(socket, message)
        socket:close()
        return answer
      end
      end
      do -- mirrors/step.lua
      local F = features
      local MOST_COPIES = 64

      -- Copies in flight by object. A slow mirror loses copies and delays no request.
      local copies = {}
      local function send_copy(object, message)
        pcall(F.call, message)
        copies[object] = copies[object] > 1 and copies[object] - 1 or nil
      end

      -- A call of gRPC has no declared length, and a stream must not wait for its end. A unary call ends right after its headers.
      local WAITS_FOR_CALL, WAIT_MS = 25, 2
      local function whole_call(r)
        local fetch = r.txn.f
        for _ = 1, WAITS_FOR_CALL do
          local has_ended = fetch:internal_htx_has_eom()
          if has_ended == true or has_ended == 1 then return fetch:req_body() or "" end
          core.msleep(WAIT_MS)
        end
      end

      function F.mirror(r, mirrors)
        local headers, target = r.txn.http:req_get_headers(), F.forwarded_target(r.txn)
        -- A backend gets what the route's server gets. The variables of a URL are those of the client's request.
        local changed = setmetatable({ uri = target, sent_uri = target, headers = headers }, { __index = r })
        local is_grpc, whole = F.starts(F.header(r, "content-type") or "", "application/grpc"), nil
        for _, mirror in ipairs(mirrors) do
          local is_drawn = math.random() < (mirror.share or 1)
          if is_drawn and mirror.body ~= false and whole == nil then whole = F.whole_body(r) or is_grpc and whole_call(r) or false end
          local body, to = mirror.body == false and "" or whole, mirror.to
          if is_drawn and body and (copies[r.object] or 0) < MOST_COPIES then
            local edits = F.edits_of(headers)
            edits[#edits + 1] = is_grpc and F.set("te", "trailers") or nil
            local message = F.message((to.namespace or to.external) and r or changed, to, r.method, edits, body)
            copies[r.object] = (copies[r.object] or 0) + 1
            core.register_task(send_copy, r.object, message)
          end
        end
      end
      end
      {% endverbatim %}

  features-attempts.lua:
    template: |
      {% verbatim %}
      do -- backoff/step.lua
      -- Retries after a pause. HAProxy repeats requests only at once, so _backoff repeats them for the status 425, and _internal waits.
      local F = features
      local AGAIN = 425
      local IDEMPOTENT = { GET = true, HEAD = true, OPTIONS = true, TRACE = true, PUT = true, DELETE = true }

      -- Milliseconds until the request's time-out for all attempts.
      local function time_left(txn)
        local limit = tonumber(txn:get_var("txn.r"):match("^[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|([^|]*)")) or math.huge
        return limit + tonumber(txn:get_var("txn.request"):match("%d+")) - F.microseconds() // 1000
      end

      core.register_action("before-attempt", { "http-req" }, function(txn)
        if txn.f:sc_http_req_cnt(3) > 1 then core.msleep(F.program_of(txn:get_var("txn.r")).backoff.pause) end
        local left = time_left(txn)
        if left < math.huge then txn:set_var("txn.server_timeout", math.max(1, math.min(left, tonumber(txn:get_var("txn.server_timeout"))))) end
        txn:set_var("txn.method", txn.f:method())
      end)

      local function may_repeat(txn, backoff, status)
        local is_own = not txn:get_var("txn.answered")
        if is_own and status == 503 then return true end
        if not IDEMPOTENT[txn:get_var("txn.method")] then return false end
        if is_own then return status == 502 or status == 504 and backoff.afterTimeout end
        return backoff.statuses[tostring(status)]
      end

      core.register_action("after-attempt", { "http-after-res" }, function(txn)
        local backoff, status = F.program_of(txn:get_var("txn.r")).backoff, txn.f:status()
        local again = may_repeat(txn, backoff, status) and txn.f:sc_http_req_cnt(3) <= backoff.retries and time_left(txn) > backoff.pause
        txn.http:res_set_header("x-haptic-status", tostring(status))
        if again or status == AGAIN then txn.http:res_set_status(again and AGAIN or 400) end
      end)

      -- Also for a request that was too large to be repeated.
      core.register_action("restore-status", { "http-res" }, function(txn)
        local status = tonumber(txn.f:res_hdr("x-haptic-status") or "")
        if status and status ~= txn.f:status() then txn.http:res_set_status(status) end
        txn.http:res_del_header("x-haptic-status")
      end)
      end
      {% endverbatim %}

  features-cache.lua:
    internal: true
    formerly: ['ba3b2d0de209']
    template: |
      local CHANGES = {{ json(path("file", "cache-changes")) }}
      {% verbatim %}
      do -- cache/request.lua
      -- Decides whether a request may use the cache, and under which key. HAProxy's own key is only the URL.
      -- luacheck: read globals CHANGES
      local F = features
      -- Slot of a URL -> its last change. URLs share slots, so no change is ever forgotten.
      local SLOTS = 65536
      local changes = Map.new(CHANGES, Map._str)
      -- A converter takes no more than a buffer.
      local LONGEST_KEY = 15000

      local function set_of(words)
        local set = {}
        for word in words:gmatch("%S+") do
          set[word] = true
        end
        return set
      end

      local SAFE = set_of("GET HEAD OPTIONS TRACE")
      -- These ask for something else than the whole current response.
      local FOR_SERVER = set_of([[range if-range if-match if-unmodified-since upgrade expect
        x-http-method x-http-method-override x-method-override]])
      -- Servers build responses from these, often without Vary.
      local IN_KEY = set_of([[host accept-encoding origin forwarded x-host x-scheme x-original-url x-original-uri x-rewrite-url
        x-original-host x-original-forwarded-host x-http-host-override x-url-scheme front-end-https ssl-client-verify]])
      -- These differ between the requests of one client.
      local VOLATILE = set_of([[x-request-id traceparent tracestate b3 x-b3-traceid x-b3-spanid x-b3-parentspanid x-amzn-trace-id
        if-none-match if-modified-since cache-control pragma priority referer]])
      local CREDENTIALS = set_of([[auth token jwt session secret cookie key user login passw credential signature identity principal consumer
        email account tenant customer org%-?id client%-id client%-cert ^x%-ssl%- %-dn$]])

      local kinds = F.cache(1 << 16)
      local function kind_of(name)
        -- CGI and its heirs read "_" and "." in a name as "-".
        local plain, kind = name:gsub("[_.]", "-"), "other"
        if FOR_SERVER[plain] then
          kind = "for server"
        elseif VOLATILE[name] then
          kind = "volatile"
        elseif not F.starts(plain, "sec-") and plain ~= "user-agent" then
          kind = (IN_KEY[plain] or F.starts(plain, "x-forwarded-") and plain ~= "x-forwarded-for") and "key" or kind
          for pattern in pairs(CREDENTIALS) do
            kind = plain:find(pattern) and "credential" or kind
          end
        end
        return kinds.put(name, kind, 100 + #name)
      end

      -- Logins remove their credentials from the request.
      function F.keep_credentials(r, cache)
        if cache.consumer then r.arrived_headers = r.txn.f:req_hdrs() end
      end

      -- The headers that the features of the route have set. Their values may come from the client's address, a cookie or an auth service.
      local function edited_names(r)
        local names = {}
        for _, view in ipairs(r and { r, table.unpack(rawget(r, "scopes") or {}) } or {}) do
          for _, edits in ipairs({ rawget(view, "request_edits") or {}, rawget(view, "early_edits") }) do
            for _, edit in ipairs(edits) do
              names[edit.name:lower()] = true
            end
          end
        end
        return names
      end

      local function has_only(cookies, listed)
        for pair in cookies:gmatch("[^;]+") do
          if not listed[pair:match("^ *([^=]*)")] or pair:find(",", 1, true) then return false end
        end
        return true
      end

      -- Whether a header is a part of the key whenever a request has it. Vary may name only those.
      function F.is_in_cache_key(lookup, name)
        local kind = kinds.values[name] or kind_of(name)
        if lookup.cache.headers[name] then return true end
        if name == "x-request-id" or name == lookup.id_header then return false end
        return lookup.edited[name] or kind ~= "volatile" and (lookup.cache.consumer or kind ~= "other")
      end

      -- Adds header lines to the key. Returns false if the request has to reach the server.
      local function add_headers(key, lookup, text)
        local cache = lookup.cache
        for name, value in text:gmatch("([^:\r\n]+): ([^\r]*)") do
          local kind = kinds.values[name] or kind_of(name)
          if kind == "for server" or name == "cache-control" and value:lower():find("no-store", 1, true) then return false end
          if kind == "credential" and not cache.consumer then
            local is_listed = name ~= "authorization" and cache.headers[name] or name == "cookie" and has_only(value, cache.cookies)
            if not is_listed then return false end
          end
          if F.is_in_cache_key(lookup, name) then key[#key + 1] = name .. ":" .. value end
        end
        return true
      end

      local function is_excluded(txn, cache)
        for _, start in F.each(cache.excludePaths) do
          if F.starts(txn:get_var("txn.path"), start) or F.starts(txn:get_var("txn.lookup"), start) then return true end
        end
      end

      local function key_of(txn, r, program, lookup)
        local cache, fetch = lookup.cache, txn.f
        local certificate = fetch:ssl_c_sha1()
        -- A rewrite may have met the login of another route.
        local is_personal = program._identifies or certificate or r and rawget(r, "met_guards")
        if is_personal and not cache.consumer or is_excluded(txn, cache) or fetch:req_fhdr_cnt("authorization") > 1 then return nil end
        local key = {
          txn:get_var("txn.sent") or "",
          txn:get_var("txn.p"),
          fetch:ssl_fc_protocol() and "tls" or "",
          certificate and txn.c:hex(certificate) or "",
          cache.source and (r and r.source or fetch:src()) or "",
        }
        if not add_headers(key, lookup, fetch:req_hdrs()) then return nil end
        key[#key + 1] = ""
        return add_headers(key, lookup, r and rawget(r, "arrived_headers") or "") and table.concat(key, "\n")
      end

      core.register_action("cache-request", { "http-req" }, function(txn, id_header)
        local route, method = txn:get_var("txn.r"), txn.f:method()
        local program, id = F.program_of(route)
        local target = txn:get_var("txn.target")
        local url = (txn:get_var("txn.host") or "") .. (txn.f:pathq() or "")
        local slot = tostring(txn.c:crc32(url) % SLOTS)
        if not SAFE[method] then return txn:set_var("txn.cache_slot", slot) end
        -- A fallback is no answer to keep.
        if method ~= "GET" and method ~= "HEAD" or target ~= route:match("^[^|]*|[^|]*|[^|]*|([^|]*)") then return end
        local r = txn:get_priv()
        local lookup = { cache = program.cache, edited = edited_names(r), id_header = id_header }
        local rest = key_of(txn, r, program, lookup)
        local key = rest and table.concat({ route:match("^[^|]*|([^|]*)"), id, target, changes:lookup(slot) or "", url, rest }, "\n")
        if not key or #key > LONGEST_KEY then return end
        txn:set_var("txn.cache_key", txn.c:hex(txn.c:digest(key, "sha256")))
        -- Without an earlier step, nothing is planned for the response.
        r = r or { program = {}, response_edits = {} }
        r.cache_lookup = lookup
        txn:set_priv(r)
      end, 1)

      -- RFC 9111, 4.4. HAProxy by itself would drop only the variant of the client that has changed the resource.
      core.register_action(
        "cache-invalidate",
        { "http-after-res" },
        function(txn) core.set_map(CHANGES, txn:get_var("txn.cache_slot"), txn.f:uuid(4)) end
      )
      end
      do -- cache/response.lua
      -- Decides by RFC 9111 whether a response is kept, and for how long. HAProxy's own cache ignores Age, knows few names in Vary, and keeps
      -- Set-Cookie.
      local F = features
      local MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec"

      -- Seconds since 1970; nil for any but the preferred form of dates.
      local function time_of(text)
        local day, name, year, hour, minute, second = (text or ""):match("^%a%a%a, (%d%d) (%u%l%l) (%d%d%d%d) (%d%d):(%d%d):(%d%d) GMT$")
        local at = name and MONTHS:find(name, 1, true)
        if not at then return nil end
        -- Years begin in March here, so that the leap day is their last.
        local month = (at // 3 + 10) % 12
        year = tonumber(year) - month // 10
        local days = year * 365 + year // 4 - year // 100 + year // 400 + (153 * month + 2) // 5 + tonumber(day) - 719469
        return ((days * 24 + tonumber(hour)) * 60 + tonumber(minute)) * 60 + tonumber(second)
      end

      local function seconds(text) return text:find("^%d+$") and math.floor(math.min(tonumber(text), 1 << 31)) end

      -- Directive -> seconds. An invalid value counts as 0, and of several the smallest holds.
      local function directives_of(text)
        local directives = {}
        local unquoted = text:lower():gsub("\\.", "_"):gsub('"(%d+)"', "%1"):gsub('"[^"]*"', "_")
        for name, value in unquoted:gmatch("([^%s,;=]+)=?([^%s,;]*)") do
          directives[name] = math.min(directives[name] or math.huge, seconds(value) or 0)
        end
        return directives
      end

      local function lifetime_of(header, cache, now)
        local control = directives_of(header("cache-control") or "")
        if control["no-store"] or control["no-cache"] or control.private or directives_of(header("pragma") or "")["no-cache"] then return 0 end
        local expires = header("expires") and (time_of(header("expires")) or 0) - (time_of(header("date")) or now)
        return control["s-maxage"] or control["max-age"] or expires or cache.seconds or 0
      end

      local function is_wanted(header, lookup)
        local cache, kind = lookup.cache, (header("content-type") or ""):lower()
        if header("set-cookie") and not cache.stripSetCookie or F.starts(kind, "text/event-stream") then return false end
        if (tonumber(header("content-length") or "") or 0) > (cache.maxObjectSize or math.huge) then return false end
        for _, excluded in F.each(cache.excludeContentTypes) do
          if F.starts(kind, excluded) then return false end
        end
        for name in (header("vary") or ""):lower():gmatch("[^%s,]+") do
          if name == "*" or not F.is_in_cache_key(lookup, name) then return false end
          -- The server gets the client's address in it, which the request lacks at the lookup.
          if name == "x-forwarded-for" and not cache.source then return false end
        end
        return true
      end

      -- HAProxy gets one plain lifetime. The snippet "features-cache-rules" puts the server's headers back.
      core.register_action("cache-response", { "http-res" }, function(txn)
        local lookup, http, now = txn:get_priv().cache_lookup, txn.http, txn.f:date()
        local headers = http:res_get_headers()
        local function header(name) return headers[name] and table.concat(headers[name], ", ", 0) end
        local sent_age = seconds(header("age") or "0")
        if not sent_age or not is_wanted(header, lookup) then return end
        local age = math.max(sent_age, now - (time_of(header("date")) or now))
        local left = math.min(lifetime_of(header, lookup.cache, now) - age, lookup.cache.seconds or math.huge)
        if left <= 0 then return end
        http:res_del_header("set-cookie")
        for _, name in ipairs({ "cache-control", "vary", "age" }) do
          http:res_del_header(name)
          http:res_del_header("x-haptic-" .. name)
          local value = name == "age" and age > 0 and tostring(age) or header(name)
          if value then http:res_add_header("x-haptic-" .. name, value) end
        end
        -- HAProxy 3.0 reads past the end of the value, and would take further digits from its buffer.
        http:res_add_header("cache-control", "s-maxage=" .. left .. ", must-revalidate")
        txn:set_var("txn.cache_stores", true)
      end)
      end
      {% endverbatim %}

  # HAProxy 3.0 refuses a map without a file in the second thread.
  cache-changes:
    internal: true
    template: |
      # Lua fills this map at run time.

validationTests:
  # Routes come from later libraries, so the library annotations sends the requests.
  features-backends-rules:
    description: HAProxy reaches the frontend for its own calls by a socket that only it may open.
    buildsOn: base-without-routes
    assertions:
      - { type: contains, target: haproxy.cfg, pattern: '^frontend _internal\b.*\n(?: *#.*\n)* *bind .*\bmode 600\b' }
