-- What all features share: programs, the parts of a request, and answers. Each thread has its own state.
features = { stages = {} }
local F = features
local programs = Map.new("maps/features.map", Map._str)
local pages = Map.new("maps/error-pages.map", Map._str)
local NONE = {}

local function percent(c) return ("%%%02X"):format(c:byte()) end
local function character(hex) return string.char(tonumber(hex, 16)) end
function F.escape(s) return (s:gsub("[^%w._-]", percent)) end
function F.unescape(s) return (s:gsub("%%(%x%x)", character)) end
function F.each(list) return ipairs(list or NONE) end
function F.starts(s, prefix) return s:sub(1, #prefix) == prefix end
function F.header_value(s) return (s:gsub("[\0\r\n]", percent)) end
function F.uri(s) return (s:byte() == 47 and "" or "/") .. s:gsub('[^!"$-~]', percent) end
function F.microseconds()
  local now = core.now()
  return now.sec * 1000000 + now.usec
end

-- A table that starts over when its values exceed this estimated number of bytes.
function F.cache(capacity)
  local cache, used = { values = {} }, 0
  function cache.put(key, value, bytes)
    if used + bytes > capacity then
      cache.values, used = {}, 0
    end
    cache.values[key], used = value, used + bytes
    return value
  end
  return cache
end

-- JSON without blanks, whose strings are percent-encoded -> the value at a position, and the position after it
local function parse(text, at)
  local first = text:sub(at, at)
  if first == '"' then
    local last = text:find('"', at + 1, true)
    return F.unescape(text:sub(at + 1, last - 1)), last + 1
  elseif first ~= "{" and first ~= "[" then
    local word, after = text:match("^([^,%]}]+)()", at)
    return tonumber(word) or word == "true", after
  end
  local items = {}
  if text:find("^[%]}]", at + 1) then return items, at + 2 end
  repeat
    local key = #items + 1
    if first == "{" then
      key, at = parse(text, at + 1)
    end
    items[key], at = parse(text, at + 1)
  until text:sub(at, at) ~= ","
  return items, at + 1
end

-- An id is a digest of the program, so cached programs never become outdated.
local parsed = F.cache(8 << 20)
local function load_program(id)
  local parts = { (assert(programs:lookup(id), "unknown program")) }
  while parts[#parts]:sub(-1) == "+" do
    parts[#parts] = parts[#parts]:sub(1, -2)
    parts[#parts + 1] = assert(programs:lookup(id .. "." .. #parts), "incomplete program")
  end
  local text = table.concat(parts)
  return parsed.put(id, parse(text, 1), 6 * #text)
end

-- A pattern takes time for each byte that it passes, so each route's value is read once.
local routes = F.cache(2 << 20)
local function fields_of(route)
  return routes.values[route]
    or routes.put(route, { id = route:match("{# pattern program #}"), object = route:match("{# pattern object #}") }, 300 + 2 * #route)
end

function F.program_of(route)
  local id = fields_of(route).id
  return parsed.values[id] or load_program(id), id
end

local function compile(pattern)
  local ok, regex = Regex.new("(*LIMIT_MATCH=200000)(?:)" .. pattern, true)
  return ok and regex or error(regex)
end

-- HAProxy lists groups only up to the first one that took no part in the match. In this form of a pattern, a first round sets nine
-- empty groups, and a second one those that take part.
local function with_all_groups(pattern)
  return "^(?s:.*?)\\K(?:(?|(?(<_again>)(*F))()()()()()()()()()|(?(<_again>)|(*F))(?:" .. pattern .. "))(?<_again>)){2}"
end

-- The groups of a match, the whole match first, or nil. An invalid pattern is an error, which closes the route. So is a search
-- that reaches its limit: HAProxy reports that as a mismatch, which would let a long request pass a rule that denies.
local regexes = F.cache(8 << 20)
function F.match(pattern, subject)
  -- With an anchor, the limit holds for all start positions together. A pattern that compiles alone cannot leave its group.
  local regex = regexes.values[pattern]
    or compile(pattern)
      and regexes.put(pattern, {
        pattern = pattern,
        found = compile("^(?s:.*?)\\K(?:" .. pattern .. ")"),
        absent = compile("^(?!(?s:.*?)(?:" .. pattern .. "))"),
      }, 7000 + 80 * #pattern)
  local found, groups = regex.found:match(subject)
  assert(found or regex.absent:exec(subject), "a regular expression takes too long")
  if not found then return nil end
  groups.regex, groups.subject = regex, subject
  return groups
end

local function group(groups, index)
  if groups[index + 1] then return groups[index + 1] end
  local regex = groups.regex
  regex.complete = regex.complete or compile(with_all_groups(regex.pattern))
  return select(2, regex.complete:match(groups.subject))[index + 1]
end

-- The parts of a request. Each is read at its first use.
local parts = {}
local Request = {
  __index = function(r, name)
    local value = parts[name] and parts[name](r, r.txn)
    r[name] = value
    return value
  end,
}
function parts.scheme(_, txn) return txn.f:req_hdr("x-forwarded-proto") == "https" and "https" or "http" end
function parts.host(_, txn) return txn:get_var("txn.host") or "" end
function parts.port(r) return r.scheme == "https" and "443" or "80" end
function parts.method(_, txn) return txn.f:method() end
function parts.path(_, txn) return txn:get_var("txn.path") or "" end
function parts.search(r) return r.uri:match("%?.+") or "" end
function parts.query(r) return r.search:sub(2) end
function parts.source(_, txn) return txn.f:src() or "" end
function parts.headers(_, txn) return txn.http:req_get_headers() end
function parts.object(r) return fields_of(r.route).object end
function parts.response_edits() return {} end
function parts.request_edits() return {} end
F.parts = parts

function F.header(r, name)
  local values = r.headers[name]
  return values and table.concat(values, name == "cookie" and "; " or ", ", 0)
end

-- As in nginx, names ignore case, and the name of a cookie may follow a comma.
local function parameter(query, name)
  local _, last = ("&" .. query:lower()):find("&" .. name:lower() .. "=", 1, true)
  return last and query:match("[^&]*", last)
end
local function cookie(header, name)
  local first = (";" .. header:lower()):match("[;,] *" .. name:lower():gsub("%p", "%%%0") .. " *= *()")
  return first and header:match("[^;]*", first - 1)
end
local function variable(r, v)
  if v.from == "header" then return F.arrived_header(r, v.name:lower()) or F.header(r, v.name:lower()) end
  if v.from == "uri" then return r.sent_uri end
  if v.from == "cookie" then return cookie(F.header(r, "cookie") or "", v.name) end
  if v.from == "parameter" then return parameter(r.query, v.name) end
  if v.from == "variable" then return r.variables and r.variables[v.name] end
  if v.from == "group" then return r.groups and group(r.groups, v.index) end
  return r[v.from]
end

function F.expand(r, text)
  if type(text) == "string" then return text end
  local result = ""
  for _, part in ipairs(text) do
    if type(part) == "table" then
      local value = variable(r, part) or ""
      part = part.escape and F.escape(value) or value
    end
    result = result .. part
    assert(#result <= 65536, "a text with variables is too long")
  end
  return result
end

-- Appends header edits to a list, with their variables replaced.
function F.plan_edits(r, edits, planned)
  if not edits then return planned end
  for _, edit in ipairs(edits) do
    if type(edit.value) == "table" then
      edit = { kind = edit.kind, name = edit.name, value = F.header_value(F.expand(r, edit.value)) }
      r.planned_bytes = (r.planned_bytes or 0) + #edit.value
      assert(r.planned_bytes <= 131072, "headers with variables are too long")
    end
    planned[#planned + 1] = edit
  end
  return planned
end

function F.apply_edits(edits, message, remove, add)
  for _, edit in F.each(edits) do
    local name = edit.name:lower()
    if edit.kind ~= "add" then remove(message, name) end
    if edit.value and edit.value ~= "" then add(message, name, edit.value) end
  end
end

function F.set(name, value) return { kind = "set", name = name, value = value } end
function F.add(name, value) return { kind = "add", name = name, value = value } end

-- An answer is { status, headers = edits, body }. One with `stock` may be replaced by an error page; else `text` is its body.
function F.refusal(status, headers) return { status = status, headers = headers, stock = true } end
function F.redirect(status, location) return { status = status, headers = { F.set("location", F.header_value(location)) } } end

-- Ends the request; does not return.
function F.send(r, answer)
  local txn, reply = r.txn, r.txn:reply()
  local replaced = answer.stock and F.error_answer(r, answer.status, true) or NONE
  local status, body = replaced.status or answer.status, replaced.body or answer.body
  local page = answer.stock and not body and pages:lookup(tostring(status))
  if answer.stock and not body then body = page and txn.c:b64dec(page) or answer.text or "error " .. status .. "\n" end
  -- A call of gRPC has no use for a page.
  if status >= 400 and txn:get_var("txn.own_page") == "grpc" then body = "" end
  reply:set_status(status)
  if body and r.method ~= "HEAD" then reply:set_body(body) end
  if body then reply:add_header("content-type", page and "text/html" or "text/plain") end
  for _, edits in ipairs({ answer.headers or NONE, replaced.headers or NONE, F.response_edits(r, status) }) do
    F.apply_edits(edits, reply, reply.del_header, reply.add_header)
  end
  -- done() runs the rules for responses at once, and they must not enter Lua again.
  txn:unset_var("txn.flags")
  txn:done(reply)
end

-- A stage is a list of { field of the program or true, step, name of the feature }. A step may return an answer.
-- A program keeps, for each stage, the steps that it has.
local steps_by_program = setmetatable({}, { __mode = "k" })
local function steps_of(program, stage)
  local stages = steps_by_program[program] or {}
  if stages[stage] then return stages[stage] end
  local steps = {}
  for _, step in ipairs(F.stages[stage]) do
    if step[1] == true or program[step[1]] then steps[#steps + 1] = step end
  end
  steps_by_program[program], stages[stage] = stages, steps
  return steps
end

core.register_action("features", { "http-req" }, function(txn)
  local r = txn:get_priv()
  if getmetatable(r) ~= Request then
    local route = txn:get_var("txn.r")
    local program, id = F.program_of(route)
    r = setmetatable({ route = route, id = id, program = program }, Request)
    txn:set_priv(r)
  end
  r.txn = txn
  local program, stage = r.program, txn:get_var("txn.stage")
  local steps = steps_of(program, stage)
  for index = 1, #steps do
    local step = steps[index]
    local answer = step[2](r, step[1] == true and program or program[step[1]])
    if answer then
      -- For metrics and logs. A step that runs other features has named the one that answered.
      txn:set_var("txn.cause", answer.cause or txn:get_var("txn.cause") or step[3] or "other")
      return F.send(r, answer)
    end
    -- A rule has chosen another route, whose steps have run.
    if r.program ~= program then break end
  end
  if stage == "request" and F.after_request then F.after_request(r) end
  txn:unset_var("txn.stage")
end)

-- The last check of the fast tier: 1 if the route's step in F.fast_steps lets the request pass. With `is_fast`, such a step does not wait,
-- and changes the request only if it gives no answer. The action above then repeats the step, and sends the answer.
core.register_fetches("fast-step", function(txn)
  -- HAProxy counts instructions to pause a long action. A fetch cannot pause, and the count takes a fifth of its time.
  if debug then debug.sethook() end
  local route = txn:get_var("txn.r")
  local program, id = F.program_of(route)
  for feature, step in next, F.fast_steps or NONE do
    if program[feature] then
      local r = setmetatable({ txn = txn, route = route, id = id, program = program, is_fast = true }, Request)
      return step(r, program[feature]) and 0 or 1
    end
  end
  return 0
end)
