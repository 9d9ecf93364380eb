-- Runs the enforced features of a route. Each scope has a program and a view of the request of its own, so the route's features can
-- change neither what it checks nor what it plans.
-- luacheck: read globals STEPS
local F = features
local PROGRAM_FIELD = tonumber("{# position program #}")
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
