# Features that protect a route: source lists, limits, the firewall, external and basic auth. Part of the library features.
# Generated from plugins/routing/libraries/features-access by `npm run libraries`.

reservedNames:
  []

settings:
  features:
    # How often the controller fetches the keys and discovery documents of issuers. Tokens with a newer key get 401 until then.
    issuerRefresh: 1m

    # The Valkey or Redis in which shared limits count (docs/operate/shared-limits.md).
    limitStore:
      # redis://[USER@]HOST[:PORT][/DATABASE], or rediss:// for TLS. Empty: each pod counts for itself.
      url: ''
      # The start of all keys. Installations with the same prefix and store count together.
      prefix: haptic
      # The longest wait for an answer. Each pod then counts for itself until the store answers again.
      timeout: 100ms
      # The clients of one namespace that the store remembers. Beyond that it forgets clients with few requests.
      keysPerNamespace: 100000

maps:
  # <route id>|<list>|<user> -> hash of the password, or @<digest> for bcrypt and DES
  # @<digest> -> the bcrypt cost of a hash in the userlist, else the hash
  features-users: { match: str, value: str, layer: leaf, secret: true }

  # The name of a table of addresses -> its first node
  address-tables: { match: str, value: str, layer: list, internal: true }
  # Digest -> node
  address-nodes: { match: str, value: str, layer: leaf, internal: true }

