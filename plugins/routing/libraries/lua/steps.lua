-- Puts the steps of all features into their stages.
-- luacheck: read globals PLUGINS
-- luacheck: globals STEPS
local F = features
local secrets = Map.new("maps/features-users.map", Map._str)

-- The text of a field that the feature's definition lists in `secrets`, or nil.
function F.secret(r, feature, field)
  local value = secrets:lookup(("%s|%s|%s.%s"):format(r.route:match("{# pattern routeId #}"):match("[^.]*"), r.id, feature, field))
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
