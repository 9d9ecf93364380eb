# The frame of haproxy.cfg: one fixed frontend that routes everything by map files, and what it needs around it.
# How the frontend decides is explained in docs/routing.md.

watchedResources:
  services:
    apiVersion: v1
    resources: services
    indexBy: [metadata.namespace]
  endpointslices:
    apiVersion: discovery.k8s.io/v1
    resources: endpointslices
    indexBy: [metadata.namespace, 'metadata.labels.kubernetes\.io/service-name']
    debounce: 0s

settings:
  # Port key of the maps, up to the first "-": where it listens. The libraries of route kinds add theirs.
  listeners: {}
  # Address of a plain 200 for kubelet's readiness probe; empty: none.
  readiness: { bind: '' }
  timeouts:
    connect: 5s
    client: 50s
    server: 50s
    queue: 30s
    tunnel: 1h
    httpRequest: 10s
    httpKeepAlive: 60s
  # How long a worker that was replaced may finish what it serves.
  hardStopAfter: 30m
  # Empty backends of each profile, for HAProxy before 3.4: so many new backends need no reload.
  spareBackends: 4
  # To the standard output of the HAProxy container.
  accessLog: false
  # Megabytes of all threads together. A last resort that HAProxy may not survive: router.lua itself keeps below 8 MiB a thread
  # and what one decision needs.
  luaMemory: 1024

maps:
  hosts: { match: str, value: str, layer: host }
  paths: { match: beg, value: str, layer: path }
  lists: { match: str, value: str, layer: list }
  weights: { match: str, value: str, layer: leaf }
  # Filled by the core: which spare backend serves for a backend.
  spares: { match: str, value: str, layer: leaf }
  redirects: { match: str, value: str, layer: leaf }
  ids: { match: beg, value: str, layer: leaf }

haproxyConfig:
  template: |
    {% include "global" %}
    {% include "defaults" %}
    {% profiles %}
    {% include "frontend" %}
    {% include "builtin-backends" %}
    {% include "backends" %}
    {% include "route-maps" %}
    {% include "section-*" %}

