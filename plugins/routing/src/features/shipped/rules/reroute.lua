-- Starts a request again at the route of the path that a rule has given it, as nginx does after "rewrite … last".
-- luacheck: read globals readings tables
local F = features
local weights = Map.new("maps/weights.map", Map._str)
local entering = Map.new("maps/rewrites.map", Map._str)
local MOST_ROUTES = 10

-- What outlasts the change of the route. All that the former route has planned is dropped.
local KEPT = { "txn", "variables", "reroutes", "path", "query", "search", "sent_query", "new_path", "new_query" }
local OF_FIREWALL = { wafApplication = "txn.waf_application", wafRules = "txn.waf_rules", wafBody = "txn.waf_mode" }

local function route_value(r, path)
  local txn = r.txn
  local request = { sig = "\n" .. txn.f:req_hdrs(), headers = 1, method = r.method, path = path, query = r.query }
  for name in tables.of_host(txn:get_var("txn.p"), r.host):gmatch("|([^|]+)") do
    local value = tables.search(name, request)
    local key = value and value:match("^%%[^|]*")
    if key then
      local total, letters = weights:lookup(key):match("^(%d+)|([^|]*)")
      local at = txn.f:rand(tonumber(total)) + 1
      return weights:lookup(key .. "|" .. letters:sub(at, at))
    end
    if value then return value end
  end
end

local function set_unless_empty(txn, name, value)
  if value and value ~= "" then txn:set_var(name, value) end
end

-- Does what the frontend does for the first route. The flag R makes it apply the new path.
local function enter(r, value, target, paths)
  local txn, kept = r.txn, {}
  local flags, id = value:match("{# pattern flags #}") or "", value:match("{# pattern routeId #}") or ""
  for feature, variable in pairs(OF_FIREWALL) do
    if r.program[feature] then txn:unset_var(variable) end
  end
  for _, name in ipairs(KEPT) do
    kept[name] = r[name]
  end
  for name in pairs(r) do
    r[name] = kept[name]
  end
  r.route, r.routed_path, r.normalised, r.program, r.variables.rerouted = value, r.new_path, false, {}, "1"
  if flags ~= "" then
    r.program, r.id = F.program_of(value)
  end
  txn:set_var("txn.r", value)
  txn:set_var("txn.rid", id)
  txn:set_var("txn.flags", (flags ~= "" and flags or "F") .. "R")
  txn:set_var("txn.target", target)
  txn:set_var("txn.path", r.path)
  txn:set_var("txn.lookup", paths[1])
  txn:set_var("txn.readings", paths[2] and table.concat(paths, "\n") or "")
  txn:set_var("txn.enters_guard", "*," .. (entering:lookup(id) or ""))
  txn:set_var("txn.source", txn.f:src() or "")
  set_unless_empty(txn, "txn.max_body", value:match("{# pattern maxBody #}"))
  if txn.f:ssl_fc_protocol() then set_unless_empty(txn, "txn.hsts", F.unescape(value:match("{# pattern hsts #}") or "")) end
  local limit = tonumber(txn:get_var("txn.max_body") or 0)
  if limit > 0 and (tonumber(txn.f:req_fhdr("content-length") or "") or 0) > limit then txn:set_var("txn.too_large", true) end
end

local function namespace_of(backend) return backend:match("^[^_]*") end

local function reroute(r)
  r.reroutes = (r.reroutes or 0) + 1
  if r.reroutes > MOST_ROUTES then return F.refusal(500) end
  local paths = readings.of(r.new_path)
  if not paths or readings.climbs(paths[1]) then return F.refusal(400) end
  local value = route_value(r, paths[1]) or "_404"
  local target = value:match("{# pattern backend #}")
  -- The value of a route without features begins with its target, and that of a closed one has its cause in this place.
  if (value:match("{# pattern flags #}") or "") == "" then target = value:match("^[^|]*") end
  if target == "_503" then return F.unavailable(value:match("||(%a+)$") or "no-endpoints") end
  -- A tenant's rules never run before the route of another.
  if namespace_of(target) ~= namespace_of(r.txn:get_var("txn.target")) or target:find("^_") then return F.refusal(404) end
  enter(r, value, target, paths)
  local program = r.program
  for _, step in ipairs(F.stages.early) do
    local feature = step[1] == true and program or program[step[1]]
    local answer = feature and step[2](r, feature)
    if answer or r.program ~= program then return answer end
  end
end

-- An operator's copy of the library "base" may lack the readings.
function F.reroute(r) return readings and reroute(r) end
