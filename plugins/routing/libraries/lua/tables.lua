-- Searches the maps of routes, for router.lua and readings.lua. Each thread has its own state. docs/project/haproxy.md describes the maps.
-- luacheck: globals tables
local hostm = Map.new("maps/hosts.map", Map._str)
local pathm = Map.new("maps/paths.map", Map._beg)
local listm = Map.new("maps/lists.map", Map._str)

-- Compiled lists by id. An id is a digest of the content, so entries never become outdated. A thread empties its cache
-- when it exceeds this estimated number of bytes.
local CACHE_BYTES = 8 * 1024 * 1024
local RULE_BYTES, CONDITION_BYTES, ITEM_BYTES = 250, 400, 16
local DEEPEST_LIST = 4
local UNDECIDED = {}
local DELIMITERS = { ["%"] = "%25", ["&"] = "%26", ["="] = "%3D", ["+"] = "%2B", [" "] = "+" }
local cache, cached = {}, 0

local function dec(s)
  return (s:gsub("%%(%x%x)", function(x) return string.char(tonumber(x, 16)) end))
end
local function qdec(s) return dec((s:gsub("+", " "))) end
local function regex(p)
  local ok, re = Regex.new(p, true) -- an invalid pattern disables its own rule only
  return ok and re or nil
end

-- HAProxy reports a search that reaches its limit as a mismatch, so a guarding pattern also has to prove its mismatches.
-- An invalid one decides no value that begins with its literal start.
local function guard(c, pattern)
  local body = pattern:match("%^(.*)")
  c.guards, c.re = true, regex("(*LIMIT_MATCH=50000)^" .. body)
  c.absent = c.re and regex("(*LIMIT_MATCH=50000)^(?!" .. body .. ")")
  if c.absent then return end
  core.Warning(("a rule with access checks answers 503, because PCRE refuses %q"):format(body))
  local start, rest = body:lower():match("^[(?:i)^]*(/[%w/_-]*)(.*)")
  c.start = (not start or rest:find("|")) and "" or start:sub(1, rest:find("^[*?{]") and -2 or -1)