templateSnippets:
  global:
    template: |
      {% section "global" %}
      global
          # normalize-uri is experimental on every version.
          expose-experimental-directives
          hard-stop-after {{ settings.hardStopAfter }}
          stats socket {{ haproxy.paths.workerSocket | word }} mode 600 level admin
          {% if settings.accessLog %}
          log stdout format raw local0
          {% endif %}
          {% if haproxy.supports.boolSampleConversion %}
          tune.lua.bool-sample-conversion normal
          {% endif %}
          tune.lua.maxmem {{ settings.luaMemory }}
          lua-load-per-thread {{ path("file", "router.lua") }}
          {% include "global-*" %}
      {% endsection %}

  defaults:
    template: |
      {% section "defaults" %}
      defaults base
          mode http
          option idle-close-on-response
          option http-keep-alive
          option forwardfor
          timeout connect {{ settings.timeouts.connect }}
          timeout client {{ settings.timeouts.client }}
          timeout server {{ settings.timeouts.server }}
          timeout queue {{ settings.timeouts.queue }}
          timeout tunnel {{ settings.timeouts.tunnel }}
          timeout http-request {{ settings.timeouts.httpRequest }}
          timeout http-keep-alive {{ settings.timeouts.httpKeepAlive }}
      {% endsection %}

  # "frontend-before-*" runs for every request, after the path is canonical and before anything is decided. There is no such
  # point after the decision: rules that need it go into "profile-*".
  frontend:
    template: |
      {% section "frontend http" %}
      frontend http from base
      {% for key, listener in settings.listeners %}
      {% bind listener.bind %}
          bind {{ listener.bind }} name {{ key | word }}
      {% endfor %}
          {% include "frontend-bind-*" %}
          {% if settings.accessLog %}
          log global
          log-format "%ci:%cp [%tr] %ft %b/%s %TR/%Tw/%Tc/%Tr/%Ta %ST %B %ts %{+Q}r route=%[str(),concat(,txn.rid),concat(,txn.k),concat(,txn.path,/?),map_beg({{ path("map", "ids") }},-)]"
          {% endif %}
          http-request deny status 405 if METH_CONNECT
          # --- canonical path
          http-request normalize-uri percent-decode-unreserved
          http-request normalize-uri percent-to-uppercase
          http-request normalize-uri path-strip-dot
          http-request normalize-uri path-strip-dotdot full
          http-request set-var(txn.p) so_name,field(1,-)
          http-request set-var(txn.host) req.hdr(host),host_only,lower,rtrim(.)
          # Decided by the path with repeated slashes merged; forwarded as it is.
          http-request set-var(txn.path) path
          http-request set-var(txn.path) path,regsub(//+,/,g) if { path -m sub // }
          http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]
          {% include "frontend-before-*" %}
          # --- fast path: exact host, most specific table
          http-request set-var(txn.hv) var(txn.p),concat(/,txn.host),map_str({{ path("map", "hosts") }})
          http-request set-var(txn.k) var(txn.hv),word(2,|)
          http-request set-var(txn.r) var(txn.k),concat(,txn.path,/?),map_beg({{ path("map", "paths") }})
          http-request set-var(txn.t) var(txn.r)
          acl tls ssl_fc
          acl plain var(txn.r) -m found
          acl special var(txn.r) -m sub |
          acl samesni var(txn.sni),strcmp(txn.host) eq 0
          # What an application might read as another path: encoded separators, path parameters, escapes that the
          # normalisation left or made. Hosts with the mark "!" have routes with access rules and refuse it.
          acl ambiguous path -m reg [;\\\\]|%(00|2[DEF]|3[0-9]|4[1-9A-F]|5[0-9ACF]|6[1-9A-F]|7[0-9AE])|%([^0-9A-F]|$)|%[0-9A-F]([^0-9A-F]|$)
          http-request deny status 400 if { var(txn.hv) -m sub ! } ambiguous
          http-request allow if plain !special !tls
          http-request set-var(txn.sni) ssl_fc_sni,lower,rtrim(.) if tls
          http-request allow if plain !special samesni
          # --- slow path: wildcard and default hosts, less specific tables, conditions
          http-request set-var-fmt(txn.sg) "%[var(txn.p)]\t%[method]\t%[var(txn.path)]?%[query]\n%[var(txn.host)]\n%[req.hdrs]" if !plain or { var(txn.r) -m beg ? } or tls !samesni
          http-request set-var(txn.rt) var(txn.sg),lua.route if { var(txn.sg) -m found }
          http-request set-var(txn.k) var(txn.rt),word(2,' ') if { var(txn.rt) -m found }
          http-request set-var(txn.r) var(txn.rt),word(3,' ') if { var(txn.rt) -m found }
          http-request deny status 400 if { var(txn.rt),word(1,' ') -m sub ! } ambiguous
          http-request set-var(txn.hc) var(txn.rt),word(1,' '),rtrim(!) if tls !samesni
          http-request set-var(txn.sc) var(txn.p),concat(/,txn.sni),lua.ctx if tls !samesni
          http-request return status 421 content-type text/plain string "misdirected\n" if tls !samesni !{ var(txn.sc),strcmp(txn.hc) eq 0 }
          # --- weights: "%id" -> "<total>|<one letter per share>", "%id|<letter>" -> route value
          acl weighted var(txn.r) -m beg %
          http-request set-var(txn.wk) var(txn.r),field(1,|) if weighted
          http-request set-var(txn.w) var(txn.wk),map_str({{ path("map", "weights") }}) if weighted
          http-request set-var(txn.wn) var(txn.w),field(1,|) if weighted
          http-request set-var(txn.wi) rand,mod(txn.wn) if weighted
          http-request set-var(txn.wl) var(txn.w),field(2,|),bytes(txn.wi,1) if weighted
          http-request set-var(txn.r) var(txn.wk),concat(|,txn.wl),map_str({{ path("map", "weights") }},_500) if weighted
          # --- target|route id|
          http-request set-var(txn.t) var(txn.r),field(1,|)
          http-request set-var(txn.rid) var(txn.r),field(2,|)
          {% if !haproxy.supports.runtimeBackends %}
          use_backend %[var(txn.t),map_str({{ path("map", "spares") }})] if { var(txn.t),map_str({{ path("map", "spares") }}) -m found }
          {% endif %}
          use_backend %[var(txn.t)]
          default_backend _503
      {% endsection %}
      {% if settings.readiness.bind %}
      {% section "frontend _ready" %}
      frontend _ready from base
          {% bind settings.readiness.bind %}
          bind {{ settings.readiness.bind }}
          http-request return status 200 content-type text/plain string "ready\n"
      {% endsection %}
      {% endif %}

  builtin-backends:
    template: |
      {% section "builtin backends" %}
      backend _404 from base
          {% include "profile-*" with {backend: {name: "_404", profile: ""}} %}
          http-request return status 404 content-type text/plain string "no route\n"
      backend _500 from base
          {% include "profile-*" with {backend: {name: "_500", profile: ""}} %}
          http-request return status 500 content-type text/plain string "invalid backend reference\n"
      backend _503 from base
          {% include "profile-*" with {backend: {name: "_503", profile: ""}} %}
          http-request return status 503 content-type text/plain string "no backend\n"
      # code|scheme|host|port|mode|length of the matched prefix|path; empty: the request's own.
      backend _redirect from base
          {% include "profile-*" with {backend: {name: "_redirect", profile: ""}} %}
          http-request set-var(txn.a) var(txn.rid),map_str({{ path("map", "redirects") }})
          http-request set-var-fmt(txn.ls) %[ssl_fc,iif(https,http)]
          http-request set-var(txn.ls) var(txn.a),field(2,|) if { var(txn.a),field(2,|) -m len gt 0 }
          http-request set-var(txn.lh) var(txn.host)
          http-request set-var(txn.lh) var(txn.a),field(3,|) if { var(txn.a),field(3,|) -m len gt 0 }
          http-request set-var(txn.lo) var(txn.a),field(4,|)
          http-request set-var(txn.lp) path
          http-request set-var(txn.ln) var(txn.a),field(6,|)
          http-request set-var(txn.lq) var(txn.a),field(7,|)
          http-request set-var-fmt(txn.lp) %[var(txn.lq)] if { var(txn.a),field(5,|) -m str full }
          # The prefix was matched, and is counted, on the path with merged slashes.
          http-request set-var-fmt(txn.lp) %[var(txn.lq)]%[var(txn.path),bytes(txn.ln)] if { var(txn.a),field(5,|) -m str prefix }
          http-request set-var(txn.lp) str(/) if { var(txn.lp) -m len 0 }
          http-request set-var-fmt(txn.lp) %[var(txn.lp)]?%[query] if { query -m len gt 0 }
          http-request set-var-fmt(txn.loc) %[var(txn.ls)]://%[var(txn.lh)]%[var(txn.lo)]%[var(txn.lp)]
          http-request redirect location %[var(txn.loc)] code 301 if { var(txn.a),field(1,|) -m str 301 }
          http-request redirect location %[var(txn.loc)] code 302 if { var(txn.a),field(1,|) -m str 302 }
          http-request redirect location %[var(txn.loc)] code 303 if { var(txn.a),field(1,|) -m str 303 }
          http-request redirect location %[var(txn.loc)] code 307 if { var(txn.a),field(1,|) -m str 307 }
          http-request redirect location %[var(txn.loc)] code 308 if { var(txn.a),field(1,|) -m str 308 }
          http-request return status 500 content-type text/plain string "invalid redirect\n"
      {% endsection %}

  # "profile-*" stands in every backend, the built-in ones included; `backend` is {name, profile, …}.
  # The memo leaves a backend alone while it is the same, so "profile-*" reads nothing but `backend`, settings and haproxy.
  backends:
    template: |
      {% for backend in routing.backends %}
      {% memo backend %}
      {% backend {name: backend.name, from: "base", servers: backend.servers, objects: backend.objects} %}
          balance roundrobin
          {% include "profile-*" with {backend} %}
      {% endbackend %}
      {% endmemo %}
      {% endfor %}

  route-maps:
    template: |
      {% entries "hosts", routing.hosts %}
      {% entries "paths", routing.paths %}
      {% entries "lists", routing.lists %}
      {% entries "weights", routing.weights %}
      {% entries "redirects", routing.redirects %}
      {# Only the log reads them, and HAProxy knows no map that its configuration does not name. #}
      {% if settings.accessLog %}
      {% entries "ids", routing.ids %}
      {% endif %}
      {% for warning in routing.warnings %}
      {% do warn(warning.object, warning.reason, warning.message) %}
      {% endfor %}

files:
  router.lua:
    template: |
      {% verbatim %}
      -- Decides what one lookup cannot: wildcard and default hosts, less specific tables, conditions.
      -- A converter over one string; each thread has its own state. The formats are those of docs/routing.md.
      collectgarbage("generational")
      local hostm = Map.new("maps/hosts.map", Map._str)
      local pathm = Map.new("maps/paths.map", Map._beg)
      local listm = Map.new("maps/lists.map", Map._str)

      -- Compiled lists by id, which names their content: they cannot go stale. Beyond this many bytes (estimated, per thread)
      -- the cache starts over.
      local CACHE_BYTES = 8 * 1024 * 1024
      local RULE_BYTES, CONDITION_BYTES, ITEM_BYTES = 250, 400, 16
      local DEEPEST_LIST = 4
      local cache, cached = {}, 0

      local function dec(s) return (s:gsub("%%(%x%x)", function(x) return string.char(tonumber(x, 16)) end)) end
      local function qdec(s) return dec((s:gsub("+", " "))) end
      local function regex(p)
        local ok, re = Regex.new(p, true)  -- a pattern that does not compile disables its own rule and nothing else
        return ok and re or nil
      end

      -- cond = m=METHOD | p~regex | h:name=value | h:name~regex | q:name=value | q:name~regex  (values percent-encoded)
      local function condition(text)
        local subject, op, x = text:match("^([^=~]+)([=~])(.*)$")
        local kind, name = subject:sub(1, 1), dec(subject:sub(3))
        local c = { kind = kind }
        if op == "~" then c.re = regex(dec(x)); c.dead = not c.re else c.x = dec(x) end
        c.key = kind == "h" and "\n" .. name:lower() .. ": " or "&" .. name .. "="
        return c
      end

      -- list = rule { "," rule };  rule = [ cond { "&" cond } ] ">" route value  |  "@" list id
      local lists
      local function compile(text, depth)
        local out, bytes = {}, #text
        for rule in text:gmatch("[^,]+") do
          if rule:sub(1, 1) == "@" then
            for _, r in ipairs(depth < DEEPEST_LIST and lists(rule:sub(2), depth + 1) or {}) do out[#out + 1] = r end
          else
            local conds, value = rule:match("^([^>]*)>(.*)$")
            local r = { value = dec(value) }
            for cond in conds:gmatch("[^&]+") do r[#r + 1] = condition(cond) end
            out[#out + 1] = r
            bytes = bytes + RULE_BYTES + CONDITION_BYTES * #r
          end
        end
        return out, bytes + ITEM_BYTES * #out
      end
      lists = function(id, depth)
        local l = cache[id]
        if l then return l end
        local text = listm:lookup(id)
        if not text then return nil end
        local bytes
        l, bytes = compile(text, depth)
        if cached + bytes > CACHE_BYTES then cache, cached = {}, 0 end
        cache[id], cached = l, cached + bytes
        return l
      end

      -- req is { sig, headers = where the header lines begin, method, path, query }
      local function query_value(key, req)
        local q = "&" .. req.query .. "&"
        local _, b = q:find(key, 1, true)
        return b and qdec(q:sub(b + 1, q:find("&", b, true) - 1))  -- the first of several
      end
      local function header_value(key, req)
        local sig = req.sig
        local _, b = sig:find(key, req.headers, true)
        if not b then return nil end
        local v = sig:sub(b + 1, sig:find("\r", b, true) - 1)
        _, b = sig:find(key, b, true)
        while b do
          v = v .. "," .. sig:sub(b + 1, sig:find("\r", b, true) - 1)
          _, b = sig:find(key, b, true)
        end
        return v
      end
      local function holds(c, req)
        if c.dead then return false end
        local v
        if c.kind == "m" then v = req.method
        elseif c.kind == "p" then v = req.path
        elseif c.kind == "q" then v = query_value(c.key, req)
        else v = header_value(c.key, req) end
        if not v then return false end
        if c.re then return (c.re:match(v)) end
        return v == c.x
      end

      local function hostval(port, host)
        local v = hostm:lookup(port .. "/" .. host)
        if v then return v end
        if #host <= 253 then
          local d, one = host, true
          while true do
            local i = d:find(".", 1, true)
            if not i then break end
            d = d:sub(i + 1)
            v = one and hostm:lookup(port .. "/~." .. d) or hostm:lookup(port .. "/*." .. d)
            if v then return v end
            one = false
          end
        end
        return hostm:lookup(port .. "/*") or "-"
      end

      -- "<port>/<sni>" -> TLS context
      core.register_converters("ctx", function(s)
        local port, host = s:match("^([^/]*)/(.*)$")
        return port and hostval(port, host):match("^[^|!]+") or "-"
      end)

      -- The value of the first rule of the list whose conditions hold.
      local function decide(id, req)
        for _, r in ipairs(lists(id, 0) or {}) do
          local hit = true
          for j = 1, #r do
            if not holds(r[j], req) then hit = false; break end
          end
          if hit then return r.value end
        end
        return nil
      end

      -- "<port>\t<method>\t<path>?[query]\n<host>\n<headers>" -> "<TLS context>[!] <table> <route value>"
      -- A host cannot hold a line feed, so nothing of a request can pass for another part of it.
      core.register_converters("route", function(sig)
        local port, method, path, query, host, headers = sig:match("^([^\t]*)\t([^\t]*)\t([^?\n]*)%?([^\n]*)\n([^\n]*)()\n")
        if not port then return "- - _404" end
        local req = { sig = sig, headers = headers, method = method, path = path, query = query }
        local hv = hostval(port, host)
        local ctx = hv:match("^[^|]+")
        for tab in hv:gmatch("|([^|]+)") do
          local v = pathm:lookup(tab .. path .. "/?")
          if v and v:byte() == 63 then  -- "?<list id>|"
            v = decide(v:match("^%?([^|]+)"), req)
          end
          if v then return ctx .. " " .. tab .. " " .. v end
        end
        return ctx .. " - _404"
      end)
      {% endverbatim %}

validationTests:
  base-without-routes:
    description: With nothing to route, every request is answered 404 by a configuration that HAProxy takes.
    settings:
      listeners: { i80: { bind: ':80' } }
      accessLog: false
    assertions:
      - { type: haproxy_valid }
      - { type: contains, target: haproxy.cfg, pattern: '^    bind :80 name i80$' }
      - { type: contains, target: haproxy.cfg, pattern: '^backend _404 from base$' }
      - { type: not_contains, target: haproxy.cfg, pattern: 'log-format' }
      - { type: equals, target: 'map:paths', expected: '' }
      - { type: deterministic }
      - type: routes
        request: { host: nobody.test, path: / }
        expect: { backend: _404, status: 404 }

  base-settings:
    description: Access log and readiness are there when they are asked for.
    settings:
      listeners: { i80: { bind: ':80' } }
      accessLog: true
      readiness: { bind: ':8404' }
      timeouts: { client: 7s }
    assertions:
      - { type: haproxy_valid }
      - { type: contains, target: haproxy.cfg, pattern: 'log-format .*map_beg\(maps/ids\.map,-\)' }
      - { type: contains, target: haproxy.cfg, pattern: '^    bind :8404$' }
      - { type: contains, target: haproxy.cfg, pattern: '^    timeout client 7s$' }
      - type: routes
        request: { path: /, bind: ':8404' }
        expect: { status: 200 }
