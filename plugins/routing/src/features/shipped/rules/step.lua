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
