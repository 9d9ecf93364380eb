-- Applications differ in whether %2F, a backslash, ";" and a second decoding separate segments. A path is served only if none of its
-- readings leads to a guard that its route lacks. docs/concepts/requests.md explains it, and guards/reading-tables.ts writes the entries.
-- luacheck: read globals tables MODE
-- luacheck: globals readings
readings = {}
local MOST_READINGS, MOST_BYTES = 64, 128 * 1024

local unreserved = {}
for code = 0x21, 0x7e do
  local character = string.char(code)
  unreserved[("%02X"):format(code)] = character:match("[%w._~-]")
end

local function replacing(pattern, replacement)
  return function(path) return (path:gsub(pattern, replacement)) end
end
local upper_escapes = replacing("%%%x%x", string.upper)
local without_parameters = replacing(";[^/]*", "")
local function decoded_again(path) return upper_escapes((path:gsub("%%(%x%x)", unreserved):gsub("%%25", "%%"))) end

-- What HAProxy's percent-decode-unreserved and percent-to-uppercase do, for a target with a "%" that begins no escape.
local function unreserved_of(hex) return unreserved[hex:upper()] end
core.register_converters("normal-escapes", function(target) return upper_escapes((target:gsub("%%(%x%x)", unreserved_of))) end)

local SEPARATORS = {
  without_parameters,
  replacing("\\", "/"),
  replacing("%%2F", "/"),
  replacing("%%5C", "/"),
  without_parameters,
  function(path) return without_parameters((path:gsub("%%3B", ";"))) end,
  replacing(";.*", ""),
  replacing("%%00.*", ""),
  function(path) return (path:gsub("%%3F.*", ""):gsub("%%23.*", "")) end,
}
-- An application may take or leave each step.
local STEPS = { table.unpack(SEPARATORS) }
STEPS[#STEPS + 1] = decoded_again
table.move(SEPARATORS, 1, #SEPARATORS, #STEPS + 1, STEPS)

local function add(list, value)
  if not list[value] then
    list[#list + 1], list[value] = value, true
  end
end

local function kept_or_decoded(hex) return not unreserved[hex] and tables.decoded(hex) end
local function spelled(path, decoder)
  path = path:gsub("%%(%x?%x?)", decoder)
  if path:find("/.", 1, true) then path = path:gsub("/([^/]+)", { ["."] = "/" }) end
  return (path:gsub("//+", "/"))
end

-- Every way to read a path that a server gets, spelled as the keys of the maps are; nil if there are too many.
function readings.of(sent)
  local forms, found = {}, {}
  add(forms, upper_escapes(sent))
  for _, step in ipairs(STEPS) do
    for index = 1, #forms do
      add(forms, step(forms[index]))
    end
    if #forms > MOST_READINGS or #forms * #sent > MOST_BYTES then return nil end
  end
  for _, form in ipairs(forms) do
    add(found, spelled(form, tables.decoded))
    add(found, spelled(form, kept_or_decoded))
  end
  return found
end

function readings.climbs(path) return (path .. "/"):find("/../", 1, true) end

local function search(names, request, path)
  request.path = path
  for _, name in ipairs(names) do
    local value = tables.search(name, request)
    if value then
      local namespace, mode, has, needs, services, route = value:match("^([^|]*)|=%x*|([^|]*)|([^|]*)|([^|]*)|([^|]*)|(.*)$")
      -- The search for a guarded regular expression may be undecided.
      if not namespace then return { value = value, has = "", needs = "undecided:", services = "*", route = "" } end
      return { value = value, namespace = namespace, mode = mode, has = has, needs = needs, services = services, route = route }
    end
  end
end

-- The route of a request on a host with guards, or nil. Its field `guarded` says whether its namespace has guards there, and `find(path)`
-- searches the routes of that namespace.
function readings.route_of(txn)
  local host = tables.of_host(txn:get_var("txn.p"), txn:get_var("txn.host") or "")
  if not host:find("^[^|]*!") then return nil end
  local names, own = {}, {}
  for name in host:gmatch("|([^|]+)") do
    names[#names + 1] = "!" .. name
  end
  local fetch = txn.f
  local request = { sig = "\n" .. fetch:req_hdrs(), headers = 1, method = fetch:method(), query = fetch:query() or "" }
  local chosen = search(names, request, txn:get_var("txn.lookup") or "")
  if not chosen or not chosen.namespace then return nil end
  for _, name in ipairs(names) do
    local table_name, guarded = (tables.paths:lookup(name .. "@" .. chosen.namespace .. "?") or ""):match("^([^|]+)|(.*)$")
    own[#own + 1], chosen.guarded = table_name, chosen.guarded or guarded == "guarded"
  end
  function chosen.find(path) return search(own, request, path) end
  return chosen
end

-- The names of the guards of another route that the chosen one lacks, as a set; nil if there are none.
function readings.lacking(chosen, other)
  if not other or other.value == chosen.value then return nil end
  local names
  for guard, name in other.needs:gmatch("(([^:,]+):%x*)") do
    if not ("," .. chosen.has .. ","):find("," .. guard .. ",", 1, true) then
      names = names or {}
      names[name] = true
    end
  end
  return names
end

local REFUSED = select(2, Regex.new([[[;\\]|%(00|2[DEF]|3[0-9]|4[1-9A-F]|5[0-9ACF]|6[1-9A-F]|7[0-9AE]|(?![0-9A-F]{2}))]], true))

-- Why the request is refused, or nil.
local function objection(txn)
  local chosen = readings.route_of(txn)
  local mode = chosen and (chosen.mode ~= "" and chosen.mode or MODE)
  if not chosen or not chosen.guarded and chosen.mode ~= "refuse" or mode == "allow" and MODE == "allow" then return nil end
  local path = txn.f:path()
  -- An operator's copy of features-http.lua may not try its rules on each reading.
  local refuses = mode == "refuse" or features and not features.denial
  if refuses and REFUSED:exec(path) then return 'this route takes no paths with ";", a backslash or escaped separators' end
  local is_unchanged = path == txn:get_var("txn.normal"):match("^[^?]*")
  local all = readings.of(is_unchanged and txn:get_var("txn.sent"):match("^[^?]*") or path)
  if not all then return "servers can read it in too many ways" end
  for _, reading in ipairs(mode == "allow" and {} or all) do
    if readings.climbs(reading) then return 'servers can read a part of it as ".."' end
    if readings.lacking(chosen, chosen.find(reading)) then return "servers can read it as a path with other access rules" end
  end
  txn:set_var("txn.readings", table.concat(all, "\n"))
end

-- The variable stays set after an error, which refuses the request.
core.register_action("readings", { "http-req" }, function(txn)
  local why = objection(txn)
  if why then
    txn:set_var("txn.ambiguous", why)
  else
    txn:unset_var("txn.ambiguous")
  end
end)
