# Features that protect a route: source lists, limits, the firewall, external and basic auth. Part of the library features.

maps:
  # <route id>|<list>|<user> -> hash of the password
  features-users: { match: str, value: str, layer: leaf, secret: true }

templateSnippets:
  section-features-access:
    template: |
      {% entries "features-users", routing.features.users %}
      {% section "backend _limits" %}
      backend _limits from base
          stick-table type binary len 20 size {{ settings.features.limitedClients | word }} expire 1d store gpt(2),conn_cur
      {% endsection %}
      {% if length(routing.features.userlist) > 0 %}
      {% section "userlist _features", [], {secret: true} %}
      userlist _features
          {% for user in routing.features.userlist %}
          user {{ user.key | word }} password {{ user.value }}
          {% endfor %}
      {% endsection %}
      {% endif %}

  # The agent's action is "deny", "drop" or "redirect"; all three refuse the request.
  features-waf:
    template: |
      {% if settings.features.waf.agent %}
          filter spoe engine waf config {{ path("file", "features-waf.conf") }}
          http-request wait-for-body time {{ settings.timeouts.client | haproxyTime }} if waf-denies or inspected !grpc-stream
          http-request set-var(txn.waf_application,ifnotset) str({{ settings.features.waf.application | arg }}) if inspected
          {# A frame for the agent holds one buffer. #}
          http-request set-var(txn.waf_body) req.body,bytes(0,8192) if inspected
          http-request send-spoe-group waf request if inspected
          http-request deny status 503 if waf-denies { var(txn.waf.error) -m found }
          http-request deny status 403 if waf-denies { var(txn.waf.action) -m str deny drop redirect }
      {% else %}
          http-request deny status 503 if waf-denies
      {% endif %}

  section-defaults-features-waf:
    template: |
      {% if settings.features.waf.agent %}
      {% section "named defaults waf" %}
      defaults waf
          mode tcp
          timeout connect {{ settings.timeouts.connect | haproxyTime }}
          timeout server 3m
      {% endsection %}
      {% endif %}

  section-features-waf:
    template: |
      {% if settings.features.waf.agent %}
      {% section "backend _waf" %}
      backend _waf from waf
        server agent {{ settings.features.waf.agent }} init-addr libc,none{% if settings.externalNames %} resolvers system{% endif %}
      {% endsection %}
      {% endif %}

files:
  features-waf.conf:
    template: |
      [waf]
      spoe-agent waf
          groups request
          option var-prefix waf
          option set-on-error error
          timeout processing {{ settings.features.waf.timeout | haproxyTime }}
          use-backend _waf
          {% if !isVersion(haproxy.version || "3.0", "3.1") %}
          timeout hello 2s
          timeout idle 2m
          {% endif %}
      spoe-message coraza-req
          args app=var(txn.waf_application) src-ip=src src-port=src_port dst-ip=dst dst-port=dst_port
          args method=method path=path query=query version=req.ver headers=req.hdrs body=var(txn.waf_body)
      spoe-group request
          messages coraza-req

  features-access.lua:
    template: |
      {% verbatim %}
      local F = features
      local each, set = F.each, F.set
      local users = Map.new("maps/features-users.map", Map._str)

      -- Sources

      local function hex_groups(text) return (text:gsub("(%x+):?", function(group) return ("%04X"):format(tonumber(group, 16)) end)) end

      -- The client's address in 32 hexadecimal digits; IPv4 is mapped into IPv6.
      function F.parts.address(r)
        local start, a, b, c, d = r.source:match("^(.-)(%d+)%.(%d+)%.(%d+)%.(%d+)$")
        if a then return ("00000000000000000000%s%02X%02X%02X%02X"):format(start == "::" and "0000" or "FFFF", a, b, c, d) end
        assert(r.source:find(":"), "the client has no address")
        local head, tail = r.source:match("^(.*)::(.*)$")
        head, tail = hex_groups(head or r.source), hex_groups(tail or "")
        return head .. ("0"):rep(32 - #head - #tail) .. tail
      end

      -- `ranges` holds the first and the last address of sorted, disjoint ranges.
      function F.is_from(r, ranges)
        local address, low, high = r.address, 1, #ranges // 64
        while low <= high do
          local middle = (low + high) // 2
          if address < ranges:sub(middle * 64 - 63, middle * 64 - 32) then high = middle - 1
          elseif address > ranges:sub(middle * 64 - 31, middle * 64) then low = middle + 1
          else return true end
        end
        return false
      end

      function F.read_source(r, header)
        local address = r.txn:get_var("txn.proxy") and r.txn.f:req_hdr_ip(header, -1)
        if not address then return end
        r.source = address
        r.txn:set_var("txn.source", address)
      end

      -- Limits

      -- A bucket is the time when it will be empty, in 32 bits that wrap around. A request takes STEP units of that time.
      local STEP, WRAP = 16, 0xFFFFFFFF
      -- The clocks of threads differ by less than these microseconds.
      local SKEW = 100000

      -- The bucket after one more request, or nil if it is full.
      local function fill(bucket, rate)
        local unit = rate.period * 1000 / rate.requests / STEP
        local now = math.floor(F.microseconds() / unit % (WRAP + 1))
        local ahead = (bucket - now) & WRAP
        -- No request puts a bucket that far ahead, so its time has passed.
        if bucket == 0 or ahead > (rate.burst + 2) * STEP + SKEW / unit then ahead = 0 end
        return ahead <= rate.burst * STEP and (now + ahead + STEP) & WRAP or nil
      end

      function F.check_limits(r, limits)
        if limits.exempt and F.is_from(r, limits.exempt) then return end
        local txn = r.txn
        if limits.concurrent and txn.f:sc_conn_cur(3) > limits.concurrent then return F.refusal(limits.status or 429) end
        for index, rate in each(limits.rates) do
          local bucket = fill(txn.f:sc_get_gpt(index - 1, 3), rate)
          if not bucket then return F.refusal(limits.status or 429) end
          txn:set_var("txn.bucket" .. index - 1, bucket)
        end
      end

      -- External auth

      local function question(r, auth, body)
        local edits = F.only(F.edits_of(r.headers), auth.sendHeaders or { "*" })
        local host = F.header(r, "host") or ""
        F.plan_edits(r, {
          set("x-original-url", r.scheme .. "://" .. host .. r.uri), set("x-original-uri", r.uri), set("x-original-method", r.method),
          set("x-forwarded-proto", r.scheme), set("x-forwarded-host", host), set("x-forwarded-uri", r.uri), set("x-forwarded-method", r.method),
          set("x-auth-request-redirect", r.uri), set("x-real-ip", r.source), set("x-forwarded-for", nil),
        }, edits)
        local method = auth.method == "*" and r.method or auth.method or "GET"
        return F.message(r, auth.to, method, F.plan_edits(r, auth.setHeaders, edits), body)
      end

      local verdicts = F.cache(2 << 20)
      local function ask(r, auth, body)
        local key = auth.cache and table.concat({ r.id, r.object, r.host, F.expand(r, auth.cache.key) }, "\n")
        local known = key and verdicts.values[key]
        if known and known.expires > F.microseconds() then return known end
        local answer = F.call(question(r, auth, body))
        local duration = key and answer and auth.cache.durations[tostring(answer.status)]
        -- A cookie is for one client.
        if duration and #F.only(answer.headers, { "set-cookie" }) == 0 then
          answer.expires = F.microseconds() + duration * 1000
          verdicts.put(key, answer, #key + answer.bytes)
        end
        return answer
      end

      -- Servers trust these headers, so those of the client go, also when the auth service is not asked.
      local function remove_forged(r, auth)
        local names = {}
        for _, name in each(auth.copyHeaders) do names[#names + 1] = name ~= "*" and name or nil end
        for _, renamed in each(auth.renameHeaders) do names[#names + 1] = renamed.to end
        for _, edit in ipairs(F.edits_of(r.headers)) do
          -- Many frameworks read "_" as "-".
          if F.is_named(edit.name, names) or F.is_named(edit.name:gsub("_", "-"), names) then r.txn.http:req_del_header(edit.name) end
        end
      end

      local function copy_headers(r, auth, answer)
        for _, edit in ipairs(F.only(answer.headers, auth.copyHeaders)) do
          -- These describe the body of the answer.
          if not F.starts(edit.name, "content-") then table.insert(r.request_edits, edit) end
        end
        for _, renamed in each(auth.renameHeaders) do
          for _, edit in ipairs(F.only(answer.headers, { renamed.from })) do table.insert(r.request_edits, F.add(renamed.to, edit.value)) end
        end
      end

      local function check_external(r, auth)
        for _, prefix in each(auth.exceptPaths) do
          if F.starts(r.path .. "/", prefix:gsub("/$", "") .. "/") then return end
        end
        local body = (auth.maxBody or 0) > 0 and F.whole_body(r)
        if body == nil or body and #body > auth.maxBody then return F.refusal(413) end
        if auth.protocol == "grpc" then return F.check_by_grpc(r, auth, body) end
        local answer = ask(r, auth, body)
        if not answer then return F.refusal(auth.errorStatus or 503) end
        if auth.cookies then
          r.auth_cookies = {}
          for index, edit in ipairs(F.only(answer.headers, { "set-cookie" })) do r.auth_cookies[index] = F.add(edit.name, edit.value) end
        end
        local status = answer.status
        if status < 300 then return copy_headers(r, auth, answer) end
        if auth.signIn and (status == 401 or auth.refusalHeaders) then return F.redirect(302, F.expand(r, auth.signIn)) end
        if auth.refusalHeaders and #auth.refusalHeaders == 0 then return F.refusal(403) end
        if auth.refusalHeaders then return { status = status, headers = F.only(answer.headers, auth.refusalHeaders), body = answer.body } end
        if status ~= 401 and status ~= 403 then return F.refusal(auth.errorStatus or 500) end
        return F.refusal(status, F.only(answer.headers, { "www-authenticate" }))
      end

      -- Basic auth

      local function check_basic(r, auth)
        local txn = r.txn
        local encoded = (F.header(r, "authorization") or ""):match("^[Bb][Aa][Ss][Ii][Cc] +([%w+/=]+)$")
        local name, password = (encoded and txn.c:b64dec(encoded) or ""):match("^([^:]+):([^\0]*)$")
        local hash = name and users:lookup(txn:get_var("txn.rid"):match("[^.]*") .. "|" .. auth.users .. "|" .. F.escape(name))
        local verdict = hash and F.check_password(r, password, F.unescape(hash))
        if verdict == "right" then return end
        if verdict == "busy" then return F.refusal(429, { set("retry-after", "1") }) end
        return F.refusal(401, { set("www-authenticate", 'Basic realm="' .. auth.realm:gsub('["\\]', "\\%0") .. '"') })
      end

      local function check_allowed(r, ranges) return not F.is_from(r, ranges) and F.refusal(403) end
      local checks = { { "allow", check_allowed }, { "externalAuth", check_external }, { "basicAuth", check_basic } }

      function F.check_access(r, program)
        if program.deny and F.is_from(r, program.deny) then return F.refusal(403) end
        if program.externalAuth then remove_forged(r, program.externalAuth) end
        if program.basicAuth and not program.basicAuth.forward then table.insert(r.request_edits, 1, set("authorization", nil)) end
        local any, refusal = program.satisfy == "any", nil
        for _, check in ipairs(checks) do
          if program[check[1]] then
            local answer = check[2](r, program[check[1]])
            -- A redirect to sign in wins over the password prompt.
            refusal = answer and refusal and refusal.status == 302 and refusal or answer
            if any and not refusal or refusal and not any then break end
          end
        end
        return refusal
      end
      {% endverbatim %}

  features-grpc.lua:
    template: |
      {% verbatim %}
      -- External auth by the call envoy.service.auth.v3.Authorization/Check. Numbers are those of the fields in its protocol buffers.
      local F = features
      -- Changes of these could smuggle requests.
      local PROTECTED = { "host", "content-length", "transfer-encoding", "te", "connection", "keep-alive", "upgrade", "expect", "x-haptic-*" }

      local function varint(n) return n < 128 and string.char(n) or string.char(n & 127 | 128) .. varint(n >> 7) end
      local function bytes(field, value) return varint(field << 3 | 2) .. varint(#value) .. value end
      local function text(field, value) return bytes(field, utf8.len(value) and value or value:gsub("[\128-\255]", "!")) end

      local function read_varint(data, at)
        local value, shift = 0, 0
        repeat
          local byte = data:byte(at)
          value, shift, at = value | (byte & 127) << shift, shift + 7, at + 1
        until byte < 128
        return value, at
      end

      -- All values of a field. A malformed message is an error, which closes the route.
      local function all(data, field)
        local found, at, key, value = {}, 1, nil, nil
        while at <= #(data or "") do
          key, at = read_varint(data, at)
          local kind = key & 7
          if kind == 0 or kind == 2 then value, at = read_varint(data, at) else value = kind == 1 and 8 or kind == 5 and 4 end
          if kind ~= 0 then
            assert(value >= 0 and value <= #data + 1 - at, "a malformed answer")
            value, at = data:sub(at, at + value - 1), at + value
          end
          found[#found + 1] = key >> 3 == field and value or nil
        end
        return found
      end
      local function one(data, field) return table.remove(all(data, field)) end

      local function check_request(r, auth, body)
        local host = F.header(r, "host") or ""
        local http = { text(1, r.requestId), text(2, r.method), text(4, r.uri), text(5, host), text(6, r.scheme) }
        local headers = { [":authority"] = host, [":method"] = r.method, [":path"] = r.uri }
        for name in pairs(r.headers) do headers[name] = F.is_named(name, auth.sendHeaders or { "*" }) and F.header(r, name) or nil end
        for name, value in pairs(headers) do http[#http + 1] = bytes(3, text(1, name) .. text(2, value)) end
        http[#http + 1] = body and bytes(utf8.len(body) and 11 or 12, body) or nil
        local source = bytes(1, bytes(1, text(2, r.source)))
        return bytes(1, bytes(1, source) .. bytes(4, bytes(2, table.concat(http))))
      end

      local function may_edit(name) return name:find("^[%w_.-]+$") and not F.is_named(name, PROTECTED) end

      -- Appends HeaderValueOptions to a list of edits.
      local function plan_headers(options, edits)
        for _, option in ipairs(options) do
          local header = one(option, 1)
          local name, value = (one(header, 1) or ""):lower(), F.header_value(one(header, 2) or one(header, 3) or "")
          local adds = one(one(option, 2), 1) == 1 or name == "set-cookie"
          edits[#edits + 1] = may_edit(name) and (adds and F.add or F.set)(name, value) or nil
        end
        return edits
      end

      function F.check_by_grpc(r, auth, body)
        local headers = { F.set("content-type", "application/grpc"), F.set("te", "trailers") }
        local answer = F.call(F.message(r, auth.to, "POST", headers, (">Bs4"):pack(0, check_request(r, auth, body))))
        local succeeded = answer and answer.status == 200 and answer.grpc_status and answer.grpc_status[0] == "0"
        if not succeeded or answer.body:byte() ~= 0 then return F.refusal(503) end
        local response = (">s4"):unpack(answer.body, 2)
        local denied, ok = one(response, 2), one(response, 3)
        if denied or (one(one(response, 1), 1) or 0) ~= 0 then
          local status = one(one(denied, 1), 1) or 0
          return { status = status >= 200 and status < 600 and status or 403, headers = plan_headers(all(denied, 2), {}), body = one(denied, 3) }
        end
        plan_headers(all(ok, 2), r.request_edits)
        plan_headers(all(ok, 6), r.response_edits)
        for _, name in ipairs(all(ok, 5)) do
          if may_edit(name:lower()) then table.insert(r.request_edits, F.set(name, nil)) end
        end
      end
      {% endverbatim %}

  features-passwords.lua:
    template: |
      {% verbatim %}
      -- Checks passwords against hashes from a map. HAProxy's userlists change only by a reload, and do not know $apr1$ and {SHA}.
      local F = features
      local ALPHABET = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
      local LONGEST_PASSWORD = 120

      -- The order in which each scheme writes the bytes of its digest.
      local ORDERS = {
        md5 = { 0, 6, 12, 1, 7, 13, 2, 8, 14, 3, 9, 15, 4, 10, 5, 11 },
        sha256 = { 0, 10, 20, 21, 1, 11, 12, 22, 2, 3, 13, 23, 24, 4, 14, 15, 25, 5, 6, 16, 26, 27, 7, 17, 18, 28, 8, 9, 19, 29, 31, 30 },
        sha512 = { 0, 21, 42, 22, 43, 1, 44, 2, 23, 3, 24, 45, 25, 46, 4, 47, 5, 26, 6, 27, 48, 28, 49, 7, 50, 8, 29, 9, 30, 51, 31, 52, 10,
          53, 11, 32, 12, 33, 54, 34, 55, 13, 56, 14, 35, 15, 36, 57, 37, 58, 16, 59, 17, 38, 18, 39, 60, 40, 61, 19, 62, 20, 41, 63 },
      }

      local function encode(sum, order)
        local text = ""
        for first = 1, #order, 3 do
          local bits, last = 0, math.min(first + 2, #order)
          for index = first, last do bits = bits << 8 | sum:byte(order[index] + 1) end
          for _ = first, last + 1 do text, bits = text .. ALPHABET:sub(bits % 64 + 1, bits % 64 + 1), bits >> 6 end
        end
        return text
      end

      local function stretch(text, length) return text:rep(length // #text + 1):sub(1, length) end

      local function by_bits(number, one, zero)
        if number == 0 then return "" end
        return (number & 1 == 1 and one or zero) .. by_bits(number >> 1, one, zero)
      end

      -- MD5-crypt and SHA-crypt
      local function crypt(converters, password, scheme, salt, rounds)
        local algorithm = scheme == "5" and "sha256" or scheme == "6" and "sha512" or "md5"
        local function digest(text) return converters:digest(text, algorithm) end
        local other, sum = digest(password .. salt .. password), nil
        if algorithm == "md5" then
          sum = digest(password .. "$" .. scheme .. "$" .. salt .. stretch(other, #password) .. by_bits(#password, "\0", password:sub(1, 1)))
          rounds = 1000
        else
          sum = digest(password .. salt .. stretch(other, #password) .. by_bits(#password, other, password))
          password, salt = stretch(digest(password:rep(#password)), #password), stretch(digest(salt:rep(16 + sum:byte())), #salt)
        end
        for round = 0, rounds - 1 do
          local middle = (round % 3 ~= 0 and salt or "") .. (round % 7 ~= 0 and password or "")
          sum = digest(round & 1 == 1 and password .. middle .. sum or sum .. middle .. password)
        end
        return encode(sum, ORDERS[algorithm])
      end

      -- http_auth reads the header Authorization, once in a request.
      local function is_in_userlist(r, user, password)
        local txn = r.txn
        txn.http:req_set_header("authorization", "Basic " .. txn.c:base64(user .. ":" .. password))
        local verdict, checked = txn.f:http_auth("_features"), txn.f:http_auth_user()
        txn.http:req_set_header("authorization", F.header(r, "authorization"))
        return (verdict == true or verdict == 1) and checked == user
      end

      local function is_right(r, password, hash)
        local c = r.txn.c
        if F.starts(hash, "@") then return is_in_userlist(r, hash:sub(2), password) end
        -- The time of a comparison of digests tells nothing about the password.
        if F.starts(hash, "{PLAIN}") then return c:digest(password, "sha256") == c:digest(hash:sub(8), "sha256") end
        if F.starts(hash, "{") then
          local bytes = c:b64dec(hash:match("}(.*)"))
          return c:sha1(password .. bytes:sub(21)) == bytes:sub(1, 20)
        end
        local salt, sum = hash:match("%$([^$]*)%$([^$]+)$")
        return crypt(c, password, hash:match("%w+"), salt, tonumber(hash:match("^%$.%$rounds=(%d+)%$") or 5000)) == sum
      end

      -- Hashes are slow by design. Wrong passwords for one object may take a tenth of a thread's time, and one second at once.
      local SHARE, BURST = 10, 1
      local verified, busy_until = F.cache(1 << 20), F.cache(1 << 20)

      -- -> "right", "wrong" or "busy"
      function F.check_password(r, password, hash)
        if #password > LONGEST_PASSWORD then return "wrong" end
        local key = r.txn.c:digest(hash .. "\0" .. password, "sha256")
        if verified.values[key] then return "right" end
        local now, started = F.microseconds() / 1e6, os.clock()
        local function debt() return math.max(0, (busy_until.values[r.object] or 0) - now) end
        if debt() > BURST * SHARE then return "busy" end
        if is_right(r, password, hash) then return verified.put(key, "right", 100) end
        busy_until.put(r.object, now + math.min(debt() + (os.clock() - started) * SHARE, 2 * BURST * SHARE), 100)
        return "wrong"
      end
      {% endverbatim %}
