local F = features
local each, set = F.each, F.set

local function question(r, auth, body)
  local edits = F.only(F.edits_of(r.headers), auth.sendHeaders or { "*" })
  local host = F.header(r, "host") or ""
  F.plan_edits(r, {
    set("x-original-url", r.scheme .. "://" .. host .. r.uri),
    set("x-original-uri", r.uri),
    set("x-original-method", r.method),
    set("x-forwarded-proto", r.scheme),
    set("x-forwarded-host", host),
    set("x-forwarded-uri", r.uri),
    set("x-forwarded-method", r.method),
    set("x-auth-request-redirect", r.uri),
    set("x-real-ip", r.source),
    set("x-forwarded-for", nil),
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
function F.remove_forged(r, auth)
  local names = {}
  for _, name in each(auth.copyHeaders) do
    names[#names + 1] = name ~= "*" and name or nil
  end
  for _, renamed in each(auth.renameHeaders) do
    names[#names + 1] = renamed.to
  end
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
    for _, edit in ipairs(F.only(answer.headers, { renamed.from })) do
      table.insert(r.request_edits, F.add(renamed.to, edit.value))
    end
  end
end

function F.check_external(r, auth)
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
    for index, edit in ipairs(F.only(answer.headers, { "set-cookie" })) do
      r.auth_cookies[index] = F.add(edit.name, edit.value)
    end
  end
  local status = answer.status
  if status < 300 then return copy_headers(r, auth, answer) end
  if auth.signIn and (status == 401 or auth.refusalHeaders) then return F.redirect(302, F.expand(r, auth.signIn)) end
  if auth.refusalHeaders and #auth.refusalHeaders == 0 then return F.refusal(403) end
  if auth.refusalHeaders then return { status = status, headers = F.only(answer.headers, auth.refusalHeaders), body = answer.body } end
  if status ~= 401 and status ~= 403 then return F.refusal(auth.errorStatus or 500) end
  return F.refusal(status, F.only(answer.headers, { "www-authenticate" }))
end