end
local function guarded_match(c, v)
  if c.start then return v:lower():sub(1, #c.start) == c.start and UNDECIDED end
  return c.re:exec(v) or not c.absent:exec(v) and UNDECIDED
end

-- cond = m=METHOD | p~regex | h:name=value | h:name~regex | q:name=value | q:name~regex  (values percent-encoded)
-- "!" as the second character marks a regex of a rule with access checks.
local function condition(text)
  local subject, op, x = text:match("^([^=~]+)([=~])(.*)$")
  local kind, name = subject:sub(1, 1), dec(subject:sub(3))
  local c = { kind = kind }
  if subject:sub(2, 2) == "!" then
    guard(c, dec(x))
  elseif op == "~" then
    c.re = regex(dec(x))
    c.dead = not c.re
  else
    c.x = dec(x)
  end
  c.key = kind == "h" and "\n" .. name:lower() .. ": " or "&" .. name .. "="
  c.decoded_key = kind == "q" and name:find("[^%w._~-]") and "&" .. name:gsub("[%%&=+ ]", DELIMITERS) .. "="
  return c
end

-- list = rule { "," rule };  rule = [ cond { "&" cond } ] ">" route value  |  "@" list id
local lists
local function compile(text, depth)
  local out, bytes = {}, #text
  for rule in text:gmatch("[^,]+") do
    if rule:sub(1, 1) == "@" then
      for _, r in ipairs(depth < DEEPEST_LIST and lists(rule:sub(2), depth + 1) or {}) do
        out[#out + 1] = r
      end
    else
      local conds, value = rule:match("^([^>]*)>(.*)$")
      local r = { value = dec(value) }
      for cond in conds:gmatch("[^&]+") do
        r[#r + 1] = condition(cond)
      end
      out[#out + 1] = r
      bytes = bytes + RULE_BYTES + CONDITION_BYTES * #r
    end
  end
  return out, bytes + ITEM_BYTES * #out
end
lists = function(id, depth)
  local l = cache[id]
  if l then return l end
  local text = listm:lookup(id)
  if not text then return nil end
  local bytes
  l, bytes = compile(text, depth)
  if cached + bytes > CACHE_BYTES then
    cache, cached = {}, 0
  end
  cache[id], cached = l, cached + bytes
  return l
end

-- req is { sig, headers = offset of the header lines in sig, method, path, query }
local function query_value(key, q)
  local _, b = q:find(key, 1, true)
  return b and qdec(q:sub(b + 1, q:find("&", b, true) - 1)) -- the first parameter of that name
end
-- The frontend decodes only letters, digits and "._~-". With the other escapes decoded too, a name has one spelling.
local IN_QUERY = { ["20"] = "+" }
for code = 0x21, 0xff do
  IN_QUERY[("%02X"):format(code)] = string.char(code):match("[^%w%%&=+]")
end
local function parameter(c, req)
  local q = "&" .. req.query .. "&"
  if not c.decoded_key then return query_value(c.key, q) end
  req.decoded_query = req.decoded_query or q:gsub("%%(%x%x)", IN_QUERY)
  return query_value(c.decoded_key, req.decoded_query) or query_value(c.key, q)
end
local function header_value(key, req)
  local sig = req.sig
  local _, b = sig:find(key, req.headers, true)
  if not b then return nil end
  local v = sig:sub(b + 1, sig:find("\r", b, true) - 1)
  _, b = sig:find(key, b, true)
  while b do
    v = v .. "," .. sig:sub(b + 1, sig:find("\r", b, true) - 1)
    _, b = sig:find(key, b, true)
  end
  return v
end
local function holds(c, req)
  if c.dead then return false end
  local v
  if c.kind == "m" then
    v = req.method
  elseif c.kind == "p" then
    v = req.path
  elseif c.kind == "q" then
    v = parameter(c, req)
  else
    v = header_value(c.key, req)
  end
  if not v then return false end
  if c.guards then return guarded_match(c, v) end
  if c.re then return (c.re:match(v)) end
  return v == c.x
end

local function hostval(port, host)
  local v = hostm:lookup(port .. "/" .. host)
  if v then return v end
  if #host <= 253 then
    local d, one = host, true
    while true do
      local i = d:find(".", 1, true)
      if not i then break end
      d = d:sub(i + 1)
      v = one and hostm:lookup(port .. "/~." .. d) or hostm:lookup(port .. "/*." .. d)
      if v then return v end
      one = false
    end
  end
  return hostm:lookup(port .. "/*") or "-"
end

-- The value of the first rule of the list whose conditions hold. A request that may belong to a guarded rule reaches no other.
local function decide(id, req)
  for _, r in ipairs(lists(id, 0) or {}) do
    local hit = true
    for j = 1, #r do
      local result = holds(r[j], req)
      if result ~= true then hit = result end
      if not hit then break end
    end
    if hit then return hit == UNDECIDED and "_503|||closed" or r.value end
  end
  return nil
end

-- The route value of a table for a request, or nil.
local function search(name, req)
  local v = pathm:lookup(name .. req.path .. "/?")
  -- "?<list id>|"
  if v and v:byte() == 63 then return decide(v:match("^%?([^|]+)"), req) end
  return v
end

-- The digits of an escape -> its spelling in the keys of the maps, unless it stays as it is
local printable = {}
for code = 0x21, 0x7e do
  printable[("%02X"):format(code)] = string.char(code)
end
for _, delimiter in ipairs({ "2F", "3F", "23", "25" }) do
  printable[delimiter] = nil
end
local function decoded(hex) return printable[hex] or #hex < 2 and "%25" .. hex end

tables = { of_host = hostval, search = search, decoded = decoded, paths = pathm }
