# Features that answer or change requests and responses. Part of the library features.
# Generated from plugins/routing/libraries/features-http by `npm run libraries`.

reservedNames:
  []

templateSnippets:
  # Sorts after global-features, which loads the code of the shipped steps.
  global-features-steps:
    internal: true
    template: |
      {# Also the code of features that came after the other files. #}
          lua-load-per-thread {{ path("file", "features-steps.lua") }}

files:
  features-http.lua:
    template: |
      local HTTPS_PORT = {{ routing.features.httpsPort }}
      {% verbatim %}
      do -- cors/step.lua
      local F = features
      local set = F.set

      local function allowed_origin(cors, origin)
        if cors.origins["*"] then
          -- Browsers refuse "*" together with credentials.
          if origin then return cors.echoes and origin or "*" end
          return cors.withoutOrigin and "*" or nil
        end
        if not origin or cors.origins[origin:lower()] then return origin end
        for _, regex in ipairs(cors.originRegexes) do
          if F.match(regex, origin) then return origin end
        end
      end

      function F.plan_cors(r, cors)
        local fetch, edits = r.txn.f, r.response_edits
        local origin = fetch:req_fhdr("origin")
        local allowed, mode = allowed_origin(cors, origin), cors.preflight or "standard"
        r.is_preflight = r.method == "OPTIONS"
          and (
            mode == "all"
            or mode == "allowed" and allowed
            or mode == "standard" and origin and fetch:req_fhdr("access-control-request-method")
          )
        local function header(name, value) edits[#edits + 1] = value and set("access-control-" .. name, tostring(value)) or nil end
        local function listed(list, asked) return list == "*" and cors.echoes and (fetch:req_fhdr(asked) or "") or list end
        if allowed ~= "*" or cors.echoes or not cors.withoutOrigin then edits[#edits + 1] = F.add("vary", "Origin") end
        if r.is_preflight and mode == "all" then header("max-age", cors.maxAgeSeconds) end
        if not allowed then return end
        header("allow-origin", allowed)
        header("allow-credentials", cors.credentials or "")
        header("expose-headers", cors.expose)
        if r.is_preflight or cors.allHeaders then
          header("allow-methods", listed(cors.methods, "access-control-request-method"))
          header("allow-headers", listed(cors.headers, "access-control-request-headers"))
          header("max-age", cors.maxAgeSeconds)
        end
      end

      function F.answer_preflight(r) return r.is_preflight and { status = 204 } end
      end
      do -- rewrites/step.lua
      local F = features
      local expand = F.expand

      -- The new path may bring a query. r.new_path and r.new_query are what the server gets.
      local function rewrite_to(r, target)
        local path, query = F.uri(target):match("^([^?]*)%??(.*)$")
        local former = r.new_query or r.query
        if target:sub(-1) == "?" then
          query, former = query:sub(1, -2), ""
        end
        r.new_path, r.new_query = path, query .. (query ~= "" and former ~= "" and "&" or "") .. former
      end

      local function below_prefix(r, path)
        for _ = 1, tonumber(r.route:match("^[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|([^|]*)")) do
          path = path:match("^/+[^/]*(.*)$") or ""
        end
        return path
      end

      function F.plan_rewrites(r, rewrites)
        if r.new_path and r.new_path ~= r.routed_path then return end
        r.keeps_route = true
        for _, rewrite in ipairs(rewrites) do
          if rewrite.kind == "prefix" then
            rewrite_to(r, rewrite.path:gsub("/$", "") .. below_prefix(r, r.new_path or r.uri:match("^[^?]*")))
          elseif rewrite.kind == "full" then
            rewrite_to(r, expand(r, rewrite.path))
          else
            -- The route may have matched the path with its escapes decoded.
            local groups = F.match(rewrite.regex, r.new_path or r.path)
              or not r.new_path and F.match(rewrite.regex, r.txn:get_var("txn.lookup") or "")
            if groups then
              r.groups = groups
              rewrite_to(r, expand(r, rewrite.path))
            end
          end
        end
      end

      F.rewrite_to = rewrite_to
      end
      do -- request-headers/step.lua
      local F = features

      local FRAMING = { host = true, ["content-length"] = true, ["transfer-encoding"] = true }

      -- CGI and its heirs read "_", "." and other signs in a name as "-".
      local function remove_lookalikes(txn, edits)
        local patterns
        for _, edit in F.each(edits) do
          if edit.lookalikes then
            patterns = patterns or {}
            patterns[#patterns + 1] = edit.name:gsub("[^%w*]", "-")
          end
        end
        if not patterns then return end
        for name in txn.f:req_hdr_names():lower():gmatch("[^,]+") do
          if not FRAMING[name] and F.is_named(name:gsub("%W", "-"), patterns) then txn.http:req_del_header(name) end
        end
      end

      -- HAProxy's Lua does not report a header or path that no longer fits into the buffer.
      function F.edit_request(r, program)
        if not program.requestHeaders and not r.request_edits[1] and not r.new_path then return end
        local http, fetch = r.txn.http, r.txn.f
        local edits = F.plan_edits(r, program.requestHeaders, r.request_edits)
        local fits = true
        if r.new_path then
          -- A group that begins inside a segment can form ".." and leave the new prefix.
          if (r.new_path:gsub("%%2[Ee]", ".") .. "/"):find("/../", 1, true) then return F.refusal(400) end
          local query = r.sent_query or r.query
          if r.new_query ~= query then http:req_set_query(r.new_query) end
          if r.new_query == "" and query ~= "" then r.txn:set_var("txn.drops_query", 1) end
          fits = http:req_set_path(r.new_path)
        end
        if program.requestHeaders then remove_lookalikes(r.txn, program.requestHeaders) end
        F.apply_edits(edits, http, http.req_del_header, function(_, name, value)
          http:req_add_header(name, value)
          fits = fits and fetch:req_fhdr(name)
        end)
        if not fits then return F.refusal(431) end
      end
      end
      do -- rules/step.lua
      local F = features
      local expand = F.expand

      local function matches(r, test, text)
        if test.equals then return text == test.equals end
        local groups = F.match(test.regex, text)
        r.groups = groups or r.groups
        return groups ~= nil
      end

      local function holds(r, test)
        if test.source then return F.is_from(r, test.source) end
        local text = expand(r, test.text)
        if matches(r, test, text) then return true end
        -- Servers read /a%3Ab as /a:b and ?%61 as ?a, so a rule for one holds for both.
        local decoded = text == r.path and r.lookup or r.normalised and expand(r.normalised, test.text) or text
        return decoded ~= text and matches(r, test, decoded)
      end

      local function all_hold(r, tests)
        for _, test in ipairs(tests) do
          if holds(r, test) == (test["not"] or false) then return false end
        end
        return true
      end

      local function response(r, action)
        local body = action.body and expand(r, action.body)
        return { status = action.status, headers = F.plan_edits(r, action.headers, {}), body = body, stock = not body and action.status >= 400 }
      end

      local function set_variable(r, action) r.variables[action.name] = expand(r, action.value) end

      -- The answer of the rules if they deny the request with this path, and whether they skip the auth service. No rule changes anything.
      -- After a rewrite, the target that the client sent stays what it was, and the query is the new one.
      function F.denial(r, rules, path, is_rewritten, follows_rewrites)
        local uri = path .. r.search
        local reading = setmetatable({ path = path, lookup = path, uri = uri, sent_uri = uri }, { __index = r })
        if is_rewritten then
          reading.sent_uri, reading.query, reading.search = r.sent_uri, r.new_query, r.new_query == "" and "" or "?" .. r.new_query
          reading.normalised = false
        else
          reading.normalised = r.normalised and setmetatable({ path = path, sent_uri = path .. r.normalised.search }, { __index = r.normalised })
        end
        reading.variables = setmetatable({}, { __index = r.variables })
        if reading.normalised then reading.normalised.variables = reading.variables end
        local skips_auth = false
        for _, rule in ipairs(rules) do
          local action = rule.action
          if action.kind == "set" and all_hold(reading, rule.when) then set_variable(reading, action) end
          skips_auth = skips_auth or action.kind == "skipAuth" and all_hold(reading, rule.when)
          if follows_rewrites and action.next and all_hold(reading, rule.when) then
            local new = F.uri(expand(reading, action.path)):match("^[^?]*")
            reading.path, reading.lookup, reading.normalised = new, new, false
          end
          local is_final = action.kind == "respond" or action.kind == "redirect" or action.last
          if is_final and all_hold(reading, rule.when) then
            return action.kind == "respond" and action.status >= 400 and response(reading, action) or nil, skips_auth
          end
        end
        return nil, skips_auth
      end

      -- r.sent_query stays what the request has in its buffer.
      local function read_new_target(r)
        r.sent_query = r.sent_query or r.query
        r.path, r.lookup, r.query, r.normalised = r.new_path, r.new_path, r.new_query, false
        r.search = r.query ~= "" and "?" .. r.query or ""
      end

      -- An operator's copy of a library may lack the function. The request then keeps its route.
      local function reroute(r) return F.reroute and F.reroute(r) end

      local function plan_headers(r, action)
        F.plan_edits(r, action.request, r.request_edits)
        F.plan_edits(r, action.response, r.response_edits)
        if action.early then r.early_edits = F.plan_edits(r, action.request, r.early_edits or {}) end
      end

      function F.run_rules(r, rules)
        r.variables = r.variables or {}
        -- A rule that opens *.css must not open /admin;.css.
        local may_skip_auth = true
        for path in (r.txn:get_var("txn.readings") or ""):gmatch("[^\n]+") do
          local denial, skips_auth = F.denial(r, rules, path, false, true)
          if denial then return denial end
          may_skip_auth = may_skip_auth and skips_auth
        end
        for _, rule in ipairs(rules) do
          local action = rule.action
          local kind = all_hold(r, rule.when) and action.kind
          if kind == "redirect" then
            return F.send_redirect(r, action)
          elseif kind == "respond" then
            return response(r, action)
          elseif kind == "rewrite" then
            F.rewrite_to(r, expand(r, action.path))
            r.keeps_route = action["break"]
            if action.next or action.reroute then read_new_target(r) end
            if action.last then return action.reroute and reroute(r) end
          elseif kind == "reroute" and r.new_path ~= r.routed_path then
            return reroute(r)
          elseif kind == "set" then
            set_variable(r, action)
          elseif kind == "skipAuth" then
            r.skips_auth = r.skips_auth or may_skip_auth
          elseif kind == "headers" then
            plan_headers(r, action)
          end
        end
      end
      end
      do -- redirect/step.lua
      local F = features

      function F.send_redirect(r, to) return F.redirect(to.status, F.expand(r, to.location)) end
      end
      do -- https-redirect/step.lua
      local F = features

      function F.redirect_to_https(r, https)
        local wanted = https.when == "always" or https.when == "certificate" and r.txn:get_var("txn.secure") == "yes"
        r.txn:unset_var("txn.secure")
        if not wanted or r.scheme == "https" or F.starts(r.path, "/.well-known/acme-challenge/") then return end
        local port = https.port or HTTPS_PORT ~= 443 and HTTPS_PORT
        if port == "request" then port = (F.header(r, "host") or ""):match(":(%d+)$") end
        local uri = https.dropSlash and r.sent_uri:gsub("/$", "") or r.sent_uri
        local front = r.program.proxyHeaders and r.txn:get_var("txn.front")
        return F.redirect(https.status or 308, "https://" .. (front and front:gsub(":%d+$", "") or r.host) .. (port and ":" .. port or "") .. uri)
      end
      end
      do -- response-headers/step.lua
      local F = features

      -- The request is gone when the response arrives, so its parts are read before.
      function F.plan_response(r, edits) F.plan_edits(r, edits, r.response_edits) end
      end
      do -- location-rewrite/step.lua
      local F = features

      function F.plan_location(r, rewrite) r.location = F.expand(r, rewrite.to) end
      end
      do -- cookie-domain/step.lua
      local F = features

      function F.plan_cookie_domain(r, rewrite) r.cookie_domain = F.expand(r, rewrite.to) end
      end
      do -- cookie-path/step.lua
      local F = features

      function F.plan_cookie_path(r, rewrite) r.cookie_path = F.expand(r, rewrite.to) end
      end
      do -- error-service/step.lua
      local F = features
      local set = F.set

      -- The request is gone when an error arrives, so its parts are read before.
      function F.keep_request(r)
        for _, part in ipairs({ "scheme", "method", "uri", "requestId", "headers" }) do
          r[part] = r[part]
        end
      end

      function F.error_headers(r, status)
        return { set("x-code", tostring(status)), set("x-format", F.header(r, "accept")), set("x-original-uri", r.uri) }
      end

      -- The answer that replaces an error, or nil. Pages replace only errors of HAProxy itself.
      function F.error_answer(r, status, is_own)
        local service, pages = r.program.errorService, r.program.errorPages
        if service and service.statuses[tostring(status)] and (is_own or not service.ownOnly) then
          local edits = F.plan_edits(r, service.headers, F.error_headers(r, status))
          edits[#edits + 1] = set("x-request-id", r.requestId)
          local answer = F.call(F.message(r, service.to, "GET", edits), true)
          if answer and answer.body then return answer end
        end
        local page = is_own and pages and pages[tostring(status)]
        if not page then return nil end
        return { status = page.status or status, body = page.body, headers = F.plan_edits(r, page.headers, { set("content-type", "text/html") }) }
      end

      core.register_action("feature-errors", { "http-res" }, function(txn)
        local r = txn:get_priv()
        if not r or r.uses_fallback then return end
        r.txn = txn
        local answer = F.error_answer(r, txn.f:status(), txn:get_var("txn.own_error"))
        if not answer then return end
        local reason = txn:get_var("txn.own_error") and txn.f:res_fhdr("haptic-reason")
        if reason then table.insert(answer.headers, set("haptic-reason", reason)) end
        F.send(r, answer)
      end)
      end
      do -- fallback/step.lua
      local F = features
      local NO_ENDPOINTS = F.refusal(503, { F.set("haptic-reason", "no-endpoints") })
      NO_ENDPOINTS.text = "no backend: the route has no endpoints\n"
      NO_ENDPOINTS.cause = "no-endpoints"

      function F.check_servers(r, program)
        local target = r.txn:get_var("txn.target")
        local is_builtin = F.starts(target, "_") and target ~= "_503"
        if is_builtin or F.has_servers(r, target) then return end
        if not program.fallback or r.uses_fallback then return NO_ENDPOINTS end
        r.uses_fallback = true
        r.txn:set_var("txn.target", program.fallback)
        F.plan_edits(r, F.error_headers(r, 503), r.request_edits)
        F.plan_edits(r, program.fallbackHeaders, r.request_edits)
      end
      end
      do -- capture/step.lua
      local F = features
      local expand = F.expand

      function F.capture(r, wanted)
        local texts = {}
        for index, text in ipairs(wanted.texts) do
          texts[index] = expand(r, text):sub(1, wanted.length or 128)
        end
        r.txn:set_var("txn.capture", table.concat(texts, "|"):sub(1, 2048))
      end
      end
      do -- app-root/step.lua
      local F = features

      function F.redirect_root(r, location) return r.path == "/" and F.redirect(302, F.expand(r, location)) end
      end
      do -- max-body/step.lua
      local F = features

      function F.check_size(r) return r.txn:get_var("txn.too_large") and F.refusal(413) end
      end
      do -- plain-backend/step.lua
      local F = features

      function F.use_plain_backend(r, backend)
        if not r.txn.f:ssl_fc_protocol() then r.txn:set_var("txn.target", backend) end
      end
      end
      do -- waf-application/step.lua
      local F = features

      function F.choose_waf_application(r, name) r.txn:set_var("txn.waf_application", name) end
      end
      do -- bandwidth/step.lua
      local F = features

      function F.limit_bandwidth(r, bytes) r.txn:set_var("txn.bandwidth", bytes) end
      end
      do -- responses.lua
      -- Applies to a response what the steps have planned for it.
      local F = features

      function F.response_edits(r, status)
        if r.auth_cookies and (status < 400 or r.program.externalAuth.cookies == "always") then
          return F.plan_edits(r, r.response_edits, r.auth_cookies)
        end
        return r.response_edits
      end

      -- Spares the response its call of Lua if no step has planned anything for it, as when an auth service has set no cookie.
      function F.after_request(r)
        local flags = r.txn:get_var("txn.flags")
        if not flags or not flags:find("Z", 1, true) or r.program.enforced or r.location or r.cookie_path or r.cookie_domain then return end
        if r.response_edits[1] or r.auth_cookies and r.auth_cookies[1] then return end
        r.txn:set_var("txn.flags", (flags:gsub("Z", "")))
      end

      local function with_start(text, from, to) return F.starts(text, from) and to .. text:sub(#from + 1) or text end
      local function domain(text) return (text:lower():gsub("^%.", "")) end

      local function rewritten_cookie(r, cookie)
        return (
          cookie:gsub("(; *)(%a+)=([^;]*)", function(separator, name, value)
            if r.cookie_path and name:lower() == "path" then
              value = with_start(value, r.program.cookiePath.from, r.cookie_path)
            elseif r.cookie_domain and name:lower() == "domain" and domain(value) == domain(r.program.cookieDomain.from) then
              value = r.cookie_domain
            end
            return separator .. name .. "=" .. value
          end)
        )
      end

      core.register_action("feature-response", { "http-after-res" }, function(txn)
        local r, http = txn:get_priv(), txn.http
        if not r then return end
        local location = r.location and txn.f:res_fhdr("location")
        if location then http:res_set_header("location", with_start(location, r.program.locationRewrite.from, r.location)) end
        local cookies = (r.cookie_path or r.cookie_domain) and http:res_get_headers()["set-cookie"]
        if cookies then
          http:res_del_header("set-cookie")
          for index = 0, #cookies do
            http:res_add_header("set-cookie", rewritten_cookie(r, cookies[index]))
          end
        end
        F.apply_edits(F.response_edits(r, txn.f:status()), http, http.res_del_header, http.res_add_header)
      end)
      end
      {% endverbatim %}

  features-steps.lua:
    internal: true
    formerly: ['70450ee0c2cb', '8a2eaeb4ca7a']
    template: |
      {% verbatim %}
      do -- waf-body/step.lua
      local F = features

      function F.choose_waf_body(r, mode) r.txn:set_var("txn.waf_mode", mode) end
      end
      do -- waf-rules/step.lua
      local F = features

      function F.choose_waf_rules(r, rules)
        local text = rules.always
        -- Some servers read these as a way out of the path: "..;", twice encoded dots, and overlong UTF-8.
        if rules.paths[1] and not (r.path:find("%.%.") or r.path:find("%%25") or r.path:find("%%C0")) then
          for _, one in ipairs(rules.paths) do
            if r.path == one.path or one.path:sub(-1) == "*" and F.starts(r.path, one.path:sub(1, -2)) then text = text .. one.text end
          end
        end
        if text ~= "" then r.txn:set_var("txn.waf_rules", text) end
      end
      end
      {% endverbatim %}
      {% set code = routing.featureCode %}
      {% memo code %}
      local PLUGINS = {}
      {% for plugin in code.plugins %}
      do -- The functions that a plugin adds to `features` stay its own.
      local features = setmetatable({}, { __index = features })
      PLUGINS[{{ json(plugin.name) }}] = features
      {{ plugin.lua }}
      end
      {% endfor %}
      local STEPS = {
      {% for step in code.steps %}
        { call = "{{ step.call }}", feature = "{{ step.feature }}", run = "{{ step.run }}", always = {{ step.always }}, enforced = "{{ step.enforced }}" },
      {% endfor %}
      }
      {% endmemo %}
      {% verbatim %}
      do -- steps.lua
      -- Puts the steps of all features into their stages.
      -- luacheck: read globals PLUGINS
      -- luacheck: globals STEPS
      local F = features
      local secrets = Map.new("maps/features-users.map", Map._str)

      -- The text of a field that the feature's definition lists in `secrets`, or nil.
      function F.secret(r, feature, field)
        local value = secrets:lookup(("%s|%s|%s.%s"):format(r.route:match("^[^|]*|([^|]*)"):match("[^.]*"), r.id, feature, field))
        return value and F.unescape(value:sub(2))
      end

      -- An operator's copy of features-http.lua from release 0.3 has its own order of the steps of these features.
      local has_own_order = F.stages.request ~= nil
      local IN_OWN_ORDER = " appRoot bandwidth capture cookieDomain cookiePath cors errorPages errorService fallback httpsRedirect limits"
        .. " locationRewrite maxBody mirrors plainBackend redirect requestHeaders responseHeaders rewrites rules satisfy sourceHeader wafApplication "

      local added = {}
      for _, step in ipairs(STEPS) do
        local plugin = PLUGINS[step.feature]
        local run = (plugin or F)[step.run]
        assert(run or not plugin, ("the Lua code of the feature %s does not define features.%s"):format(step.feature, step.run))
        -- An error closes the route.
        step.action = run or function() error("a replaced file lacks the function features." .. step.run) end
        if not has_own_order or not IN_OWN_ORDER:find(" " .. step.feature .. " ", 1, true) then
          F.stages[step.call], added[step.call] = F.stages[step.call] or {}, (added[step.call] or 0) + 1
          table.insert(F.stages[step.call], added[step.call], { step.always or step.feature, step.action, step.feature })
        end
      end
      end
      do -- enforced.lua
      -- Runs the enforced features of a route. Each scope has a program and a view of the request of its own, so the route's features can
      -- change neither what it checks nor what it plans.
      -- luacheck: read globals STEPS
      local F = features
      local PROGRAM_FIELD = tonumber("5")
      local BUCKETS_OF_SCOPE = 2

      -- The operator's scope comes first.
      local function scopes_of(r)
        if not rawget(r, "scopes") then
          local scopes, limited = {}, 0
          for index, id in ipairs(r.program.enforced) do
            local scope = { route = r.route, id = id, program = F.program_of(("|"):rep(PROGRAM_FIELD - 1) .. id) }
            limited = limited + (scope.program.limits and 1 or 0)
            scope.first_bucket = limited * BUCKETS_OF_SCOPE
            scope.source = r.txn.f:src() or ""
            scopes[index] = setmetatable(scope, getmetatable(r))
          end
          r.scopes = scopes
        end
        for _, scope in ipairs(r.scopes) do
          scope.txn = r.txn
        end
        return r.scopes
      end

      local function run(step, scope)
        local value = step.always and scope.program or scope.program[step.feature]
        local answer = value and step.action(scope, value)
        if answer then scope.txn:set_var("txn.cause", scope.txn:get_var("txn.cause") or step.feature) end
        return answer
      end

      local function run_first(call)
        local steps = {}
        for _, step in ipairs(STEPS) do
          steps[#steps + 1] = step.call == call and step.enforced == "first" and step or nil
        end
        return function(r)
          local scopes = scopes_of(r)
          for _, step in ipairs(steps) do
            for _, scope in ipairs(scopes) do
              local answer = run(step, scope)
              if answer then return answer end
            end
          end
          r.has_passed_enforced = call == "request"
        end
      end

      local function run_last(step)
        return function(r)
          local scopes = scopes_of(r)
          for index = #scopes, 1, -1 do
            local answer = run(step, scopes[index])
            if answer then return answer end
          end
        end
      end

      for call, stage in pairs(F.stages) do
        for _, step in ipairs(STEPS) do
          if step.call == call and step.enforced == "last" then
            local place = #stage
            for index, own in ipairs(stage) do
              place = own[2] == step.action and index or place
            end
            table.insert(stage, place + 1, { "enforced", run_last(step) })
          end
        end
        table.insert(stage, 1, { "enforced", run_first(call) })
      end

      local own_edits, own_error_answer = F.response_edits, F.error_answer

      function F.response_edits(r, status)
        if not r.program.enforced then return own_edits(r, status) end
        local edits, scopes = { table.unpack(own_edits(r, status)) }, scopes_of(r)
        for index = #scopes, 1, -1 do
          for _, edit in ipairs(own_edits(scopes[index], status)) do
            edits[#edits + 1] = edit
          end
        end
        return edits
      end

      function F.error_answer(r, status, is_own)
        if not r.program.enforced then return own_error_answer(r, status, is_own) end
        for _, scope in ipairs(scopes_of(r)) do
          local answer = own_error_answer(scope, status, is_own)
          if answer then return answer end
        end
        -- The route's error service is an application, too, so it stays behind the enforced guards.
        local own = r.has_passed_enforced and r or setmetatable({ program = { errorPages = r.program.errorPages } }, { __index = r })
        return own_error_answer(own, status, is_own)
      end
      end
      {% endverbatim %}

validationTests:
  # Routes come from later libraries, so the library annotations sends the requests.
  features-http-rules:
    description: The steps that answer or change requests are loaded.
    buildsOn: base-without-routes
    assertions:
      - { type: contains, target: haproxy.cfg, pattern: 'lua-load-per-thread \S*features-http\.lua' }
