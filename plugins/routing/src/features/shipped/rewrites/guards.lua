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
  r.txn:set_var("txn.rid", other.route:match("{# pattern routeId #}"))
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
