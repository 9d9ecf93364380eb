-- Reads the JSON of tokens. An object with a name twice is invalid, since applications may read the other value.
local F = features
local DEEPEST = 16
local LIST, NULL = {}, {}
local WORDS = { ["true"] = true, ["false"] = false, null = NULL }
local ESCAPES = { ['"'] = '"', ["\\"] = "\\", ["/"] = "/", b = "\b", f = "\f", n = "\n", r = "\r", t = "\t" }

function F.is_list(value) return getmetatable(value) == LIST end

-- Each function takes a position, and returns the value there and the position after it, or nil.
local function escape(text, at)
  local simple = ESCAPES[text:sub(at + 1, at + 1)]
  if simple then return simple, at + 2 end
  local high, low = text:match("^\\u([Dd][89ABab]%x%x)\\u([Dd][C-Fc-f]%x%x)", at)
  if high then return utf8.char(0x10000 + (tonumber(high, 16) - 0xD800 << 10) + tonumber(low, 16) - 0xDC00), at + 12 end
  local code = text:match("^\\u(%x%x%x%x)", at)
  return code and utf8.char(tonumber(code, 16)), at + 6
end

local function quoted(text, at)
  local plain, after = text:match('^"([^"\\\0-\31]*)"()', at)
  if plain or text:byte(at) ~= 34 then return plain, after end
  local parts = {}
  after = at + 1
  while true do
    parts[#parts + 1], after = text:match('^([^"\\\0-\31]*)()', after)
    if text:byte(after) == 34 then return table.concat(parts), after + 1 end
    if text:byte(after) ~= 92 then return nil end
    plain, after = escape(text, after)
    if not plain then return nil end
    parts[#parts + 1] = plain
  end
end

local function scalar(text, at)
  local word, after = text:match("^([%w.+-]+)()", at)
  if WORDS[word] ~= nil then return WORDS[word], after end
  local number = word and word:find("^%-?%d[%d.eE+-]*$") and tonumber(word) or nil
  -- An integer beyond 64 bits stays text. Rounded, the ids of two users could be equal.
  return math.type(number) == "float" and word:find("^%-?%d+$") and word or number, after
end

-- Most names and items have no escapes, and one search reads them together with the sign that follows.
local PLAIN_NAME, PLAIN_ITEM = '^"([]-\255#-[ !]*)":[ \t\r\n]*()', '^"([]-\255#-[ !]*)"([]},])[ \t\r\n]*()'

local function member_name(text, at)
  local key, after = text:match(PLAIN_NAME, at)
  if key then return key, after end
  key, after = quoted(text, at)
  return key, key and text:match("^[ \t\r\n]*:[ \t\r\n]*()", after)
end

local value

local function members(text, at, depth, last)
  local all, sign = last == "]" and setmetatable({}, LIST) or {}, ","
  at = text:match("^[ \t\r\n]*()", at + 1)
  if text:sub(at, at) == last then return all, at + 1 end
  while sign == "," do
    local key = #all + 1
    if last == "}" then
      key, at = member_name(text, at)
      if not at or all[key] ~= nil then return nil end
    end
    local item, following, after = text:match(PLAIN_ITEM, at)
    if not item then
      item, at = value(text, at, depth + 1)
      if item == nil then return nil end
      following, after = text:match("^[ \t\r\n]*(.?)[ \t\r\n]*()", at)
    end
    all[key], sign, at = item, following, after
  end
  return sign == last and all or nil, at
end

function value(text, at, depth)
  local first = text:byte(at)
  if first == 34 then return quoted(text, at) end
  if first ~= 123 and first ~= 91 then return scalar(text, at) end
  if depth > DEEPEST then return nil end
  return members(text, at, depth, first == 123 and "}" or "]")
end

F.json_value = value

-- The object that the whole text is, or nil. The text is UTF-8 (RFC 8725, 3.7).
function F.json_object(text)
  local start = text and utf8.len(text) and text:match("^[ \t\r\n]*(){")
  if not start then return nil end
  local object, after = value(text, start, 1)
  return object and text:find("^[ \t\r\n]*$", after) and object or nil
end

-- The member of an object, or nil if it is missing or null.
function F.member(object, name)
  if type(object) ~= "table" or object[name] == NULL then return nil end
  return object[name]
end
