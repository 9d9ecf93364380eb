local F = features
local NAMES = { "a", "b", "exp", "a.b", "", ",", ":a", 'a":1,"b', "ö", "a/b", "}" }
local SPELLINGS = { '"a"', '"b"', '"exp"', '"a.b"', '""', '","', '":a"', '"\\u0061"', '"ö"', '"a\\/b"', '"a/b"', '"}"', '"x\\"a"' }
local SCALARS = { "1", "-2.5", "1e3", "true", "false", "null", "18446744073709551615", '"a"', '"a,"', '":a"', '"{"', '"}"', '"\\\\"' }
table.move({ '"\\"a\\":1"', '"ö€"', '"😀"', '"\\ud83d\\ude00"', '"]"' }, 1, 5, #SCALARS + 1, SCALARS)
local SIGNS = { "", '"', "\\", ",", ":", "{", "}", "[", "]", " ", "\n", "\0", "\xC3", "\xED\xA0\x80", "-", ".", "x" }

local function any(list) return list[math.random(#list)] end

local function random_json(depth, kind)
  kind = kind or math.random(depth > 5 and 3 or 1, 6)
  if kind > 2 then return any(SCALARS) end
  local items = {}
  for index = 1, math.random(0, 3) do
    items[index] = (kind == 1 and any(SPELLINGS) .. ":" or "") .. random_json(depth + 1)
  end
  return (kind == 1 and "{%s}" or "[%s]"):format(table.concat(items, ","))
end

test("random texts are refused and read as by json.lua", function()
  math.randomseed(1)
  local lazy_ones = 0
  for round = 1, 20000 do
    local text = random_json(1, 1)
    local at = math.random(#text)
    if round % 2 == 0 then text = text:sub(1, at - 1) .. any(SIGNS) .. text:sub(at + math.random(0, 1)) end
    local whole, lazy = F.json_object(text), F.lazy_json_object(text)
    if (whole == nil) ~= (lazy == nil) then equal(text, "judged alike") end
    if getmetatable(lazy) then
      lazy_ones = lazy_ones + 1
      for _ = 1, 3 do
        local name = any(NAMES)
        equal({ text, name, lazy[name] }, { text, name, whole[name] })
      end
    end
  end
  equal(lazy_ones > 2000, true)
end)

test("the claims of Keycloak are read one by one", function()
  local claims = F.lazy_json_object('{"exp":1,"a":{"roles":["x"]},"b":{"c":{"roles":[]},"d":{"roles":["y"]}},"name":"Zoë","scope":"z"}')
  equal({ claims.exp, claims.nbf, claims.scope, claims.b.d.roles, rawget(claims, "name") }, { 1, nil, "z", { "y" } })
end)

test("a name is found twice among many", function()
  local members = {}
  for index = 1, 400 do
    members[index] = ('"%d":1'):format(index)
  end
  local text = "{" .. table.concat(members, ",")
  equal({ F.lazy_json_object(text .. "}")["400"], F.lazy_json_object(text .. ',"399":1}') }, { 1 })
end)
