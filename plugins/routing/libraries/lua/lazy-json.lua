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
