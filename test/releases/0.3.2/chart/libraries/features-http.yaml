# Features that answer or change requests and responses, and the order of all features. Part of the library features.

files:
  features-http.lua:
    template: |
      local F = features
      local HTTPS_PORT = {{ routing.features.httpsPort }}
      {% verbatim %}
      local expand, set = F.expand, F.set

      -- CORS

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

      local function plan_cors(r, cors)
        local fetch, edits = r.txn.f, r.response_edits
        local origin = fetch:req_fhdr("origin")
        local allowed, mode = allowed_origin(cors, origin), cors.preflight or "standard"
        r.is_preflight = r.method == "OPTIONS" and (mode == "all" or mode == "allowed" and allowed
          or mode == "standard" and origin and fetch:req_fhdr("access-control-request-method"))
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

      -- Rewrites

      -- The new path may bring a query. r.new_path and r.new_query are what the server gets.
      local function rewrite_to(r, target)
        local path, query = F.uri(target):match("^([^?]*)%??(.*)$")
        local former = r.new_query or r.query
        if target:sub(-1) == "?" then query, former = query:sub(1, -2), "" end
        r.new_path, r.new_query = path, query .. (query ~= "" and former ~= "" and "&" or "") .. former
      end

      local function below_prefix(r, path)
        for _ = 1, tonumber(r.route:match("^.*|(%d+)|[^|]*$")) do path = path:match("^/+[^/]*(.*)$") or "" end
        return path
      end

      local function plan_rewrites(r, rewrites)
        if r.new_path then return end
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

      -- HAProxy's Lua does not report a header or path that no longer fits into the buffer.
      local function edit_request(r, program)
        local http, fetch = r.txn.http, r.txn.f
        local edits = F.plan_edits(r, program.requestHeaders, r.request_edits)
        local fits = true
        if r.new_path then
          -- A group that begins inside a segment can form ".." and leave the new prefix.
          if (r.new_path .. "/"):find("/../", 1, true) then return F.refusal(400) end
          if r.new_query ~= r.query then http:req_set_query(r.new_query) end
          if r.new_query == "" and r.query ~= "" then r.txn:set_var("txn.drops_query", 1) end
          fits = http:req_set_path(r.new_path)
        end
        F.apply_edits(edits, http, http.req_del_header, function(_, name, value)
          http:req_add_header(name, value)
          fits = fits and fetch:req_fhdr(name)
        end)
        if not fits then return F.refusal(431) end
      end

      -- Rules and redirects

      local function holds(r, test)
        if test.source then return F.is_from(r, test.source) end
        local text = expand(r, test.text)
        -- Servers read /a%3Ab as /a:b, so a rule for one holds for both.
        local decoded = text == r.path and r.txn:get_var("txn.lookup") or text
        if test.equals then return text == test.equals or decoded == test.equals end
        local groups = F.match(test.regex, text) or decoded ~= text and F.match(test.regex, decoded) or nil
        r.groups = groups or r.groups
        return groups ~= nil
      end

      local function all_hold(r, tests)
        for _, test in ipairs(tests) do
          if holds(r, test) == (test["not"] or false) then return false end
        end
        return true
      end

      local function redirect(r, to) return F.redirect(to.status, expand(r, to.location)) end

      local function run_rules(r, rules)
        for _, rule in ipairs(rules) do
          local action = rule.action
          local kind = all_hold(r, rule.when) and action.kind
          if kind == "redirect" then
            return redirect(r, action)
          elseif kind == "respond" then
            local body = action.body and expand(r, action.body)
            return { status = action.status, headers = F.plan_edits(r, action.headers, {}), body = body, stock = not body and action.status >= 400 }
          elseif kind == "rewrite" then
            rewrite_to(r, expand(r, action.path))
            if action.last then return end
          elseif kind == "headers" then
            F.plan_edits(r, action.request, r.request_edits)
            F.plan_edits(r, action.response, r.response_edits)
          end
        end
      end

      local function redirect_to_https(r, https)
        local wanted = https.when == "always" or https.when == "certificate" and r.txn:get_var("txn.secure") == "yes"
        r.txn:unset_var("txn.secure")
        if not wanted or r.scheme == "https" or F.starts(r.path, "/.well-known/acme-challenge/") then return end
        local port = https.port or HTTPS_PORT ~= 443 and HTTPS_PORT
        if port == "request" then port = (F.header(r, "host") or ""):match(":(%d+)$") end
        local uri = https.dropSlash and r.uri:gsub("/$", "") or r.uri
        return F.redirect(https.status or 308, "https://" .. r.host .. (port and ":" .. port or "") .. uri)
      end

      -- Responses. The request is gone by then, so its parts are read before.

      local function plan_response(r, program)
        F.plan_edits(r, program.responseHeaders, r.response_edits)
        r.location = program.locationRewrite and expand(r, program.locationRewrite.to)
        r.cookie_domain = program.cookieDomain and expand(r, program.cookieDomain.to)
        r.cookie_path = program.cookiePath and expand(r, program.cookiePath.to)
        if program.errorService or program.errorPages then
          for _, part in ipairs({ "scheme", "method", "uri", "requestId", "headers" }) do r[part] = r[part] end
        end
      end

      function F.response_edits(r, status)
        if r.auth_cookies and (status < 400 or r.program.externalAuth.cookies == "always") then
          return F.plan_edits(r, r.response_edits, r.auth_cookies)
        end
        return r.response_edits
      end

      local function with_start(text, from, to) return F.starts(text, from) and to .. text:sub(#from + 1) or text end
      local function domain(text) return (text:lower():gsub("^%.", "")) end

      local function rewritten_cookie(r, cookie)
        return (cookie:gsub("(; *)(%a+)=([^;]*)", function(separator, name, value)
          if r.cookie_path and name:lower() == "path" then
            value = with_start(value, r.program.cookiePath.from, r.cookie_path)
          elseif r.cookie_domain and name:lower() == "domain" and domain(value) == domain(r.program.cookieDomain.from) then
            value = r.cookie_domain
          end
          return separator .. name .. "=" .. value
        end))
      end

      core.register_action("feature-response", { "http-after-res" }, function(txn)
        local r, http = txn:get_priv(), txn.http
        if not r then return end
        local location = r.location and txn.f:res_fhdr("location")
        if location then http:res_set_header("location", with_start(location, r.program.locationRewrite.from, r.location)) end
        local cookies = (r.cookie_path or r.cookie_domain) and http:res_get_headers()["set-cookie"]
        if cookies then
          http:res_del_header("set-cookie")
          for index = 0, #cookies do http:res_add_header("set-cookie", rewritten_cookie(r, cookies[index])) end
        end
        F.apply_edits(F.response_edits(r, txn.f:status()), http, http.res_del_header, http.res_add_header)
      end)

      -- Errors

      local function error_headers(r, status)
        return { set("x-code", tostring(status)), set("x-format", F.header(r, "accept")), set("x-original-uri", r.uri) }
      end

      -- The answer that replaces an error, or nil. Pages replace only errors of HAProxy itself.
      function F.error_answer(r, status, is_own)
        local service, pages = r.program.errorService, r.program.errorPages
        if service and service.statuses[tostring(status)] and (is_own or not service.ownOnly) then
          local edits = F.plan_edits(r, service.headers, error_headers(r, status))
          edits[#edits + 1] = set("x-request-id", r.requestId)
          local answer = F.call(F.message(r, service.to, "GET", edits))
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
        if answer then F.send(r, answer) end
      end)

      local function check_servers(r, program)
        local target = r.txn:get_var("txn.target")
        local is_builtin = F.starts(target, "_") and target ~= "_503"
        if is_builtin or F.has_servers(r, target) then return end
        if not program.fallback or r.uses_fallback then return F.refusal(503) end
        r.uses_fallback = true
        r.txn:set_var("txn.target", program.fallback)
        F.plan_edits(r, error_headers(r, 503), r.request_edits)
      end

      local function capture(r, wanted)
        local texts = {}
        for index, text in ipairs(wanted.texts) do texts[index] = expand(r, text):sub(1, wanted.length or 128) end
        r.txn:set_var("txn.capture", table.concat(texts, "|"):sub(1, 2048))
      end

      -- The order of features

      F.stages.early = {
        { "sourceHeader", F.read_source },
        { "capture", capture },
        { "cors", plan_cors },
        { true, plan_response },
        { "appRoot", function(r, location) return r.path == "/" and F.redirect(302, expand(r, location)) end },
        { true, function(r) return r.txn:get_var("txn.too_large") and F.refusal(413) end },
        { "cors", function(r) return r.is_preflight and { status = 204 } end },
        { "rules", run_rules },
        { "redirect", redirect },
        { "httpsRedirect", redirect_to_https },
        { "plainBackend", function(r, backend) if not r.txn.f:ssl_fc_protocol() then r.txn:set_var("txn.target", backend) end end },
        { "wafApplication", function(r, name) r.txn:set_var("txn.waf_application", name) end },
      }
      F.stages.limits = {
        { true, check_servers },
        { "limits", F.check_limits },
      }
      F.stages.request = {
        { true, check_servers },
        { true, F.check_access },
        { "rewrites", plan_rewrites },
        { true, edit_request },
        { "mirrors", F.mirror },
        { "bandwidth", function(r, bytes) r.txn:set_var("txn.bandwidth", bytes) end },
      }
      {% endverbatim %}
