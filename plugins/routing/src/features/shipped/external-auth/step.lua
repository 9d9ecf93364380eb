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

local SERVER_FIELD, REQUEST_FIELD = tonumber("{# position serverTimeout #}"), tonumber("{# position requestTimeout #}")

local timeouts = F.cache(1 << 20)

-- The service may take the time that is left of the route's `timeouts.request`, and the server gets the rest.
local function check_in_time(r, auth)
  local route = r.txn:get_var("txn.r")
  local allowed = timeouts.values[route]
  if allowed == nil then
    allowed = timeouts.put(route, tonumber(route:match("{# pattern requestTimeout #}") or "") or false, 100 + #route)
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