templateSnippets:
  global-features-access:
    internal: true
    template: |
      {# A file of its own, so that it is there beside copies of the others. #}
          lua-load-per-thread {{ path("file", "features-shared.lua") }}

  section-features-access:
    template: |
      {% entries "features-users", routing.features.users %}
      {% section "backend _limits" %}
      backend _limits from base
          stick-table type binary len 20 size {{ settings.features.limitedClients | word }} expire 1d store gpt(6),conn_cur peers _reload
      {% endsection %}
      {# A replaced worker hands the table to the new one. The supervisor knows the socket. #}
      {% section "peers _reload" %}
      peers _reload
          bind unix@{{ haproxy.paths.workerSocket | word }}.p mode 600
        server "${HAPROXY_LOCALPEER-local}"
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
      {% set waf = routing.features.waf %}
          filter spoe engine waf config {{ path("file", "features-waf.conf") }}
          acl waf-mode-none var(txn.waf_mode,{{ waf.body | word }}) -m str none
          acl waf-mode-whole var(txn.waf_mode,{{ waf.body | word }}) -m str whole
          acl waf-mode-uploads var(txn.waf_mode,{{ waf.body | word }}) -m str except-uploads
          acl waf-structured req.fhdr(content-type) -m reg -i ^(application/(x-www-form-urlencoded|([^;]*[+])?json|(soap[+])?xml)|text/xml)
          acl waf-arrived internal.htx.has_eom
          acl waf-arrived req.hdr_val(content-length),sub(txn.waf_length) eq 0
          acl waf-fits req.body_len,set-var(txn.waf_length),sub(txn.waf_room) le 0
          acl waf-cut var(txn.waf_cut) -m found
          acl waf-blocks var(txn.waf.action) -m str deny drop redirect
          http-request wait-for-body time {{ settings.timeouts.client | haproxyTime }} if waf-denies !waf-mode-none or inspected !grpc-stream !waf-mode-none
          {# The Core Rule Set refuses this header, which curl and clients of S3 send with uploads. A wait has answered and removed it. #}
          http-request del-header expect if { req.fhdr(expect),set-var(txn.waf_expects) -m str -i 100-continue } inspected
          http-request set-var(txn.waf_application,ifnotset) str({{ settings.features.waf.application | arg }}) if inspected
          {# The request must fit into one frame, beside the names of the arguments and the rules of the route. A frame is one buffer. #}
          {% set buffer = waf.ownBufferBytes || $byteCount(settings.limits.headerBytes) + (routing.features.hasOwnBufferSize ? 1024 : 7168) %}
          {% set room = (buffer > 65536 ? 65536 : buffer) - (waf.takesRules ? 2560 : 512) %}
          http-request set-var(txn.waf_room) req.hdrs,length,add(txn.waf_room),neg,add({{ room | word }}) if inspected { url,length,set-var(txn.waf_room) -m found }
          http-request set-var(txn.waf_body) req.body,bytes(0,txn.waf_room) if inspected !waf-mode-none { var(txn.waf_room) -m int gt 0 }
          http-request set-var(txn.waf_cut) str(;cut) if inspected !waf-mode-none !{ acl(waf-fits,waf-arrived) }
          http-request set-var(txn.waf_result) str(too-large) if waf-cut waf-mode-whole or waf-cut waf-mode-uploads waf-structured
          acl waf-too-large var(txn.waf_result) -m str too-large
          {% if !waf.takesRules %}
          {# Other agents may take only frames of 16k, so the start of a body is 8k for them. #}
          http-request set-var(txn.waf_cut) str(;cut) if inspected { var(txn.waf_mode,{{ waf.body | word }}) -m str start } { req.body_len gt 8192 }
          http-request set-var(txn.waf_body) req.body,bytes(0,8192) if waf-cut
          {% endif %}
          http-request send-spoe-group waf request if inspected !{ acl(waf-denies,waf-too-large) }
          http-request set-header expect %[var(txn.waf_expects)] if { var(txn.waf_expects) -m str -i 100-continue } inspected
          {% include "features-waf-result" %}
          {% include "base-closed" with {when: "waf-denies { var(txn.waf.error) -m found }"} %}
          http-request set-var(txn.cause) str(waf) if waf-denies waf-blocks or waf-denies waf-too-large
          http-request lua.refuse 403 if waf-denies waf-blocks replaces-errors
          http-request lua.refuse 413 if waf-denies waf-too-large replaces-errors
          http-request deny deny_status 403 if waf-denies waf-blocks
          http-request deny deny_status 413 if waf-denies waf-too-large
      {% else %}
          {% include "base-closed" with {when: "waf-denies"} %}
      {% endif %}

  # For logs and metrics: txn.waf_result is a word, such as "passed", or "denied:" or "detected:" and the ids of the rules.
  features-waf-result:
    internal: true
    template: |
      {# The rules 949110 and 949111 only add up the scores of the others. #}
          acl waf-by-score var(txn.waf.ruleid) -m int 949110 949111
          http-request set-var(txn.waf_ids) var(txn.waf.ruleid),add(0) if inspected waf-blocks
          http-request set-var(txn.waf_ids) var(txn.waf.rule_ids),regsub(.9491..$,,) if inspected waf-by-score { var(txn.waf.rule_ids) -m reg ^[0-9]+(,[0-9]+)+$ }
          http-request set-var(txn.waf_result) acl(waf-denies),iif(denied,detected),concat(:,txn.waf_ids) if inspected waf-blocks
          http-request set-var(txn.waf_result) str(failed) if inspected { var(txn.waf.error) -m found }
          http-request set-var(txn.waf_result,ifnotset) acl(waf-cut),iif(partial,passed) if inspected
          {% if settings.accessLog %}
          http-request set-var(txn.waf_note) "str(),concat(' waf=',txn.waf_result)" if inspected !{ var(txn.waf_result) -m str passed }
          {% endif %}

  # Not a part of "features-waf", so that it also runs beside an operator's copy of that.
  frontend-routed-290-waf:
    internal: true
    template: |
      {% if routing.features.waf.isOn && !routing.features.waf.takesRules %}
          {% include "base-closed" with {when: "{ var(txn.waf_rules) -m found } waf-denies"} %}
      {% endif %}
      {% if routing.features.waf.isOn && !routing.features.waf.takesBody %}
          {% include "base-closed" with {when: "{ var(txn.waf_mode) -m found } waf-denies"} %}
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

  # Sorts before global-features-steps, which needs the steps.
  global-features-identity:
    internal: true
    template: |
      {# A file of its own, so that it is there beside copies of the others. #}
          lua-load-per-thread {{ path("file", "features-identity.lua") }}

  section-features-token-keys:
    internal: true
    template: |
      {% set publicKeys = routing.features.tokenKeys %}
      {% if length(publicKeys) > 0 && routing.features.addsTokenKeys %}
      {# The planner knows this name: runtime commands follow the files, so a change of the section needs no reload. #}
      {% section "token keys" %}
      crt-store
          {% for file in publicKeys %}
          {% do files.put("token-key", file.key, file.value) %}
          load crt {{ path("token-key", file.key) }} jwt on
          {% endfor %}
      {% endsection %}
      {% elif length(publicKeys) > 0 %}
      {# HAProxy loads only the keys that a rule names. No request meets these. #}
      {% section "backend _token_keys" %}
      backend _token_keys from base
          {% for file in publicKeys %}
          {% do files.put("file", file.key, file.value) %}
          http-request deny if { str(-),jwt_verify(RS256,{{ path("file", file.key) }}) -m int 1 }
          {% endfor %}
      {% endsection %}
      {% endif %}

  section-features-login:
    internal: true
    template: |
      {# Always there, so that the first login needs no reload. Lua asks it about requests without a session. #}
      {% section "backend _login" %}
      backend _login from base
          http-reuse never
        server agent unix@{{ haproxy.paths.socketDir | word }}/plugin-login.sock maxconn 256
      {% endsection %}

  # Sorts before global-features-steps, which needs the steps.
  global-features-limits:
    internal: true
    template: |
      {# A file of its own, so that it is there beside copies of the others. #}
          lua-load-per-thread {{ path("file", "features-limits.lua") }}

  section-features-limit-counter:
    internal: true
    template: |
      {# Always there, so that the first limit with a key needs no reload. #}
      {% set wait = (routing.features.limitStore?.timeout ?? 0) + 500 %}
      {% section "backend _limit_counter" %}
      backend _limit_counter from base
          retries 0
          http-reuse always
          timeout connect {{ wait }}ms
          timeout queue {{ wait }}ms
          timeout server {{ wait }}ms
        server agent unix@{{ haproxy.paths.socketDir | word }}/plugin-own-limits.sock maxconn 256
      {% endsection %}

  # Sorts before global-features-steps, which needs the steps.
  global-features-sources:
    internal: true
    template: |
      {# A file of its own, so that it is there beside copies of the others. #}
          lua-load-per-thread {{ path("file", "features-sources.lua") }}

  section-features-sources:
    internal: true
    template: |
      {% entries "address-tables", routing.features.addressTables %}
      {% entries "address-nodes", routing.features.addressNodes %}

files:
  features-shared.lua:
    internal: true
    template: |
      {% verbatim %}
      do -- shared-cache.lua
      -- Texts that all threads share until a reload. They stand in variables of the process, whose number is fixed.
      local F = features
      local SLOTS, LONGEST_TEXT = 4096, 8192
      local ENTRY = "c32i8"

      -- The two variables that may hold a key, which is a digest of 32 bytes.
      local function variables(kind, key)
        local first, second = ("I2I2"):unpack(key)
        return { "proc." .. kind .. first % SLOTS, "proc." .. kind .. second % SLOTS }
      end

      -- -> the text of a key, and the microsecond at which it expires; or nil
      function F.shared_text(txn, kind, key)
        for _, name in ipairs(variables(kind, key)) do
          local entry = txn:get_var(name)
          if entry and F.starts(entry, key) then
            local _, expires, at = ENTRY:unpack(entry)
            if expires > F.microseconds() then return entry:sub(at), expires end
          end
        end
      end

      -- Replaces the key's former text, or else the one that expires first.
      function F.share_text(txn, kind, key, text, expires)
        if #text > LONGEST_TEXT then return end
        local chosen, earliest
        for _, name in ipairs(variables(kind, key)) do
          local entry = txn:get_var(name)
          local time = not entry and 0 or F.starts(entry, key) and -1 or select(2, ENTRY:unpack(entry))
          if not chosen or time < earliest then
            chosen, earliest = name, time
          end
        end
        txn:set_var(chosen, ENTRY:pack(key, expires) .. text)
      end
      end
      {% endverbatim %}

  features-access.lua:
    template: |
      {% verbatim %}
      do -- addresses.lua
      -- The client's address, and lists of networks.
      local F = features

      local function hex_groups(text)
        return (text:gsub("(%x+):?", function(group) return ("%04X"):format(tonumber(group, 16)) end))
      end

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
          if address < ranges:sub(middle * 64 - 63, middle * 64 - 32) then
            high = middle - 1
          elseif address > ranges:sub(middle * 64 - 31, middle * 64) then
            low = middle + 1
          else
            return true
          end
        end
        return false
      end
      end
      do -- source-header/step.lua
      local F = features

      function F.read_source(r, header)
        local address = r.txn:get_var("txn.proxy") and r.txn.f:req_hdr_ip(header, -1)
        if not address then return end
        r.source = address
        r.txn:set_var("txn.source", address)
      end
      end
      do -- limits/step.lua
      local F = features
      local each = F.each

      -- A bucket is the time when it will be empty, in 32 bits that wrap around. A request takes STEP units of that time.
      local STEP, WRAP = 16, 0xFFFFFFFF
      -- The clocks of threads differ by less than these microseconds.
      local SKEW = 100000

      -- -> the requests in a bucket; and the bucket after one more, or nil if it is full
      local function fill(bucket, rate, microseconds)
        local unit = rate.period * 1000 / rate.requests / STEP
        local time = microseconds / unit % (WRAP + 1)
        local now = math.floor(time)
        local ahead = (bucket - now) & WRAP
        -- No request puts a bucket that far ahead, so its time has passed.
        if bucket == 0 or ahead > (rate.burst + 2) * STEP + SKEW / unit then ahead = 0 end
        return (ahead - (time - now)) / STEP, ahead <= rate.burst * STEP and (now + ahead + STEP) & WRAP or nil
      end

      function F.check_limits(r, limits)
        if limits.exempt and F.is_from(r, limits.exempt) then return end
        local txn = r.txn
        if limits.concurrent and txn.f:sc_conn_cur(3) > limits.concurrent then return F.too_many_at_once(r, limits) end
        if not limits.rates or not limits.rates[1] then return end
        -- The wall clock, as in rules.ts. F.microseconds() does not follow its steps.
        local microseconds = txn.f:date() * 1000000 + txn.f:date_us()
        local levels, is_full = {}, false
        for index, rate in each(limits.rates) do
          local number = (r.first_bucket or 0) + index - 1
          local level, bucket = fill(txn.f:sc_get_gpt(number, 3), rate, microseconds)
          levels[index], is_full = level, is_full or not bucket
          if bucket then txn:set_var("txn.bucket" .. number, bucket) end
        end
        if is_full then return F.too_often(r, limits, limits.rates, levels) end
        if limits.headers == "always" and levels[1] then F.tell_quota(r, limits.rates, levels) end
      end
      end
      do -- external-auth/cache.lua
      -- Remembers answers of auth services, for each rule of a route apart. A thread keeps the answers that it has read from the shared ones.
      local F = features
      local MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec"
      local known = F.cache(2 << 20)

      local function header(answer, name)
        local values = {}
        for _, edit in ipairs(answer.headers) do
          values[#values + 1] = edit.name == name and edit.value or nil
        end
        return values[1] and table.concat(values, ",")
      end

      -- A date that cannot be read has passed (RFC 9111, 5.3).
      local function seconds_until(date)
        local day, name, year, hour, min, sec = date:match("(%d%d)[ -](%a%a%a)[ -](%d%d%d%d) (%d%d):(%d%d):(%d%d)")
        local at = name and MONTHS:find(name, 1, true)
        if not at then return 0 end
        return os.time({ year = year, month = at // 3 + 1, day = day, hour = hour, min = min, sec = sec, isdst = false })
          - os.time(os.date("!*t"))
      end

      -- The seconds for which the service lets a shared cache keep its answer.
      local function permitted_seconds(answer)
        local control = (header(answer, "cache-control") or ""):lower()
        -- A cookie is for one client.
        if header(answer, "set-cookie") or (header(answer, "vary") or ""):find("*", 1, true) then return 0 end
        if control:find("no%-store") or control:find("no%-cache") or control:find("private") then return 0 end
        local age = (header(answer, "x-accel-expires") or ""):match("^%d+$")
          or control:match('s%-maxage="?(%d+)')
          or control:match('max%-age="?(%d+)')
        local date = header(answer, "expires")
        return tonumber(age or "") or date and seconds_until(date) or math.huge
      end

      -- The values of the request's headers that the answer names in Vary.
      local function variant_of(r, answer)
        return (answer.vary:gsub("[^,%s]+", function(name) return (F.header(r, name) or "") .. "\n" end))
      end

      local function packed(answer)
        local parts = { ("I2s4s4s4"):pack(answer.status, answer.vary, answer.variant, answer.body or "") }
        for _, edit in ipairs(answer.headers) do
          parts[#parts + 1] = ("s4s4s4"):pack(edit.kind, edit.name, edit.value)
        end
        return table.concat(parts)
      end

      local function unpacked(text, expires)
        local status, vary, variant, body, at = ("I2s4s4s4"):unpack(text)
        local answer = { status = status, vary = vary, variant = variant, body = body ~= "" and body or nil, headers = {}, expires = expires }
        while at <= #text do
          local edit = {}
          edit.kind, edit.name, edit.value, at = ("s4s4s4"):unpack(text, at)
          table.insert(answer.headers, edit)
        end
        return answer
      end

      local function remember(key, text, expires)
        local answer = unpacked(text, expires)
        return known.put(key, answer, 400 + #text + 200 * #answer.headers)
      end

      -- The remembered answer for the request, or else that of `ask`.
      function F.cached_verdict(r, auth, ask)
        local txn = r.txn
        local key = txn.c:digest(table.concat({ r.id, txn:get_var("txn.rid"), r.object, r.host, "" }, "\n"), "sha256")
        -- A converter takes one buffer at most, and the key may be longer.
        local own = F.expand(r, auth.cache.key)
        for at = 1, #own, 8192 do
          key = txn.c:digest(key .. own:sub(at, at + 8191), "sha256")
        end
        local answer = known.values[key]
        if not answer or answer.expires <= F.microseconds() then
          local text, expires = F.shared_text(txn, "verdict", key)
          answer = text and remember(key, text, expires)
        end
        if answer and answer.variant == variant_of(r, answer) then return answer end
        answer = ask()
        local duration = answer and auth.cache.durations[tostring(answer.status)]
        duration = duration and math.min(duration, 1000 * permitted_seconds(answer))
        if duration and duration > 0 then
          -- Only a refusal shows its body.
          answer.vary, answer.body = (header(answer, "vary") or ""):lower(), answer.status >= 300 and answer.body or nil
          answer.variant = variant_of(r, answer)
          local text, expires = packed(answer), F.microseconds() + math.floor(duration * 1000)
          remember(key, text, expires)
          F.share_text(txn, "verdict", key, text, expires)
        end
        return answer
      end
      end
      do -- external-auth/step.lua
      local F = features
      local each, set = F.each, F.set

      local function unanswered(status)
        local answer = F.refusal(status, { set("haptic-reason", "closed") })
        answer.text = "closed: the auth service of this route cannot be asked\n"
        return answer
      end

      -- What the service learns about the request, in the order of the values below. The frontend _internal adds X-Forwarded-For.
      local TOLD = {
        "x-original-url",
        "x-original-uri",
        "x-original-method",
        "x-forwarded-proto",
        "x-forwarded-host",
        "x-forwarded-uri",
        "x-forwarded-method",
        "x-auth-request-redirect",
        "x-real-ip",
      }
      local TOLD_LINES = table.concat(TOLD, ": %s\r\n") .. ": %s\r\n"
      -- An operator's copy of features-calls.lua may lack the filter.
      local passed_on = F.header_filter and F.header_filter({ "x-forwarded-for", table.unpack(TOLD) })

      local function question(r, auth, body)
        local host, scheme, uri = r.txn.f:req_fhdr("host") or "", r.scheme, r.uri
        local values = { scheme .. "://" .. host .. uri, uri, r.method, scheme, host, uri, r.method, uri, r.source }
        local edits, lines = {}, nil
        if passed_on and not auth.sendHeaders and host ~= "" and r.source ~= "" then
          lines = passed_on(r.header_lines) .. TOLD_LINES:format(table.unpack(values))
        else
          edits = F.only(F.edits_of(r.headers), auth.sendHeaders or { "*" })
          for index, name in ipairs(TOLD) do
            edits[#edits + 1] = set(name, values[index])
          end
          edits[#edits + 1] = set("x-forwarded-for", nil)
          -- The span of the auth service belongs to the trace, whichever headers the route sends it.
          for _, name in each(r.txn:get_var("txn.span") and { "traceparent", "tracestate" } or nil) do
            edits[#edits + 1] = set(name, F.header(r, name))
          end
        end
        local method = auth.method == "*" and r.method or auth.method or "GET"
        return F.message(r, auth.to, method, F.plan_edits(r, auth.setHeaders, edits), body, lines)
      end

      -- The headers that Connection names are meant for HAProxy alone.
      local function without_hop_headers(answer)
        if not answer or not answer.connection then return answer end
        local named, kept = {}, {}
        for name in answer.connection:gmatch("[^,%s]+") do
          named[name] = true
        end
        for _, edit in ipairs(answer.headers) do
          kept[#kept + 1] = not named[edit.name] and edit or nil
        end
        answer.headers = kept
        return answer
      end

      local function call(r, auth, body)
        local message = question(r, auth, body)
        local answer = F.call(message, true)
        -- The question has the URL four times. An operator's copy of features-calls.lua may lack the function.
        if not (F.was_too_long and F.was_too_long(message, answer)) then return without_hop_headers(answer) end
        r.asked_too_much = true
      end

      local function ask(r, auth, body)
        if not auth.cache then return call(r, auth, body) end
        return F.cached_verdict(r, auth, function() return call(r, auth, body) end)
      end

      -- CGI and its heirs read "_", "." and other signs in a name as "-".
      local function as_read(name) return (name:gsub("[^%w*]", "-")) end

      local function remove_named(r, patterns)
        for name in pairs(r.headers) do
          local read = name:gsub("%W", "-")
          if F.is_named(read, patterns) and name ~= "host" and name ~= "content-length" and name ~= "transfer-encoding" then
            r.txn.http:req_del_header(name)
          end
        end
      end

      -- Servers trust these headers, so those of the client go, also when the auth service is not asked.
      function F.remove_forged(r, auth)
        -- The service still gets them: it may replace the client's Authorization by its own.
        r.header_lines = r.txn.f:req_hdrs()
        local names = {}
        for _, name in each(auth.copyHeaders) do
          names[#names + 1] = name ~= "*" and as_read(name) or nil
        end
        for _, renamed in each(auth.renameHeaders) do
          names[#names + 1] = as_read(renamed.to)
        end
        if names[1] then remove_named(r, names) end
      end

      -- For headers whose names only the answer tells: those of "*" and of gRPC.
      local function remove_lookalikes(r, first_edit)
        local names = {}
        for index = first_edit, #r.request_edits do
          names[as_read(r.request_edits[index].name:lower())] = true
        end
        for name in pairs(next(names) and r.headers or names) do
          if name:find("[^%w-]") and names[name:gsub("%W", "-")] then r.txn.http:req_del_header(name) end
        end
      end

      local function copy_headers(r, auth, answer)
        for _, edit in ipairs(F.only(answer.headers, auth.copyHeaders)) do
          -- These describe the body of the answer.
          if not F.starts(edit.name, "content-") then table.insert(r.request_edits, edit) end
        end
        for _, renamed in each(auth.renameHeaders) do
          for _, edit in ipairs(F.only(answer.headers, { renamed.from })) do
            table.insert(r.request_edits, F.add(renamed.to, edit.value))
          end
        end
      end

      local function is_excepted(auth, path)
        for _, prefix in each(auth.exceptPaths) do
          if F.starts(path .. "/", prefix:gsub("/$", "") .. "/") then return true end
        end
      end

      local function needs_no_check(r, auth)
        if r.skips_auth then return true end
        if not auth.exceptPaths or not is_excepted(auth, r.path) then return false end
        -- A rule may have rewritten the path to one that is not excepted.
        if r.new_path and not is_excepted(auth, r.new_path) then return false end
        for reading in (r.txn:get_var("txn.readings") or ""):gmatch("[^\n]+") do
          if not is_excepted(auth, reading) then return false end
        end
        return true
      end

      local function check(r, auth)
        if needs_no_check(r, auth) then return end
        local body = (auth.maxBody or 0) > 0 and F.whole_body(r)
        if body == nil or body and #body > auth.maxBody then return F.refusal(413) end
        if auth.protocol == "grpc" then return F.check_by_grpc(r, auth, body) end
        local answer = ask(r, auth, body)
        if not answer then return r.asked_too_much and F.refusal(431) or unanswered(auth.errorStatus or 503) end
        if auth.cookies then
          r.auth_cookies = {}
          for _, edit in ipairs(answer.headers) do
            if edit.name == "set-cookie" then table.insert(r.auth_cookies, F.add(edit.name, edit.value)) end
          end
        end
        local status = answer.status
        if status < 300 and auth.statuses and not auth.statuses[tostring(status)] then return F.refusal(403) end
        if status < 300 then return copy_headers(r, auth, answer) end
        if auth.signIn and (status == 401 or auth.refusalHeaders) then return F.redirect(302, F.expand(r, auth.signIn)) end
        if auth.refusalHeaders and #auth.refusalHeaders == 0 then return F.refusal(403) end
        if auth.refusalHeaders then return { status = status, headers = F.only(answer.headers, auth.refusalHeaders), body = answer.body } end
        if status ~= 401 and status ~= 403 then return F.refusal(auth.errorStatus or 500) end
        return F.refusal(status, F.only(answer.headers, { "www-authenticate" }))
      end

      local SERVER_FIELD, REQUEST_FIELD = tonumber("8"), tonumber("10")

      local timeouts = F.cache(1 << 20)

      -- The service may take the time that is left of the route's `timeouts.request`, and the server gets the rest.
      local function check_in_time(r, auth)
        local route = r.txn:get_var("txn.r")
        local allowed = timeouts.values[route]
        if allowed == nil then
          allowed = timeouts.put(route, tonumber(route:match("^[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|[^|]*|([^|]*)") or "") or false, 100 + #route)
        end
        if not allowed then return check(r, auth) end
        local start = F.microseconds()
        r.time_left = allowed
        local refusal = check(r, auth)
        r.time_left = nil
        local left, place = allowed - (F.microseconds() - start) // 1000, 0
        -- HAProxy's timer may end a little earlier.
        if left <= 0 or refusal and refusal.stock and refusal.status >= 500 and left < 10 then return F.refusal(504) end
        local shortened = route:gsub("[^|]*", function(field)
          place = place + 1
          if place == SERVER_FIELD or place == REQUEST_FIELD then return math.min(tonumber(field) or left, left) end
        end)
        r.txn:set_var("txn.r", shortened)
        return refusal
      end

      function F.check_external(r, auth)
        local first_edit = #r.request_edits + 1
        local refusal = check_in_time(r, auth)
        if not refusal then remove_lookalikes(r, first_edit) end
        return refusal
      end
      end
      do -- basic-auth/step.lua
      local F = features
      local set = F.set
      local users = Map.new("maps/features-users.map", Map._str)

      function F.check_basic(r, auth)
        local txn = r.txn
        local encoded = (F.header(r, "authorization") or ""):match("^[Bb][Aa][Ss][Ii][Cc] +([%w+/=]+)$")
        local name, password = (encoded and txn.c:b64dec(encoded) or ""):match("^([^:]+):([^\0]*)$")
        local hash = name and users:lookup(txn:get_var("txn.rid"):match("[^.]*") .. "|" .. auth.users .. "|" .. F.escape(name))
        local verdict = hash and F.check_password(r, password, F.unescape(hash))
        if verdict == "right" then return end
        if verdict == "busy" then return F.refusal(429, { set("retry-after", "1") }) end
        return F.refusal(401, { set("www-authenticate", 'Basic realm="' .. auth.realm:gsub('["\\]', "\\%0") .. '"') })
      end
      end
      do -- allow/step.lua
      local F = features

      function F.check_allowed(r, ranges) return not F.is_from(r, ranges) and F.refusal(403) end
      end
      do -- satisfy/step.lua
      local F = features
      local set = F.set

      local checks = { { "allow", F.check_allowed }, { "externalAuth", F.check_external }, { "basicAuth", F.check_basic } }

      function F.check_access(r, program)
        if not (program.deny or program.allow or program.externalAuth or program.basicAuth) then return end
        if r.early_edits and (program.externalAuth or program.basicAuth) then
          local http = r.txn.http
          F.apply_edits(r.early_edits, http, http.req_del_header, http.req_add_header)
          r.headers = nil
        end
        if program.deny and F.is_from(r, program.deny) then
          r.txn:set_var("txn.cause", "deny")
          return F.refusal(403)
        end
        if program.externalAuth then F.remove_forged(r, program.externalAuth) end
        if program.basicAuth and not program.basicAuth.forward then table.insert(r.request_edits, 1, set("authorization", nil)) end
        local any, refusal, cause = program.satisfy == "any", nil, nil
        for _, check in ipairs(checks) do
          if program[check[1]] then
            local answer = check[2](r, program[check[1]])
            -- A redirect to sign in wins over the password prompt.
            refusal = answer and refusal and refusal.status == 302 and refusal or answer
            if refusal == answer then cause = check[1] end
            if any and not refusal or refusal and not any then break end
          end
        end
        if refusal then r.txn:set_var("txn.cause", cause) end
        return refusal
      end
      end
      {% endverbatim %}

  features-grpc.lua:
    template: |
      {% verbatim %}
      do -- external-auth/grpc.lua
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
        local found, at = {}, 1
        local key, value
        while at <= #(data or "") do
          key, at = read_varint(data, at)
          local kind = key & 7
          if kind == 0 or kind == 2 then
            value, at = read_varint(data, at)
          else
            value = kind == 1 and 8 or kind == 5 and 4
          end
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
        for name in pairs(r.headers) do
          headers[name] = F.is_named(name, auth.sendHeaders or { "*" }) and F.header(r, name) or nil
        end
        for name, value in pairs(headers) do
          http[#http + 1] = bytes(3, text(1, name) .. text(2, value))
        end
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
        local answer = F.call(F.message(r, auth.to, "POST", headers, (">Bs4"):pack(0, check_request(r, auth, body))), true)
        local succeeded = answer and answer.status == 200 and answer.grpc_status and answer.grpc_status[0] == "0"
        if not succeeded or answer.body:byte() ~= 0 then return F.refusal(503, { F.set("haptic-reason", "closed") }) end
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
      end
      {% endverbatim %}

  features-passwords.lua:
    template: |
      {% verbatim %}
      do -- basic-auth/bcrypt.lua
      -- bcrypt for the hashes that HAProxy's userlist has no room for. It is far slower than crypt(3), but costs nothing at a start.
      local F = features
      local ALPHABET = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
      -- Blowfish starts from the fraction of pi: 18 subkeys, then four boxes of 256 words.
      local PI = [[
      243f6a8885a308d313198a2e03707344a4093822299f31d0082efa98ec4e6c89452821e638d01377be5466cf34e90c6cc0ac29b7c97c50dd3f84d5b5b5470917
      9216d5d98979fb1bd1310ba698dfb5ac2ffd72dbd01adfb7b8e1afed6a267e96ba7c9045f12c7f9924a19947b3916cf70801f2e2858efc16636920d871574e69
      a458fea3f4933d7e0d95748f728eb658718bcd5882154aee7b54a41dc25a59b59c30d5392af26013c5d1b023286085f0ca417918b8db38ef8e79dcb0603a180e
      6c9e0e8bb01e8a3ed71577c1bd314b2778af2fda55605c60e65525f3aa55ab945748986263e8144055ca396a2aab10b6b4cc5c341141e8cea15486af7c72e993
      b3ee1411636fbc2a2ba9c55d741831f6ce5c3e169b87931eafd6ba336c24cf5c7a325381289586773b8f48986b4bb9afc4bfe81b6628219361d809ccfb21a991
      487cac605dec8032ef845d5de98575b1dc262302eb651b8823893e81d396acc50f6d6ff383f442392e0b4482a484200469c8f04a9e1f9b5e21c66842f6e96c9a
      670c9c61abd388f06a51a0d2d8542f68960fa728ab5133a36eef0b6c137a3be4ba3bf0507efb2a98a1f1651d39af017666ca593e82430e888cee8619456f9fb4
      7d84a5c33b8b5ebee06f75d885c12073401a449f56c16aa64ed3aa62363f77061bfedf72429b023d37d0d724d00a1248db0fead349f1c09b075372c980991b7b
      25d479d8f6e8def7e3fe501ab6794c3b976ce0bd04c006bac1a94fb6409f60c45e5c9ec2196a246368fb6faf3e6c53b51339b2eb3b52ec6f6dfc511f9b30952c
      cc814544af5ebd09bee3d004de334afd660f2807192e4bb3c0cba85745c8740fd20b5f39b9d3fbdb5579c0bd1a60320ad6a100c6402c7279679f25fefb1fa3cc
      8ea5e9f8db3222f83c7516dffd616b152f501ec8ad0552ab323db5fafd23876053317b483e00df829e5c57bbca6f8ca01a87562edf1769dbd542a8f6287effc3
      ac6732c68c4f5573695b27b0bbca58c8e1ffa35db8f011a010fa3d98fd2183b84afcb56c2dd1d35b9a53e479b6f84565d28e49bc4bfb9790e1ddf2daa4cb7e33
      62fb1341cee4c6e8ef20cada36774c01d07e9efe2bf11fb495dbda4dae909198eaad8e716b93d5a0d08ed1d0afc725e08e3c5b2f8e7594b78ff6e2fbf2122b64
      8888b812900df01c4fad5ea0688fc31cd1cff191b3a8c1ad2f2f2218be0e1777ea752dfe8b021fa1e5a0cc0fb56f74e818acf3d6ce89e299b4a84fe0fd13e0b7
      7cc43b81d2ada8d9165fa2668095770593cc7314211a1477e6ad206577b5fa86c75442f5fb9d35cfebcdaf0c7b3e89a0d6411bd3ae1e7e4900250e2d2071b35e
      226800bb57b8e0af2464369bf009b91e5563911d59dfa6aa78c14389d95a537f207d5ba202e5b9c5832603766295cfa911c819684e734a41b3472dca7b14a94a
      1b5100529a532915d60f573fbc9bc6e42b60a47681e6740008ba6fb5571be91ff296ec6b2a0dd915b6636521e7b9f9b6ff34052ec585566453b02d5da99f8fa1
      08ba47996e85076a4b7a70e9b5b32944db75092ec4192623ad6ea6b049a7df7d9cee60b88fedb266ecaa8c71699a17ff5664526cc2b19ee1193602a575094c29
      a0591340e4183a3e3f54989a5b429d656b8fe4d699f73fd6a1d29c07efe830f54d2d38e6f0255dc14cdd20868470eb266382e9c6021ecc5e09686b3f3ebaefc9
      3c9718146b6a70a1687f358452a0e286b79c5305aa5007373e07841c7fdeae5c8e7d44ec5716f2b8b03ada37f0500c0df01c1f040200b3ffae0cf51a3cb574b2
      25837a58dc0921bdd19113f97ca92ff69432477322f547013ae5e58137c2dadcc8b576349af3dda7a94461460fd0030eecc8c73ea4751e41e238cd993bea0e2f
      3280bba1183eb3314e548b384f6db9086f420d03f60a04bf2cb8129024977c795679b072bcaf89afde9a771fd9930810b38bae12dccf3f2e5512721f2e6b7124
      501adde69f84cd877a5847187408da17bc9f9abce94b7d8cec7aec3adb851dfa63094366c464c3d2ef1c18473215d908dd433b3724c2ba1612a14d432a65c451
      50940002133ae4dd71dff89e10314e5581ac77d65f11199b043556f1d7a3c76b3c11183b5924a509f28fe6ed97f1fbfa9ebabf2c1e153c6e86e34570eae96fb1
      860e5e0a5a3e2ab3771fe71c4e3d06fa2965dcb999e71d0f803e89d65266c8252e4cc9789c10b36ac6150eba94e2ea78a5fc3c531e0a2df4f2f74ea7361d2b3d
      1939260f19c279605223a708f71312b6ebadfe6eeac31f66e3bc4595a67bc883b17f37d1018cff28c332ddefbe6c5aa56558218568ab9802eecea50fdb2f953b
      2aef7dad5b6e2f841521b62829076170ecdd4775619f151013cca830eb61bd960334fe1eaa0363cfb5735c904c70a239d59e9e0bcbaade14eecc86bc60622ca7
      9cab5cabb2f3846e648b1eaf19bdf0caa02369b9655abb5040685a323c2ab4b3319ee9d5c021b8f79b540b19875fa09995f7997e623d7da8f837889a97e32d77
      11ed935f166812810e358829c7e61fd696dedfa17858ba9957f584a51b2272639b83c3ff1ac24696cdb30aeb532e30548fd948e46dbc312858ebf2ef34c6ffea
      fe28ed61ee7c3c735d4a14d9e864b7e342105d14203e13e045eee2b6a3aaabeadb6c4f15facb4fd0c742f442ef6abbb5654f3b1d41cd2105d81e799e86854dc7
      e44b476a3d816250cf62a1f25b8d2646fc8883a0c1c7b6a37f1524c369cb749247848a0b5692b285095bbf00ad19489d1462b17423820e0058428d2a0c55f5ea
      1dadf43e233f70613372f0928d937e41d65fecf16c223bdb7cde3759cbee74604085f2a7ce77326ea607808419f8509ee8efd85561d99735a969a7aac50c06c2
      5a04abfc800bcadc9e447a2ec3453484fdd567050e1e9ec9db73dbd3105588cd675fda79e3674340c5c43465713e38d83d28f89ef16dff20153e21e78fb03d4a
      e6e39f2bdb83adf7e93d5a68948140f7f64c261c94692934411520f77602d4f7bcf46b2ed4a20068d40824713320f46a43b7d4b7500061af1e39f62e97244546
      14214f74bf8b88404d95fc1d96b591af70f4ddd366a02f45bfbc09ec03bd97857fac6dd031cb850496eb27b355fd3941da2547e6abca0a9a28507825530429f4
      0a2c86dae9b66dfb68dc1462d7486900680ec0a427a18dee4f3ffea2e887ad8cb58ce0067af4d6b6aace1e7cd3375fecce78a399406b2a4220fe9e35d9f385b9
      ee39d7ab3b124e8b1dc9faf74b6d185626a36631eae397b23a6efa74dd5b43326841e7f7ca7820fbfb0af54ed8feb397454056acba48952755533a3a20838d87
      fe6ba9b7d096954b55a867bca1159a58cca9296399e1db33a62a4a563f3125f95ef47e1c9029317cfdf8e80204272f7080bb155c05282ce395c11548e4c66d22
      48c1133fc70f86dc07f9c9ee41041f0f404779a45d886e17325f51ebd59bc0d1f2bcc18f41113564257b7834602a9c60dff8e8a31f636c1b0e12b4c202e1329e
      af664fd1cad181156b2395e0333e92e13b240b62eebeb92285b2a20ee6ba0d99de720c8c2da2f728d012784595b794fd647d0862e7ccf5f05449a36f877d48fa
      c39dfd27f33e8d1e0a476341992eff743a6f6eabf4f8fd37a812dc60a1ebddf8991be14cdb6e6b0dc67b55106d672c372765d43bdcd0e804f1290dc7cc00ffa3
      b5390f92690fed0b667b9ffbcedb7d9ca091cf0bd9155ea3bb132f88515bad247b9479bf763bd6eb37392eb3cc1159798026e297f42e312d6842ada7c66a2b3b
      12754ccc782ef11c6a124237b79251e706a1bbe64bfb63501a6b101811caedfa3d25bdd8e2e1c3c9444216590a121386d90cec6ed5abea2a64af674eda86a85f
      bebfe98864e4c3fe9dbc8057f0f7c08660787bf86003604dd1fd8346f6381fb07745ae04d736fccc83426b33f01eab71b08041873c005e5f77a057bebde8ae24
      55464299bf582e614e58f48ff2ddfda2f474ef388789bdc25366f9c3c8b38e74b475f25546fcd9b97aeb26618b1ddf84846a0e79915f95e2466e598e20b45770
      8cd55591c902de4cb90bace1bb8205d011a862487574a99eb77f19b6e0a9dc09662d09a1c4324633e85a1f0209f0be8c4a99a0251d6efe101ab93d1d0ba5a4df
      a186f20f2868f169dcb7da83573906fea1e2ce9b4fcd7f5250115e01a70683faa002b5c40de6d0279af88c27773f8641c3604c0661a806b5f0177a28c0f586e0
      006058aa30dc7d6211e69ed72338ea6353c2dd94c2c21634bbcbee5690bcb6deebfc7da1ce591d766f05e4094b7c018839720a3d7c927c2486e3725f724d9db9
      1ac15bb4d39eb8fced54557808fca5b5d83d7cd34dad0fc41e50ef5eb161e6f8a28514d96c51133c6fd5c7e756e14ec4362abfceddc6c837d79a323492638212
      670efa8e406000e03a39ce37d3faf5cfabc277375ac52d1b5cb0679e4fa33742d382274099bc9bbed5118e9dbf0f7315d62d1c7ec700c47bb78c1b6b21a19045
      b26eb1be6a366eb45748ab2fbc946e79c6a376d26549c2c8530ff8ee468dde7dd5730a1d4cd04dc62939bbdba9ba4650ac9526e8be5ee304a1fad5f06a2d519a
      63ef8ce29a86ee22c089c2b843242ef6a51e03aa9cf2d0a483c061ba9be96a4d8fe51550ba645bd62826a2f9a73a3ae14ba99586ef5562e9c72fefd3f752f7da
      3f046f6977fa0a5980e4a91587b086019b09e6ad3b3ee593e990fd5a9e34d7972cf0b7d9022b8b5196d5ac3a017da67dd1cf3ed67c7d2d281f9f25cfadf2b89b
      5ad6b4725a88f54ce029ac71e019a5e647b0acfded93fa9be8d3c48d283b57ccf8d5662979132e28785f0191ed756055f7960e44e3d35e8c15056dd488f46dba
      03a161250564f0bdc3eb9e153c9057a297271aeca93a072a1b3f6d9b1e6321f5f59c66fb26dcf3197533d928b155fdf5035634828aba3cbb28517711c20ad9f8
      abcc5167ccad925f4de817513830dc8e379d58629320f991ea7a90c2fb3e7bce5121ce64774fbe32a8b6e37ec3293d4648de53696413e680a2ae0810dd6db224
      69852dfd09072166b39a460a6445c0dd586cdecf1c20c8ae5bbef7dd1b588d40ccd2017f6bb4e3bbdda26a7e3a59ff453e350a44bcb4cdd572eacea8fa6484bb
      8d6612aebf3c6f47d29be463542f5d9eaec2771bf64e6370740e0d8de75b1357f8721671af537d5d4040cb084eb4e2cc34d2466a0115af84e1b0042895983a1d
      06b89fb4ce6ea0486f3f3b823520ab82011a1d4b277227f8611560b1e7933fdcbb3a792b344525bda08839e151ce794b2f32c9b7a01fbac9e01cc87ebcc7d1f6
      cf0111c3a1e8aac71a908749d44fbd9ad0dadecbd50ada380339c32ac69136678df9317ce0b12b4ff79e59b743f5bb3af2d519ff27d9459cbf97222c15e6fc2a
      0f91fc719b941525fae59361ceb69cebc2a8645912baa8d1b6c1075ee3056a0c10d25065cb03a442e0ec6e0e1698db3b4c98a0be3278e9649f1f9532e0d392df
      d3a0342b8971f21e1b0a74414ba3348cc5be7120c37632d8df359f8d9b992f2ee60b6f470fe3f11de54cda541edad891ce6279cfcd3e7e6f1618b166fd2c1d05
      848fd2c5f6fb2299f523f357a632762393a8353156cccd02acf081625a75ebb56e16369788d273ccde96629281b949d04c50901b71c65614e6c6c7bd327a140a
      45e1d006c3f27b9ac9aa53fd62a80f00bb25bfe235bdd2f671126905b2040222b6cbcf7ccd769c2b53113ec01640e3d338abbd602547adf0ba38209cf746ce76
      77afa1c52075606085cbfe4e8ae88dd87aaaf9b04cf9aa7e1948c25c02fb8a8c01c36ae4d6ebe1f990d4f869a65cdea03f09252dc208e69fb74e6132ce77e25b
      578fdfe33ac372e6]]

      local function decode(text)
        local bytes, bits, count = "", 0, 0
        for sign in text:gmatch(".") do
          bits, count = bits << 6 | ALPHABET:find(sign, 1, true) - 1, count + 6
          if count >= 8 then
            count = count - 8
            bytes = bytes .. string.char(bits >> count & 255)
          end
        end
        return bytes
      end

      -- The first 18 words of the repeated text.
      local function words(text) return { (">" .. ("I4"):rep(18)):unpack(text:rep(72 // #text + 1)) } end

      local function encrypt(s, left, right)
        for key = 1, 16, 2 do
          left = left ~ s[key]
          right = right ~ ((s[19 + (left >> 24)] + s[275 + (left >> 16 & 255)] ~ s[531 + (left >> 8 & 255)]) + s[787 + (left & 255)]) & 0xFFFFFFFF
          right = right ~ s[key + 1]
          left = left
            ~ ((s[19 + (right >> 24)] + s[275 + (right >> 16 & 255)] ~ s[531 + (right >> 8 & 255)]) + s[787 + (right & 255)]) & 0xFFFFFFFF
        end
        return right ~ s[18], left ~ s[17]
      end

      local function expand(state, key, salt)
        for index = 1, 18 do
          state[index] = state[index] ~ key[index]
        end
        local left, right = 0, 0
        for index = 1, 1042, 2 do
          if salt then
            left, right = left ~ salt[index & 3], right ~ salt[(index & 3) + 1]
          end
          left, right = encrypt(state, left, right)
          state[index], state[index + 1] = left, right
        end
      end

      -- Whether the password has this hash. `pause` runs after each round.
      function F.bcrypt_matches(password, hash, pause)
        local key, salt, state = words(password .. "\0"), words(decode(hash:sub(8, 29))), {}
        for word in PI:gmatch(("%x"):rep(8)) do
          state[#state + 1] = tonumber(word, 16)
        end
        expand(state, key, salt)
        for _ = 1, 1 << tonumber(hash:sub(5, 6)) do
          expand(state, key)
          expand(state, salt)
          pause()
        end
        local text, sum = words("OrpheanBeholderScryDoubt"), ""
        for index = 1, 5, 2 do
          local left, right = text[index], text[index + 1]
          for _ = 1, 64 do
            left, right = encrypt(state, left, right)
          end
          sum = sum .. (">I4I4"):pack(left, right)
        end
        return sum:sub(1, 23) == decode(hash:sub(30))
      end
      end
      do -- basic-auth/time.lua
      -- Hashes are slow by design. These limits keep the checks of one tenant, of right passwords too, from taking a thread's time from others.
      local F = features

      local function namespace_of(r) return r.object:match("^[^/]*") end
      local function count(set)
        local size = 0
        for _ in pairs(set) do
          size = size + 1
        end
        return size
      end

      -- A check adds a multiple of its time to a debt, which passes in real time. So an object may take a tenth of the thread's time, and
      -- a namespace a fifth. Namespaces with debts share a half, and one without debts is never refused.
      local OBJECT_FACTOR, NAMESPACE_FACTOR, TOTAL_FACTOR, LARGEST_DEBT = 10, 5, 2, 10
      local objects, namespaces = F.cache(1 << 20), {}

      -- A check blocks its thread. After a slow one, its namespace pauses for as long again, so that other requests pass between the checks.
      local SLOW_SECONDS = 0.02
      local pause_ends = F.cache(1 << 18)

      -- Waits if the route's namespace has to pause before a check of these seconds, and says whether it did.
      function F.paused(r, seconds)
        local left = seconds >= SLOW_SECONDS and (pause_ends.values[namespace_of(r)] or 0) - F.microseconds() / 1e6 or 0
        if left > 0 then core.msleep(math.ceil(1000 * left)) end
        return left > 0
      end

      -- Whether the route may spend these seconds on a hash now.
      function F.spend_time(r, seconds)
        if seconds == 0 then return true end
        local now, namespace, debtors = F.microseconds() / 1e6, namespace_of(r), {}
        local of_object, of_namespace = math.max(now, objects.values[r.object] or 0), math.max(now, namespaces[namespace] or 0)
        if math.max(of_object, of_namespace) - now > LARGEST_DEBT then return false end
        objects.put(r.object, of_object + seconds * OBJECT_FACTOR, objects.values[r.object] and 0 or 100)
        for name, time in pairs(namespaces) do
          debtors[name] = time > now and time or nil
        end
        debtors[namespace] = now
        debtors[namespace] = of_namespace + seconds * math.max(NAMESPACE_FACTOR, TOTAL_FACTOR * count(debtors))
        namespaces = debtors
        if seconds >= SLOW_SECONDS then pause_ends.put(namespace, now + 2 * seconds, pause_ends.values[namespace] and 0 or 100) end
        return true
      end

      -- Checks in Lua run as tasks, between requests. Namespaces get equal shares, and requests with the same password share one check.
      local MOST_CHECKS, ROUND_MS = 4, 4
      local pending, running = {}, {}

      local function run(check, namespace, key, password, hash)
        local function pause() core.msleep(1 + ROUND_MS * (running[namespace] * count(running) - 1)) end
        local ok, matches = pcall(F.bcrypt_matches, password, hash, pause)
        -- After a yield, HAProxy does not interrupt the next lines.
        core.yield()
        check.verdict, pending[key] = ok and matches and "right" or "wrong", nil
        running[namespace] = running[namespace] > 1 and running[namespace] - 1 or nil
      end

      -- -> "right", "wrong" or "busy"
      function F.check_in_background(r, key, password, hash)
        local check, namespace = pending[key], namespace_of(r)
        if not check then
          if (running[namespace] or 0) >= MOST_CHECKS then return "busy" end
          check = {}
          pending[key], running[namespace] = check, (running[namespace] or 0) + 1
          core.register_task(function() run(check, namespace, key, password, hash) end)
        end
        while not check.verdict do
          core.msleep(20)
        end
        return check.verdict
      end
      end
      do -- basic-auth/passwords.lua
      -- Checks passwords against hashes from a map. HAProxy's userlists change only by a reload, and do not know $apr1$ and {SHA}.
      local F = features
      local ALPHABET = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
      local LONGEST_PASSWORD = 120
      local users = Map.new("maps/features-users.map", Map._str)

      -- The order in which each scheme writes the bytes of its digest.
      local ORDERS = {
        md5 = { 0, 6, 12, 1, 7, 13, 2, 8, 14, 3, 9, 15, 4, 10, 5, 11 },
        sha256 = { 0, 10, 20, 21, 1, 11, 12, 22, 2, 3, 13, 23, 24, 4, 14, 15, 25, 5, 6, 16, 26, 27, 7, 17, 18, 28, 8, 9, 19, 29, 31, 30 },
        sha512 = {
          0,
          21,
          42,
          22,
          43,
          1,
          44,
          2,
          23,
          3,
          24,
          45,
          25,
          46,
          4,
          47,
          5,
          26,
          6,
          27,
          48,
          28,
          49,
          7,
          50,
          8,
          29,
          9,
          30,
          51,
          31,
          52,
          10,
          53,
          11,
          32,
          12,
          33,
          54,
          34,
          55,
          13,
          56,
          14,
          35,
          15,
          36,
          57,
          37,
          58,
          16,
          59,
          17,
          38,
          18,
          39,
          60,
          40,
          61,
          19,
          62,
          20,
          41,
          63,
        },
      }

      local function encode(sum, order)
        local text = ""
        for first = 1, #order, 3 do
          local bits, last = 0, math.min(first + 2, #order)
          for index = first, last do
            bits = bits << 8 | sum:byte(order[index] + 1)
          end
          for _ = first, last + 1 do
            text, bits = text .. ALPHABET:sub(bits % 64 + 1, bits % 64 + 1), bits >> 6
          end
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
        local other = digest(password .. salt .. password)
        local sum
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

      -- Seconds that a check takes, roughly. They are estimated, since Lua has no clock for one thread.
      local function seconds_of(hash, bcrypt_cost)
        if bcrypt_cost then return 60e-6 * (1 << bcrypt_cost) end
        if hash:find("^%$[56]%$") then return 5e-6 * tonumber(hash:match("^%$.%$rounds=(%d+)%$") or 5000) end
        return F.starts(hash, "$") and 3e-3 or 0
      end

      local verified = F.cache(1 << 20)
      local A_DAY = 86400 * 1000000

      -- -> "right", "wrong" or "busy"
      function F.check_password(r, password, hash)
        if #password > LONGEST_PASSWORD then return "wrong" end
        local txn = r.txn
        -- bcrypt reads 72 bytes, so longer variants of a password need no check of their own.
        local key = txn.c:digest(hash .. "\0" .. (F.starts(hash, "@") and password:sub(1, 72) or password), "sha256")
        if verified.values[key] then return "right" end
        if F.shared_text(txn, "password", key) then return verified.put(key, "right", 100) end
        -- For a hash of the userlist, the map has its bcrypt cost. For one that did not fit there, it has the hash.
        local listed = F.starts(hash, "@") and users:lookup(hash) or ""
        local verdict, seconds = nil, seconds_of(hash, tonumber(listed))
        if #listed > 2 then
          verdict = F.check_in_background(r, key, password, listed)
        elseif F.paused(r, seconds) then
          -- Another request may have checked the same password meanwhile.
          return F.check_password(r, password, hash)
        elseif F.spend_time(r, seconds) then
          verdict = is_right(r, password, hash) and "right" or "wrong"
        end
        if verdict ~= "right" then return verdict or "busy" end
        F.share_text(txn, "password", key, "", F.microseconds() + A_DAY)
        return verified.put(key, "right", 100)
      end
      end
      {% endverbatim %}

  features-waf.conf:
    template: |
      [waf]
      spoe-agent waf
          groups request
          option var-prefix waf
          option set-on-error error
          timeout processing {{ settings.features.waf.timeout | haproxyTime }}
          use-backend _waf
          {# Coraza SPOA refuses a peer that offers larger frames. #}
          {% if (routing.features.waf.ownBufferBytes || $byteCount(settings.limits.headerBytes) + (routing.features.hasOwnBufferSize ? 1024 : 7168)) > 65536 %}
          max-frame-size 65532
          {% endif %}
          {% if !isVersion(haproxy.version || "3.0", "3.1") %}
          timeout hello 2s
          timeout idle 2m
          {% endif %}
      spoe-message coraza-req
          args app=var(txn.waf_application) src-ip=src src-port=src_port dst-ip=dst dst-port=dst_port
          args method=method path=path query=query version=req.ver headers=req.hdrs body=var(txn.waf_body)
          args exportRuleIDs=bool(true){% if routing.features.waf.takesRules %} id=uuid,concat(,txn.waf_rules),concat(,txn.waf_cut){% endif %}
      spoe-group request
          messages coraza-req

  features-identity.lua:
    internal: true
    formerly: ['3a4056608e64', 'e349d7b8d05c']
    template: |
      {% verbatim %}
      do -- json.lua
      -- Reads the JSON of tokens. An object with a name twice is invalid, since applications may read the other value.
      local F = features
      local DEEPEST = 16
      local LIST, NULL = {}, {}
      local WORDS = { ["true"] = true, ["false"] = false, null = NULL }
      local ESCAPES = { ['"'] = '"', ["\\"] = "\\", ["/"] = "/", b = "\b", f = "\f", n = "\n", r = "\r", t = "\t" }

      function F.is_list(value) return getmetatable(value) == LIST end

      -- Each function takes a position, and returns the value there and the position after it, or nil.
      local function escape(text, at)
        local simple = ESCAPES[text:sub(at + 1, at + 1)]
        if simple then return simple, at + 2 end
        local high, low = text:match("^\\u([Dd][89ABab]%x%x)\\u([Dd][C-Fc-f]%x%x)", at)
        if high then return utf8.char(0x10000 + (tonumber(high, 16) - 0xD800 << 10) + tonumber(low, 16) - 0xDC00), at + 12 end
        local code = text:match("^\\u(%x%x%x%x)", at)
        return code and utf8.char(tonumber(code, 16)), at + 6
      end

      local function quoted(text, at)
        local plain, after = text:match('^"([^"\\\0-\31]*)"()', at)
        if plain or text:byte(at) ~= 34 then return plain, after end
        local parts = {}
        after = at + 1
        while true do
          parts[#parts + 1], after = text:match('^([^"\\\0-\31]*)()', after)
          if text:byte(after) == 34 then return table.concat(parts), after + 1 end
          if text:byte(after) ~= 92 then return nil end
          plain, after = escape(text, after)
          if not plain then return nil end
          parts[#parts + 1] = plain
        end
      end

      local function scalar(text, at)
        local word, after = text:match("^([%w.+-]+)()", at)
        if WORDS[word] ~= nil then return WORDS[word], after end
        local number = word and word:find("^%-?%d[%d.eE+-]*$") and tonumber(word) or nil
        -- An integer beyond 64 bits stays text. Rounded, the ids of two users could be equal.
        return math.type(number) == "float" and word:find("^%-?%d+$") and word or number, after
      end

      -- Most names and items have no escapes, and one search reads them together with the sign that follows.
      local PLAIN_NAME, PLAIN_ITEM = '^"([]-\255#-[ !]*)":[ \t\r\n]*()', '^"([]-\255#-[ !]*)"([]},])[ \t\r\n]*()'

      local function member_name(text, at)
        local key, after = text:match(PLAIN_NAME, at)
        if key then return key, after end
        key, after = quoted(text, at)
        return key, key and text:match("^[ \t\r\n]*:[ \t\r\n]*()", after)
      end

      local value

      local function members(text, at, depth, last)
        local all, sign = last == "]" and setmetatable({}, LIST) or {}, ","
        at = text:match("^[ \t\r\n]*()", at + 1)
        if text:sub(at, at) == last then return all, at + 1 end
        while sign == "," do
          local key = #all + 1
          if last == "}" then
            key, at = member_name(text, at)
            if not at or all[key] ~= nil then return nil end
          end
          local item, following, after = text:match(PLAIN_ITEM, at)
          if not item then
            item, at = value(text, at, depth + 1)
            if item == nil then return nil end
            following, after = text:match("^[ \t\r\n]*(.?)[ \t\r\n]*()", at)
          end
          all[key], sign, at = item, following, after
        end
        return sign == last and all or nil, at
      end

      function value(text, at, depth)
        local first = text:byte(at)
        if first == 34 then return quoted(text, at) end
        if first ~= 123 and first ~= 91 then return scalar(text, at) end
        if depth > DEEPEST then return nil end
        return members(text, at, depth, first == 123 and "}" or "]")
      end

      F.json_value = value

      -- The object that the whole text is, or nil. The text is UTF-8 (RFC 8725, 3.7).
      function F.json_object(text)
        local start = text and utf8.len(text) and text:match("^[ \t\r\n]*(){")
        if not start then return nil end
        local object, after = value(text, start, 1)
        return object and text:find("^[ \t\r\n]*$", after) and object or nil
      end

      -- The member of an object, or nil if it is missing or null.
      function F.member(object, name)
        if type(object) ~= "table" or object[name] == NULL then return nil end
        return object[name]
      end
      end
      do -- lazy-json.lua
      -- Reads only those members of an object that a route asks for. A token has some twenty, and Lua takes long for each.
      -- A regular expression checks the whole text first. It knows the compact JSON of usual issuers, and leaves all else to json.lua.
      local F = features
      local LONGEST, DEEPEST, MOST_MEMBERS = 4096, 4, 36

      local TEXT = [["(?:[ !#-\[\]-~]++|\\["\\/bfnrt]|\\u[0-9a-fA-F]{4}|[\xC2-\xDF][\x80-\xBF]|[\xE1-\xEC][\x80-\xBF]{2})*+"]]
      local SCALAR = TEXT .. [[|-?\d++(?:\.\d++)?+|true|false|null]]
      local LIST = [[\[(?:(?:]] .. SCALAR .. [[)(?:,(?!\])|(?=\])))*+\]] .. "]"
      -- Without escapes, so that a name has one spelling.
      local NAME = [[("[ !#-\[\]-~]*+":)]]

      -- The members up to the end of an object, unchecked. `guard` stands before each of their texts, but not in nested objects.
      local function skipped(depth, guard)
        local nested = depth > 1 and [[|\{]] .. skipped(depth - 1, "") .. [[\}]] or ""
        return "(?:" .. guard .. [["[^"\\]*+(?:\\.[^"\\]*+)*+"|[^"{}]++]] .. nested .. ")*+"
      end

      -- In a nested object, each name is searched among the following ones.
      local function any_value(depth)
        if depth == 0 then return SCALAR .. "|" .. LIST end
        local only_once = "(?=" .. skipped(depth, [[(?!\g{-1})]]) .. [[\})]]
        return any_value(0) .. [[|\{(?:]] .. NAME .. only_once .. "(?:" .. any_value(depth - 1) .. [[)(?:,(?!\})|(?=\})))*+\}]]
      end

      -- The outermost object is too long for that. Each name has a group, and is compared with the former groups.
      local function outermost_object()
        local members, former = NAME .. "(?&value)", ""
        for index = 1, MOST_MEMBERS - 1 do
          former = former .. [[(?!\g{]] .. index .. "})"
          members = members .. "(?>," .. former .. NAME .. [[(?&value)|(?=\}))]]
        end
        return [[^\{]] .. members .. [[\}\z(?(DEFINE)(?<value>(?>]] .. any_value(DEEPEST - 1) .. ")))"
      end

      -- Compiled at the first use, since that would add milliseconds for each thread to each reload.
      local function test_by(pattern_of)
        local regex
        return function(text)
          regex = regex or select(2, assert(Regex.new(pattern_of(), true)))
          return regex:exec(text)
        end
      end

      -- At the limit, HAProxy reports a mismatch.
      local is_usual = test_by(function() return "(*LIMIT_MATCH=20000)" .. outermost_object() end)
      local ends_in_outermost = test_by(function() return [[^\{]] .. skipped(DEEPEST, "") .. [[\z]] end)

      local SOURCE, Lazy = {}, {}

      local function read_all(members, name)
        for key, value in pairs(F.json_object(members[SOURCE])) do
          members[key] = value
        end
        return setmetatable(members, nil)[name]
      end

      local names = F.cache(1 << 16)

      -- The text by which a name is found. With other signs, it could also be found between the items of a list.
      local function spelling(name) return names.put(name, name:find('^[%w_][^"\\]*$') and '"' .. name .. '":' or false, 200 + 2 * #name) end

      function Lazy.__index(members, name)
        local text, spelled = members[SOURCE], names.values[name] or spelling(name)
        if not spelled then return read_all(members, name) end
        local first, last = text:find(spelled, 1, true)
        if not first then return nil end
        local nested = text:find("{", 2, true)
        if nested and nested < first and not ends_in_outermost(text:sub(1, first - 1)) then return read_all(members, name) end
        local value = F.json_value(text, last + 1, 2)
        members[name] = value
        return value
      end

      -- As F.json_object, but the members cannot be listed.
      function F.lazy_json_object(text)
        if text and #text <= LONGEST and is_usual(text) then return setmetatable({ [SOURCE] = text }, Lazy) end
        return F.json_object(text)
      end
      end
      do -- identity.lua
      -- What the features share that establish who a client is: rules for claims, and headers that servers trust.
      local F = features
      local each = F.each

      -- What HAProxy needs for a header besides its text, and the free bytes that 15-fast.yaml asks for.
      local HEADER_BYTES, ROOM_OF_FAST_RULES = 8, 4000

      F.fast_steps = {}
      -- The answer of a step that cannot decide in the fast tier.
      F.NOT_FAST = F.refusal(503)

      -- The fast tier cannot pause for other requests, so it reads no more bytes of a new credential, and searches no more for claims.
      F.MOST_READ_FAST = 4096
      local MOST_SEARCHED, MOST_NAME_BYTES = 16384, 1024
      -- Each dot of a path whose names have dots takes a search.
      local MOST_PARTS = 8

      -- Whether the signature, in base64url, is that of the text with this key, which is in base64.
      function F.has_hmac(txn, text, algorithm, key, signature)
        local convert = txn.c
        txn:set_var("txn.hmac_key", key)
        local right = convert:ub64enc((assert(convert:hmac(text, algorithm, "txn.hmac_key"))))
        txn:unset_var("txn.hmac_key")
        -- The time of a comparison of digests tells nothing about the right signature.
        return assert(convert:digest(right, "sha256")) == convert:digest(signature, "sha256")
      end

      -- The value of a header that the request has exactly once. Of several, the server might read another one.
      function F.only_header(r, name)
        local fetch = r.txn.f
        return fetch:req_fhdr_cnt(name) == 1 and fetch:req_fhdr(name) or nil
      end

      -- A path whose names have dots, such as kubernetes.io.namespace. On each level the longest name counts.
      local function by_longest_names(claims, path)
        local name = path
        while name and claims[name] == nil do
          name = name:match("^(.*)%.")
        end
        local value = name and F.member(claims, name)
        if name == path then return value end
        if type(value) ~= "table" then return nil end
        return by_longest_names(value, path:sub(#name + 2))
      end

      -- A claim by its name, or else by a path such as realm_access.roles.
      local function claim(claims, name)
        if claims[name] ~= nil or not name:find(".", 1, true) then return F.member(claims, name) end
        local value, parts = claims, 0
        for part in name:gmatch("[^.]+") do
          value, parts = F.member(value, part), parts + 1
        end
        if value ~= nil or parts > MOST_PARTS or name:find("..", 1, true) then return value end
        return by_longest_names(claims, name)
      end

      F.claim = claim

      local function items(value) return F.is_list(value) and value or { value } end

      local function has_one(value, wanted)
        for _, item in ipairs(items(value)) do
          if type(item) ~= "table" and wanted[tostring(item)] then return true end
        end
      end

      -- The first rule that the claims do not meet, or nil.
      function F.unmet_rule(claims, rules)
        for _, rule in each(rules) do
          local value = claim(claims, rule.name)
          if value == nil or rule.values and not has_one(value, rule.values) then return rule end
        end
      end

      local function percent(text)
        return (text:gsub(".", function(c) return ("%%%02X"):format(c:byte()) end))
      end

      -- Servers drop blanks around a value, and split lists at commas. So " admin" and "a,admin" must not arrive as they are.
      local function as_header(value)
        if type(value) == "string" and value:find("^[!-~]*$") then return value end
        local texts, unsafe = {}, F.is_list(value) and "[%c,]" or "%c"
        for _, item in ipairs(items(value)) do
          if type(item) ~= "table" then texts[#texts + 1] = tostring(item):gsub(unsafe, percent):gsub("^ ", percent):gsub(" $", percent) end
        end
        return table.concat(texts, ",")
      end

      -- What a server learns of a client: { claims, bytes, header, value, header, value, … }. The value "" only removes the client's header.
      function F.identity(claims, forwarded)
        local identity = { claims = claims, bytes = 0 }
        for index, one in each(forwarded) do
          local value = as_header(claim(claims, one.claim))
          identity[2 * index - 1], identity[2 * index] = one.header, value
          identity.bytes = identity.bytes + HEADER_BYTES + #one.header + #value
        end
        return identity
      end

      -- The identity of a credential that a thread remembers, if it meets a route's requirements; or nil, and the answer of `refusal`.
      -- The credential keeps its last one. Each program has requirements of its own, so a change of them makes a new mark.
      function F.judged(r, known, requirements, refusal)
        local identity = known.identity
        if identity and identity.mark == requirements.mark then return identity end
        local searches = #(requirements.claims or "") + #(requirements.scopes or "") + #(requirements.forwardClaims or "")
        if r.is_fast and searches * known.bytes > MOST_SEARCHED then return nil, F.NOT_FAST end
        local answer = refusal(known, requirements)
        if answer then return nil, answer end
        requirements.mark = requirements.mark or {}
        identity = F.identity(known.claims, requirements.forwardClaims)
        identity.mark = requirements.mark
        known.identity = identity.bytes <= known.bytes and identity or nil
        return identity
      end

      -- A pattern of Lua would take time for each byte.
      local _, PLAIN_NAMES = Regex.new("^[A-Za-z0-9,-]*+$", true)

      -- CGI and its heirs read "_", "." and other signs in a name as "-".
      local function remove_lookalikes(http, names, identity)
        for name in names:gmatch("[^,]+") do
          local read = name:lower():gsub("%W", "-")
          for index = 1, #identity, 2 do
            if read == identity[index] then http:req_del_header(name) end
          end
        end
      end

      -- The fast tier has to know before the first change that all of them fit, and that the names are few.
      function F.lacks_room(r, identity)
        if not r.is_fast or not identity[1] then return nil end
        local fetch = r.txn.f
        r.names = fetch:req_hdr_names()
        return (#r.names > MOST_NAME_BYTES or fetch:internal_htx_free() <= ROOM_OF_FAST_RULES + identity.bytes) and F.NOT_FAST
      end

      -- Replaces the client's headers by claims, at once, so that all later steps see the true values. Returns an answer if they do not fit.
      function F.admit(r, identity)
        local http, fetch, is_fast = r.txn.http, r.txn.f, r.is_fast
        -- The claims are for limits.
        if not is_fast then
          r.claims, r.headers = identity.claims, nil
        end
        if not identity[1] then return nil end
        local names = is_fast and r.names or fetch:req_hdr_names()
        if not PLAIN_NAMES:exec(names) then remove_lookalikes(http, names, identity) end
        for index = 1, #identity, 2 do
          local name, value = identity[index], identity[index + 1]
          if value == "" then
            http:req_del_header(name)
          else
            http:req_set_header(name, value)
            if not is_fast and not fetch:req_fhdr(name) then return F.refusal(431) end
          end
        end
      end

      function F.forward_claims(r, claims, forwarded)
        local identity = F.identity(claims, forwarded)
        return F.lacks_room(r, identity) or F.admit(r, identity)
      end

      -- RFC 9110, 15.5.2: each 401 names a scheme. RFC 6750, 3: Bearer has at least one parameter.
      function F.challenge(r, scheme) return F.set("www-authenticate", scheme .. ' realm="' .. F.escape(r.host) .. '"') end

      -- The answer of a guard that cannot decide.
      function F.closed(why)
        local answer = F.refusal(503, { F.set("haptic-reason", "closed") })
        answer.text = "closed: " .. why .. "\n"
        return answer
      end
      end
      do -- jwt/step.lua
      local F = features
      local set = F.set
      local key_sets = Map.new("maps/features.map", Map._str)

      local LONGEST_HEADER, MOST_ATTEMPTS = 8192, 4
      -- The characters of a signature, where they are fixed. HAProxy would also take one of ECDSA whose numbers have further zeros.
      local LENGTHS = { ES256 = 86, ES384 = 128, ES512 = 176, HS256 = 43, HS384 = 64, HS512 = 86 }
      local _, COMPACT = Regex.new("^[A-Za-z0-9_-]++\\.[A-Za-z0-9_-]++\\.[A-Za-z0-9_-]++\\z", true)

      local function invalid(why)
        return F.refusal(401, { set("www-authenticate", 'Bearer error="invalid_token", error_description="' .. why .. '"') })
      end
      local function forbidden(more) return F.refusal(403, { set("www-authenticate", 'Bearer error="insufficient_scope"' .. more) }) end

      local function token_of(r, jwt)
        local value = F.only_header(r, jwt.header or "authorization")
        if not value then return nil end
        local start = value:match("^[Bb][Ee][Aa][Rr][Ee][Rr] +()")
        return start and value:sub(start) or jwt.header and value
      end

      -- RFC 8725, 3.11: the issuer's tokens for other purposes, such as logout+jwt, give no access.
      local function is_for_access(kind)
        if kind == nil then return true end
        kind = type(kind) == "string" and kind:lower():gsub("^application/", "")
        return kind and (kind == "at+jwt" or not kind:find("+", 1, true))
      end

      -- A key counts only with the algorithms that the controller has listed for it. With "none", or with HS256 and a public key, HAProxy
      -- would accept a token that needs no secret.
      local function candidates(header, keys)
        local kid, found = header.kid and F.escape(header.kid), { algorithm = header.alg, keys = keys }
        for id, algorithms, key in keys:gmatch("([^:|]*):([^:|]*):([^|]*)") do
          local fits = (id == "" or id == (kid or id)) and ("," .. algorithms .. ","):find("," .. header.alg .. ",", 1, true)
          found[#found + 1] = fits and #found < MOST_ATTEMPTS and key or nil
        end
        return found
      end

      -- The tokens of an issuer have few different headers.
      local heads = F.cache(1 << 20)

      -- -> { algorithm, key, key, … }; or nil, and why not
      local function signers_of(txn, head, keys)
        local known = heads.values[head]
        if known and known.keys == keys then return known end
        local header = #head <= LONGEST_HEADER and F.json_object(txn.c:ub64dec(head))
        if not header or type(header.alg) ~= "string" or header.kid ~= nil and type(header.kid) ~= "string" then return nil, "malformed" end
        if header.crit ~= nil or not is_for_access(header.typ) then return nil, "unsupported kind" end
        if not header.alg:find("^[EHPR]S%d%d%d$") then return nil, "unsupported algorithm" end
        return heads.put(head, candidates(header, keys), 500 + #head + 2 * #keys)
      end

      -- HAProxy 3.4 does not wait for its lock of certificates, which another thread or a runtime command may hold, and calls the key unknown.
      local LOCKED, QUICK_TRIES, MOST_TRIES = -5, 3, 200

      -- Nil if the fast tier would have to wait.
      local function fits_public_key(r, token, algorithm, file)
        local txn = r.txn
        -- With a file's name in place of a variable, the converter would try to load the file.
        txn:set_var("txn.jwt_algorithm", algorithm)
        txn:set_var("txn.jwt_key", file)
        local verify = F.starts(file, "files/") and txn.c.jwt_verify or txn.c.jwt_verify_cert
        for try = 1, MOST_TRIES do
          local verdict = verify(txn.c, token, "txn.jwt_algorithm", "txn.jwt_key") or 0
          if verdict > LOCKED then return verdict == 1 end
          if try >= QUICK_TRIES and r.is_fast then return nil end
          if try >= QUICK_TRIES then core.msleep(try // 10 + 1) end
        end
        error("HAProxy cannot read the key of a token")
      end

      -- Not by jwt_verify, which takes any text for a secret, also the name of a file.
      local function fits_secret(r, token, algorithm, secret)
        local length = LENGTHS[algorithm]
        return F.has_hmac(r.txn, token:sub(1, -length - 2), "sha" .. algorithm:sub(3), secret, token:sub(-length))
      end

      -- The last token with a wrong signature, since Lua repeats what the fast tier has refused.
      local forged = {}

      local function is_signed(r, token, signature_length, signers)
        local algorithm = signers.algorithm
        if signature_length ~= (LENGTHS[algorithm] or signature_length) then return false end
        if forged.token == token and forged.keys == signers.keys then return false end
        local fits = F.starts(algorithm, "HS") and fits_secret or fits_public_key
        for index = 1, #signers do
          local verdict = fits(r, token, algorithm, signers[index])
          if verdict ~= false then return verdict end
        end
        forged = { token = token, keys = signers.keys }
      end

      -- json.lua keeps an integer beyond 64 bits as text.
      local function time_of(claim)
        local number = type(claim) == "string" and claim:find("^%-?%d+$") and tonumber(claim)
        return math.type(number) == "float" and number or claim
      end

      -- Not all issuers give their tokens for a logout a `typ` (OpenID Connect Back-Channel Logout, 2.4).
      local LOGOUT = "http://schemas.openid.net/event/backchannel-logout"

      -- -> { token, keys, algorithm, claims, exp, nbf, bytes }; or nil, and why not
      local function verified(r, token, keys)
        if not COMPACT:exec(token) then return nil, "malformed" end
        local first = token:find(".", 1, true)
        local second = token:find(".", first + 1, true)
        local signers, why = signers_of(r.txn, token:sub(1, first - 1), keys)
        if not signers then return nil, why end
        if not is_signed(r, token, #token - second, signers) then return nil, "wrong signature or unknown key" end
        local claims = F.lazy_json_object(r.txn.c:ub64dec(token:sub(first + 1, second - 1)))
        if not claims then return nil, "malformed" end
        if F.member(claims.events, LOGOUT) then return nil, "unsupported kind" end
        local exp, nbf = time_of(claims.exp), time_of(claims.nbf)
        return { token = token, keys = signers.keys, algorithm = signers.algorithm, claims = claims, exp = exp, nbf = nbf, bytes = #token }
      end

      -- Tokens with a right signature, by their end, which Lua hashes faster. An entry holds only for the keys that it was checked with.
      local signed = F.cache(8 << 20)

      local function read(r, token, keys)
        local ending = token:sub(-32)
        local known = signed.values[ending]
        if known and known.token == token and known.keys == keys then return known end
        if r.is_fast and #token > F.MOST_READ_FAST then return nil, "too long" end
        local new, why = verified(r, token, keys)
        return new and signed.put(ending, new, 800 + 5 * #token + #keys), why
      end

      -- The leeway is added to the time, since the claims may be the largest integers.
      local function why_untimely(known, leeway)
        local now, exp, nbf = os.time(), known.exp, known.nbf
        if type(exp) ~= "number" then return "no expiry" end
        if now - leeway >= exp then return "expired" end
        if nbf ~= nil and (type(nbf) ~= "number" or now + leeway < nbf) then return "not valid yet" end
      end

      -- RFC 7519, 4.1.3: a token that names its audience is valid only there.
      local function is_for(audience, accepted)
        if not accepted then return audience == nil end
        if accepted["*"] or accepted[audience] then return true end
        for _, one in F.each(F.is_list(audience) and audience or nil) do
          if accepted[one] then return true end
        end
      end

      local function has_scope(granted, scope)
        if type(granted) == "string" then return (" " .. granted .. " "):find(" " .. scope .. " ", 1, true) end
        for _, one in F.each(F.is_list(granted) and granted or nil) do
          if one == scope then return true end
        end
      end

      local function refusal(known, jwt)
        local claims = known.claims
        if jwt.algorithms and not jwt.algorithms[known.algorithm] then return invalid("wrong algorithm") end
        if jwt.issuer and claims.iss ~= jwt.issuer and claims.iss ~= (jwt.shortIssuer or jwt.issuer) then return invalid("wrong issuer") end
        if not is_for(claims.aud, jwt.audiences) then return invalid("wrong audience") end
        local unmet = F.unmet_rule(claims, jwt.claims)
        if unmet then return unmet.values and forbidden("") or invalid("a claim is missing") end
        for _, scope in F.each(jwt.scopes) do
          local granted = F.member(claims, "scope") or claims.scp
          if not has_scope(granted, scope) then return forbidden(', scope="' .. table.concat(jwt.scopes, " ") .. '"') end
        end
      end

      function F.check_jwt(r, jwt)
        local keys = jwt.isShared and F.secret(r, "jwt", "sharedSecrets") or key_sets:lookup(jwt.keys)
        if not keys or keys == "-" then return F.closed("the keys for the tokens of this route are missing") end
        local token = token_of(r, jwt)
        if not token then return F.refusal(401, { F.challenge(r, "Bearer") }) end
        local known, why = read(r, token, keys)
        why = why or why_untimely(known, jwt.leeway)
        if why then return invalid(why) end
        local identity, answer = F.judged(r, known, jwt, refusal)
        return answer or F.lacks_room(r, identity) or F.admit(r, identity)
      end
      F.fast_steps.jwt = F.check_jwt
      end
      do -- api-key/step.lua
      local F = features
      local consumers = Map.new("maps/features-users.map", Map._str)

      -- The value of a parameter that the query has exactly once.
      local function only_parameter(query, wanted)
        local found
        for name, value in query:gmatch("([^&=]*)=?([^&]*)") do
          if F.unescape(name) == wanted then
            if found then return nil end
            found = F.unescape(value)
          end
        end
        return found
      end

      local function key_of(r, check)
        if check.query then return only_parameter(r.query, check.query) end
        local value = F.only_header(r, check.header)
        if check.header ~= "authorization" or not value then return value end
        return value:match("^[Bb][Ee][Aa][Rr][Ee][Rr] +(.*)") or value
      end

      -- The entry of a withdrawn key stays for some time; entries.ts has the formats.
      local function consumer_of(list, digest)
        local consumer = consumers:lookup(list .. "|" .. digest)
        -- During an upgrade, a controller of release 0.6 may render this file. It writes no such lists.
        local present = consumer and consumers:lookup(list .. "|" .. digest:sub(1, 1)) or "*"
        return (present == "*" or present:find(digest:sub(2, 9), 1, true)) and consumer
      end

      function F.check_api_key(r, check)
        if check.query and r.is_fast and #r.query > F.MOST_READ_FAST then return F.NOT_FAST end
        local key, convert = key_of(r, check) or "", r.txn.c
        -- The time of a search for a digest tells nothing about the keys.
        local digest = key ~= "" and convert:hex(convert:digest(key, "sha256"))
        local consumer = digest and consumer_of(check.keys, digest:lower())
        if not consumer then return F.refusal(401, { F.challenge(r, check.header == "authorization" and "Bearer" or "ApiKey") }) end
        -- For limits. A key without a name is a consumer of its own.
        r.consumer = consumer == "=" and digest or consumer
        local answer = F.forward_claims(r, { consumer = F.unescape(consumer:sub(2)) }, check.forwardClaims)
        if answer or check.forward or not check.header then return answer end
        -- Further guards may need the key, but the fast tier has none.
        if r.is_fast then
          r.txn.http:req_del_header(check.header)
        else
          table.insert(r.request_edits, 1, F.set(check.header, nil))
        end
      end
      F.fast_steps.apiKey = F.check_api_key
      end
      do -- oidc/step.lua
      local F = features
      local logins = Map.new("maps/features-users.map", Map._str)

      local MOST_PARTS = 4
      local NO_STORE = F.set("cache-control", "no-store")

      local function set_cookies(http, text)
        if text == "" then return http:req_del_header("cookie") end
        http:req_set_header("cookie", text)
      end

      -- The cookies as they arrived. They outlast their removal, since an enforced login or that of a rewrite's target may follow.
      local function sent_cookies(r)
        local request, fetch = r.is_fast and r or r.txn:get_priv(), r.txn.f
        local sent = rawget(request, "sent_cookies")
          or fetch:req_fhdr_cnt("cookie") == 1 and fetch:req_fhdr("cookie")
          or F.header(r, "cookie")
          or ""
        request.sent_cookies = sent
        return sent
      end

      -- -> the value of the session, joined from its parts; and the cookies for the application
      local function split(sent, name)
        local parts, others = {}, {}
        for cookie in sent:gmatch("[^; ][^;]*") do
          local own, suffix, value = cookie:match("^([%w_-]*haptic%-login%-%x+)%.([^=]*)=(.*)")
          if own == name then parts[suffix] = value end
          if not own then others[#others + 1] = cookie end
        end
        local whole = ""
        for index = 0, MOST_PARTS - 1 do
          whole = whole .. (parts[tostring(index)] or "")
        end
        return whole, table.concat(others, "; ")
      end

      -- The payload of a session that an agent has signed for this site, or nil. agent/src/login/cookies.ts has the format.
      local function verified(txn, whole, site, keys)
        local payload, signature = whole:match("^([%w_-]+)%.([%w_-]+)%.")
        if not payload then return nil end
        for key in keys:gmatch("[^,]+") do
          if F.has_hmac(txn, site .. " " .. payload, "sha256", key, signature) then return F.json_object(txn.c:ub64dec(payload)) end
        end
      end

      -- Cookie headers with a right signature. An entry holds only for the keys and the site that it was checked with.
      local signed = F.cache(8 << 20)

      -- -> { claims, until, retry, others = the cookies for the application }, or nil
      local function read(r, oidc, site, keys)
        local sent = sent_cookies(r)
        local known = signed.values[sent]
        if known and known.keys == keys and known.site == site then return known end
        if r.is_fast and #sent > F.MOST_READ_FAST then return nil end
        local whole, others = split(sent, (r.scheme == "https" and "__Host-" or "") .. oidc.name)
        local session = verified(r.txn, whole, site, keys)
        if not session then return nil end
        known = { keys = keys, site = site, claims = session.claims, ["until"] = session["until"], others = others, bytes = #sent }
        known.retry = session.retry
        return signed.put(sent, known, 1000 + 5 * #sent)
      end

      local function navigates(r)
        if r.method ~= "GET" and r.method ~= "HEAD" then return false end
        local mode = F.header(r, "sec-fetch-mode")
        if mode then return mode == "navigate" end
        return (F.header(r, "accept") or ""):find("text/html", 1, true) ~= nil
      end

      local QUESTION = "GET /%s HTTP/1.1\r\nhost: agent\r\nx-haptic-backend: _login\r\nx-haptic-source: %s\r\nlogin-client: %s\r\nlogin-site: %s\r\n"
        .. "login-base: %s://%s\r\nlogin-path: %s\r\nlogin-uri: %s\r\nlogin-navigates: %s\r\ncookie: %s\r\n\r\n"

      local function ask(r, oidc, site, action)
        if r.is_fast then return F.NOT_FAST end
        local client, host = logins:lookup(oidc.name .. ".client"), r.txn.f:req_fhdr("host") or ""
        -- Redirects lead to this host, so it must be the routed one.
        if host:lower():gsub(":%d+$", ""):gsub("%.$", "") ~= r.host or not host:find("^[%w.:%[%]_-]+$") then return F.refusal(400) end
        local cookies = F.header_value(sent_cookies(r))
        local question = client
          and QUESTION:format(action, r.source, client, site, r.scheme, host, oidc.path, F.uri(r.sent_uri), navigates(r), cookies)
        local answer = F.call(question)
        if not answer then return F.closed("the agent of this pod cannot be asked about the login") end
        local headers = F.only(answer.headers, { "location", "set-cookie" })
        headers[#headers + 1] = NO_STORE
        headers[#headers + 1] = answer.status == 401 and F.challenge(r, "Cookie") or nil
        return { status = answer.status, headers = headers, stock = answer.status == 401, body = answer.body ~= "" and answer.body or nil }
      end

      local function refusal(session, oidc) return F.unmet_rule(session.claims, oidc.claims) and F.refusal(403) end

      function F.check_session(r, oidc)
        local keys = logins:lookup(oidc.name)
        if not keys then return F.closed("the issuer of this route's login is not known") end
        local site, action = r.scheme .. "://" .. r.host, oidc.actions[r.path]
        if action == "sign_out" and F.header(r, "sec-fetch-site") == "cross-site" then return F.refusal(403) end
        if action then return ask(r, oidc, site, action) end
        local session, is_fast = read(r, oidc, site, keys), r.is_fast
        if not session and not is_fast and not navigates(r) then return F.refusal(401, { NO_STORE, F.challenge(r, "Cookie") }) end
        if not session or os.time() >= session["until"] then return ask(r, oidc, site, "session") end
        local identity, answer = F.judged(r, session, oidc, refusal)
        -- The issuer has not told all claims, which it may do now.
        if answer and session.retry and os.time() >= session.retry then return ask(r, oidc, site, "session") end
        -- Cookies that arrive without blanks grow when they are joined, and could take the room of the claims.
        if is_fast and (answer or #session.others > session.bytes or F.lacks_room(r, identity)) then return F.NOT_FAST end
        -- Also before a refusal, since an error service gets the request's headers.
        set_cookies(r.txn.http, session.others)
        r.headers = nil
        return answer or F.admit(r, identity)
      end
      F.fast_steps.oidc = F.check_session
      end
      {% endverbatim %}

  features-limits.lua:
    internal: true
    formerly: ['b1db576da41e']
    template: |
      local LINES_SOCKET = {{ json("unix@" + haproxy.paths.socketDir + "/plugin-own-counts.sock") }}
      local LINES_SECONDS = {{ (routing.features.limitStore?.timeout ?? 0) + 500 }} / 1000
      {% verbatim %}
      do -- limits/answers.lua
      -- What limits tell a client: Retry-After, and the headers of draft-ietf-httpapi-ratelimit-headers-11.
      -- The level of a rate is the number of requests in its bucket before this one. Above `burst` the request is refused.
      local F = features
      local add = F.add

      local function seconds(rate, requests) return math.max(1, math.ceil(requests * rate.period / rate.requests / 1000)) end

      -- Names differ within a response. They do not reveal the names of claims and headers.
      local function name_of(request, rate)
        rate.name = rate.name or rate.requests .. "-in-" .. (rate.period % 1000 == 0 and rate.period // 1000 .. "s" or rate.period .. "ms")
        local counts = rawget(request, "limit_names") or {}
        local count = (counts[rate.name] or 0) + 1
        request.limit_names, counts[rate.name] = counts, count
        return '"' .. rate.name .. (count > 1 and "-" .. count or "") .. '"'
      end

      -- A window is whole seconds.
      local function policy(name, rate)
        if not rate.policy then
          local window = math.ceil(rate.period / 1000)
          rate.policy = (";q=%d;w=%d"):format(rate.requests * window * 1000 // rate.period, window)
        end
        return add("ratelimit-policy", name .. rate.policy)
      end

      -- The headers are added, so those of the application stay.
      function F.tell_quota(r, rates, levels)
        local request, edits = r.txn:get_priv(), r.response_edits
        request.quotas = rawget(request, "quotas") or {}
        for index, rate in ipairs(rates) do
          local name, room = name_of(request, rate), rate.burst - levels[index]
          local quota = add("ratelimit", ("%s;r=%d;t=%d"):format(name, math.floor(room), seconds(rate, 1 - room % 1)))
          table.insert(edits, policy(name, rate))
          table.insert(edits, quota)
          table.insert(request.quotas, quota)
        end
      end

      local function refusal(r, limits, wait, headers)
        -- Retry-After must not be earlier than the end of a window, so the quotas that the request has passed are left out.
        for _, quota in F.each(r.txn:get_priv().quotas) do
          quota.value = nil
        end
        headers[#headers + 1] = F.set("retry-after", tostring(wait))
        local answer = F.refusal(limits.status or 429, limits.headers ~= "never" and headers or nil)
        answer.cause = "limits"
        return answer
      end

      function F.too_often(r, limits, rates, levels)
        local headers, longest = {}, 1
        for index, rate in ipairs(rates) do
          local name = name_of(r.txn:get_priv(), rate)
          headers[#headers + 1] = policy(name, rate)
          if levels[index] > rate.burst then
            local wait = seconds(rate, levels[index] - rate.burst)
            headers[#headers + 1], longest = add("ratelimit", ("%s;r=0;t=%d"):format(name, wait)), math.max(longest, wait)
          end
        end
        return refusal(r, limits, longest, headers)
      end

      function F.too_many_at_once(r, limits)
        return refusal(r, limits, 1, {
          add("ratelimit-policy", ('"at-once";q=%d;qu="concurrent-requests"'):format(limits.concurrent)),
          add("ratelimit", '"at-once";r=0'),
        })
      end
      end
      do -- limits/lines.lua
      -- Asks the agent over one connection of each thread, a line for each question. Questions that arrive while the agent answers go together.
      -- luacheck: read globals LINES_SOCKET LINES_SECONDS
      local F = features
      local MOST_WAITING, PAUSE_MS, TICK_MS = 1024, 1000, 50
      -- HAProxy 3.0 stalls in a write that exceeds a buffer.
      local LONGEST_BATCH = 12000
      -- In place of a line: the question has to go another way; the agent may have counted it, so it must not be repeated.
      local NOT_ASKED, NO_ANSWER = 1, 2

      -- Fills `lines` with the answers. -> what the questions without one get, if there are any
      local function exchange(socket, batch, lines)
        local questions = {}
        for index = 1, #batch do
          questions[index] = batch[index].question
        end
        questions[#batch + 1] = ""
        local text = table.concat(questions, "\n")
        if socket:send(text) ~= #text then return NOT_ASKED end
        for index = 1, #batch do
          lines[index] = socket:receive("*l")
          if not lines[index] then return NO_ANSWER end
        end
      end

      local function open()
        local socket = core.tcp()
        -- This time runs from the last answer, also into the next question. So `watch` keeps the time.
        socket:settimeout(60)
        if socket:connect(LINES_SOCKET) then return socket end
        socket:close()
      end

      local function add_waiting(batch, queue, bytes)
        while bytes > 0 do
          local item = queue:pop()
          if not item then break end
          batch[#batch + 1], bytes = item, bytes - #item.question - 1
        end
        return batch
      end

      local function serve(lane)
        while true do
          local batch, lines, failure = add_waiting({ lane.queue:pop_wait() }, lane.queue, LONGEST_BATCH), {}, NOT_ASKED
          local socket = lane.socket
          lane.ticks_left = LINES_SECONDS * 1000 / TICK_MS
          if socket then
            local is_done, outcome = pcall(exchange, socket, batch, lines)
            failure = not is_done and NO_ANSWER or outcome
          end
          lane.ticks_left, lane.is_connecting = PAUSE_MS / TICK_MS, failure ~= nil
          if failure then add_waiting(batch, lane.queue, math.huge) end
          for index = 1, #batch do
            batch[index].reply:push(lines[index] or failure)
          end
          if failure then
            lane.socket = nil
            if socket then socket:close() end
            -- HAProxy tries to connect four times, which no request waits for.
            lane.socket = open()
            if not lane.socket then core.msleep(PAUSE_MS) end
            lane.is_connecting = false
          end
        end
      end

      -- Closes a socket whose answers are overdue, and an unused one, which would keep a replaced worker alive.
      local function watch(lane)
        while true do
          core.msleep(TICK_MS)
          local socket = lane.socket
          if socket then lane.ticks_left = lane.ticks_left - 1 end
          if socket and lane.ticks_left < 0 then
            lane.socket = nil
            socket:close()
          end
        end
      end

      -- Before 3.0.10 and 3.1.7, a queue may wake a request that has ended.
      local version
      local function has_unsafe_queues()
        version = version or core.get_info().Version
        return version:find("^3%.0%.%d%f[%D]") or version:find("^3%.1%.[0-6]%f[%D]")
      end

      -- Questions for the store have their own lane, so the others never wait for it.
      local lanes = { [true] = { queue = core.queue(), starts = { true } }, [false] = { queue = core.queue(), starts = { true } } }
      local spare_replies = {}

      -- -> the agent's answer or nil, and whether that is final
      function F.ask_by_line(question, is_shared)
        local lane = lanes[is_shared]
        if lane.is_connecting or lane.queue:size() >= MOST_WAITING then return nil, false end
        if lane.starts[1] and has_unsafe_queues() then return nil, false end
        -- HAProxy may pause a request between a test and an assignment, but not within a call of C.
        if lane.starts[1] and table.remove(lane.starts) then
          core.register_task(function() serve(lane) end)
          core.register_task(function() watch(lane) end)
        end
        local reply = table.remove(spare_replies) or core.queue()
        lane.queue:push({ question = question, reply = reply })
        local line = reply:pop_wait()
        table.insert(spare_replies, reply)
        return type(line) == "string" and line or nil, line ~= NOT_ASKED
      end
      end
      do -- limits/keys.lua
      -- The key by which a rate counts a request.
      local F = features

      -- The first value that `read` finds. The limit's own scope comes first, then the enforced ones, then the route.
      local function in_scopes(r, read, name, without_route)
        local request, found = r.txn:get_priv(), read(r, name)
        for _, scope in F.each(rawget(request, "scopes")) do
          found = found or read(scope, name)
        end
        return found or not without_route and request ~= r and read(request, name)
      end

      local function logs_in(r) return r.claims or r.program.basicAuth end

      -- Where a login is enforced, that of the route names nobody for an enforced limit.
      local function identity(r, read, name) return in_scopes(r, read, name, r.first_bucket and in_scopes(r, logs_in, nil, true)) end

      local function claim(r, name)
        local value = r.claims and F.claim(r.claims, name)
        return value ~= nil and value ~= "" and type(value) ~= "table" and tostring(value) or nil
      end

      local function consumer(r)
        -- With `satisfy: any`, the request may have passed without the right password.
        local has_password = r.program.basicAuth and r.program.satisfy ~= "any"
        return r.consumer or claim(r, "sub") or has_password and r.txn.f:http_auth_user() or nil
      end

      -- What an auth service has answered is not in the request yet. A credential counts although the server does not get it.
      local function planned_header(r, name)
        if not rawget(r, "request_edits") then return nil end
        local value
        local is_credential = name == "authorization" or r.program.apiKey and r.program.apiKey.header == name
        for _, edit in ipairs(r.request_edits) do
          if edit.name:lower() == name and (edit.value or not is_credential) then value = edit.value or "" end
        end
        return value
      end

      -- Of several headers, the server might read another one. CGI reads "_", "." and other signs in a name as "-".
      local repetitions = F.cache(1 << 20)
      local function sent_header(fetch, name)
        local repeated = repetitions.values[name]
        if not repeated then
          local spellings = "," .. name:gsub("%W", "[^a-z0-9,]") .. "(?=,)"
          repeated = repetitions.put(name, select(2, Regex.new(spellings .. ".*" .. spellings, false)), 4000)
        end
        return not repeated:exec("," .. fetch:req_hdr_names() .. ",") and fetch:req_fhdr(name)
      end

      -- Each returns a text, or nothing if the request lacks it.
      local sources = {}

      -- An IPv4 address, or an IPv6 /64.
      function sources.ip(r) return F.starts(r.address, "0000000000000000") and r.address or r.address:sub(1, 16) end
      function sources.host(r) return r.host end
      function sources.route() return "all" end
      function sources.consumer(r) return identity(r, consumer) end
      function sources.claim(r, name) return identity(r, claim, name) end
      function sources.header(r, name) return in_scopes(r, planned_header, name, rawget(r, "first_bucket")) or sent_header(r.txn.f, name) end

      -- Spellings that some server reads as one path are one key.
      function sources.path(r)
        local segments = {}
        for segment in F.unescape((r.path:gsub(";[^/]*", ""))):lower():gmatch("[^/\\]+") do
          segment = segment:match("^[^;]*")
          if segment == ".." then
            table.remove(segments)
          elseif segment ~= "." and segment ~= "" then
            segments[#segments + 1] = segment
          end
        end
        return "/" .. table.concat(segments, "/")
      end

      -- A digest of 32 bytes, so neither the length nor the text of a key leaves HAProxy. The address stands in for a part that is missing;
      -- the marks keep a client from naming the address of another.
      function F.limit_key(r, rate, owner)
        local text = ("s4s4I1"):pack(owner.object, rate.id, owner.bucket)
        for _, part in ipairs(rate.key) do
          local value = sources[part.from](r, part.name)
          text = text .. ("s4"):pack(value and value ~= "" and "=" .. value or "@" .. sources.ip(r))
        end
        return r.txn.c:digest(text, "sha256")
      end
      end
      do -- limits/keyed.lua
      -- Rates that are shared or have a key. The agent counts them; agent/src/limits/question.ts has the format.
      local F = features

      local SECOND = 1000000
      local QUESTION = "GET / HTTP/1.1\r\nhost: agent\r\nx-haptic-backend: _limit_counter\r\nlimit: %s\r\nmissed: %d\r\n\r\n"

      local function interval(rate) return rate.period * 1000 / rate.requests end

      -- Microseconds until all buckets have room.
      local function wait_of(rates, levels)
        local wait = 0
        for index = 1, #rates do
          local excess = levels[index] - rates[index].burst
          if excess > 0 then wait = math.max(wait, excess * interval(rates[index])) end
        end
        return wait
      end

      -- HTTP serves while there is no connection for lines. It notices at once that the agent is gone, and reports the checks that it has missed.
      local function answer_to(txn, question, is_shared, is_retry)
        if not is_retry then
          local line, is_final = F.ask_by_line(question, is_shared)
          if is_final then return line end
        end
        local answer = F.call(QUESTION:format(question, is_retry and txn:get_var("proc.limits_missed") or 0), true)
        return answer and answer.status == 200 and answer.body
      end

      -- After a failure, one request a second tries the agent.
      local function ask_agent(txn, question, count, is_shared)
        local retry = txn:get_var("proc.limits_retry")
        if retry and retry > F.microseconds() then return nil end
        if retry then txn:set_var("proc.limits_retry", F.microseconds() + SECOND) end
        local answer = answer_to(txn, question, is_shared, retry) or ""
        local levels = { tonumber(answer) }
        if count > 1 then
          levels = {}
          for level in answer:gmatch("%S+") do
            levels[#levels + 1] = tonumber(level)
          end
        end
        if #levels ~= count then
          txn:set_var("proc.limits_retry", F.microseconds() + SECOND)
          return nil
        end
        if retry then
          txn:unset_var("proc.limits_retry")
          txn:set_var("proc.limits_missed", 0)
        end
        return levels
      end

      -- While the agent is away, a bucket is a shared text that expires when the bucket is empty.
      local function count_alone(txn, rates, keys)
        local now, levels = F.microseconds(), {}
        txn:set_var("proc.limits_missed", (txn:get_var("proc.limits_missed") or 0) + 1)
        for index, rate in ipairs(rates) do
          levels[index] = ((select(2, F.shared_text(txn, "limit", keys[index])) or now) - now) / interval(rate)
        end
        if wait_of(rates, levels) > 0 then return levels end
        for index, rate in ipairs(rates) do
          F.share_text(txn, "limit", keys[index], "", now + math.floor((levels[index] + 1) * interval(rate)))
        end
        return levels
      end

      -- Whose counts these are: the object, and the group of its namespace and scope.
      local owners = F.cache(1 << 19)
      local function owner_of(r)
        local bucket = rawget(r, "first_bucket") or 0
        local name = string.char(bucket) .. r.object
        return owners.values[name]
          or owners.put(
            name,
            { object = r.object:match("^[^/]*/[^/]*/[^/]*"), bucket = bucket, group = r.object:match("^[^/]*") .. "/" .. bucket },
            500
          )
      end

      -- Only time empties a bucket, so a flood of one client needs few questions.
      local refused = F.cache(1 << 20)

      local function levels_of(r, rates)
        local txn, keys, owner, is_shared = r.txn, {}, owner_of(r), false
        local question = owner.group
        for index = 1, #rates do
          local rate = rates[index]
          rate.words = rate.words or (":%d:%d:%d:%d"):format(rate.requests, rate.period, rate.burst, rate.shared and 1 or 0)
          keys[index], is_shared = F.limit_key(r, rate, owner), is_shared or rate.shared == true
          question = question .. " " .. txn.c:base64(keys[index]:sub(1, 15)) .. rate.words
        end
        local known, now = refused.values[question], F.microseconds()
        if known and now - known.at < SECOND then
          local levels = {}
          for index, rate in ipairs(rates) do
            levels[index] = known.levels[index] - (now - known.at) / interval(rate)
          end
          if wait_of(rates, levels) > 0 then return levels end
        end
        local levels = ask_agent(txn, question, #rates, is_shared) or count_alone(txn, rates, keys)
        if wait_of(rates, levels) > 0 then refused.put(question, { at = now, levels = levels }, 400 + #question) end
        return levels
      end

      local function count(r, limits, rates)
        local levels = levels_of(r, rates)
        if wait_of(rates, levels) > 0 then return F.too_often(r, limits, rates, levels) end
        if limits.headers == "always" then F.tell_quota(r, rates, levels) end
      end

      -- Calls to a route skip this stage, and so both counts.
      function F.count_before_logins(r, limits)
        r.is_counted = not (limits.exempt and F.is_from(r, limits.exempt))
        return r.is_counted and limits.before and count(r, limits, limits.before)
      end

      function F.count_after_logins(r, limits) return r.is_counted and limits.after and count(r, limits, limits.after) end
      end
      {% endverbatim %}

  # For the agent.
  limits.json:
    internal: true
    reloadOnChange: false
    template: |
      {{ json({store: routing.features.limitStore, keys: $byteCount(settings.features.limitedClients)}) }}

  features-sources.lua:
    internal: true
    template: |
      {% verbatim %}
      do -- source-lists/step.lua
      -- Looks the client up in the tables that address-table.ts writes.
      local F = features
      local roots, nodes = Map.new("maps/address-tables.map", Map._str), Map.new("maps/address-nodes.map", Map._str)
      local IPV4, ZEROS = "00000000000000000000FFFF", ("0"):rep(24)

      -- The value of the last item of a node that starts at or before the address.
      local function search(node, address)
        local width, value_width = tonumber(node:sub(1, 2)), tonumber(node:sub(3, 4))
        local size, start = width + value_width, address:sub(1, width)
        local low, high = 0, (#node - 4) // size - 1
        while low < high do
          local middle = (low + high + 1) // 2
          if node:sub(5 + middle * size, 4 + middle * size + width) <= start then
            low = middle
          else
            high = middle - 1
          end
        end
        return node:sub(5 + low * size + width, 4 + low * size + size)
      end

      -- nil if the table is missing.
      local function value_in(name, address)
        local node = roots:lookup(name)
        while node do
          local value = search(node, address)
          if #value == 2 then return value end
          node = nodes:lookup(value)
        end
      end

      -- nil if one of the tables is missing.
      local function is_listed(r, sources)
        local address = F.starts(r.address, IPV4) and "4" .. r.address:sub(25) .. ZEROS or "6" .. r.address
        local found = sources.ranges ~= nil and F.is_from(r, sources.ranges)
        if sources.countries then
          local country = value_in("countries", address)
          -- An address of 6to4 holds one of IPv4.
          if country == "--" and F.starts(address, "62002") then country = value_in("countries", "4" .. address:sub(6, 13) .. ZEROS) end
          if not country then return nil end
          found = found or sources.countries[country] == true
        end
        for _, name in ipairs(sources.tables) do
          local value = value_in(name, address)
          if not value then return nil end
          found = found or value == "in"
        end
        return found
      end

      local function check(passes)
        return function(r, sources)
          local listed = is_listed(r, sources)
          if listed ~= nil then return listed ~= passes and F.refusal(403) end
          local answer = F.closed("a list of networks or the countries of this route are missing")
          answer.cause = "closed"
          return answer
        end
      end

      F.check_allowed_sources, F.check_denied_sources = check(true), check(false)
      end
      {% endverbatim %}

validationTests:
  # Routes come from later libraries, so the library annotations sends the requests.
  features-access-rules:
    description: Limits have their table, and routes that ask for a firewall are closed without its verdict.
    buildsOn: base-without-routes
    assertions:
      - { type: contains, target: haproxy.cfg, pattern: '^backend _limits\b' }
      - { type: contains, target: haproxy.cfg, pattern: 'http-request (?:deny|return) .*\bwaf-denies\b', needs: { frontend: frontend-routed- } }
