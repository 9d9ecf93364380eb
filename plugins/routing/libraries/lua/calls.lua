-- Requests to auth services, error services and mirrors. Not with core.httpclient: it keeps a body of any size in memory.
local F = features

local DEEPEST_CALL, MARK_BYTES = 3, 12
local REQUEST_ROOM = HEADER_BYTES - 2048
local programs = Map.new("maps/features.map", Map._str)
local OF_CONNECTION = {
  connection = true,
  ["content-length"] = true,
  expect = true,
  host = true,
  ["keep-alive"] = true,
  te = true,
  ["transfer-encoding"] = true,
  upgrade = true,
}

function F.has_servers(r, backend) return (r.txn.c:nbsrv(spares and spares:lookup(backend) or backend) or 0) > 0 end

-- Whether _internal or the server has refused a message for the size of its headers.
function F.was_too_long(message, answer)
  if answer and answer.status ~= 400 and answer.status ~= 414 and answer.status ~= 431 then return false end
  return message and message:find("\r\n\r\n", 1, true) > HEADER_BYTES
end

-- Headers as HAProxy lists them -> edits that set them in another message
function F.edits_of(headers)
  local edits = {}
  for name, values in pairs(headers) do
    if not OF_CONNECTION[name] then
      for index = 0, #values do
        edits[#edits + 1] = (index == 0 and F.set or F.add)(name, values[index])
      end
    end
  end
  return edits
end

local lua_patterns = F.cache(1 << 18)
local function lua_pattern(pattern)
  return lua_patterns.values[pattern]
    or lua_patterns.put(pattern, "^" .. pattern:lower():gsub("[^%w*]", "%%%0"):gsub("%*", ".*") .. "$", 100 + 3 * #pattern)
end

function F.is_named(name, patterns)
  for _, pattern in F.each(patterns) do
    if pattern == "*" or name:find(lua_pattern(pattern)) then return true end
  end
  return false
end

function F.only(edits, patterns)
  local kept = {}
  for _, edit in ipairs(edits) do
    kept[#kept + 1] = F.is_named(edit.name, patterns) and edit or nil
  end
  return kept
end

-- The body of the request, or nil if HAProxy does not have all of it.
function F.whole_body(r)
  local fetch = r.txn.f
  local body, length = fetch:req_body() or "", F.header(r, "content-length")
  if length then return #body == tonumber(length) and body or nil end
  if F.starts(F.header(r, "content-type") or "", "application/grpc") then return nil end
  -- HAProxy stops waiting at the end of the body or of the buffer. Removed headers have left their room unused, and a line takes 8 bytes more.
  local headers = rawget(r, "header_lines") or fetch:req_hdrs()
  local used = #body + #r.uri + #headers + 8 * select(2, headers:gsub("\n", ""))
  return (body == "" or used <= REQUEST_ROOM) and body or nil
end

-- A URL may lead back to its own route. Each call adds a mark to the header Haptic-Calls, which only this process can make. Marks
-- count from the first one of the calling namespace on, so what a client or another namespace's service claims does not.
local marks = F.cache(1 << 18)
local function calls_header(r, namespace, in_request)
  local txn, mark = r.txn, marks.values[namespace]
  if not mark then
    local key = txn:get_var("proc.call_key") or txn.f:uuid(4)
    txn:set_var("proc.call_key", key)
    mark = marks.put(namespace, txn.c:base64(txn.c:digest(key .. namespace, "sha256")):sub(1, MARK_BYTES), 150)
  end
  local claimed = txn:get_var("txn.claimed_calls")
  if not claimed and in_request then claimed = txn.f:req_fhdr("haptic-calls") end
  if not claimed and not in_request then claimed = F.header(r, "haptic-calls") end
  if not claimed then return mark end
  local first = claimed:find(mark, 1, true)
  if first and #claimed - first + 1 >= DEEPEST_CALL * MARK_BYTES then return nil end
  return claimed:sub(-64 * MARK_BYTES) .. mark
end

-- The header lines that tell _internal where a request goes, or nil if the namespace may not call there.
local function destination(r, to, namespace)
  if to.external then
    local name = F.expand(r, to.external.name)
    local route = to.served and programs:lookup("@" .. namespace .. "|" .. name .. "|" .. to.served)
    if route and not route:find("|", 1, true) then return "x-haptic-backend: " .. route end
    if route then return "x-haptic-backend: _503\r\nx-haptic-called: " .. route end
    if to.hosts then return nil end
    local scheme = F.expand(r, to.external.scheme)
    local port = to.external.port or scheme == "https" and 443 or 80
    return ("x-haptic-backend: _external\r\nx-haptic-server: %s %s %d"):format(scheme, F.header_value(name), port)
  end
  local is_allowed = not to.namespace or to.namespace == namespace or to.byOperator or OTHER_NAMESPACES
  if is_allowed or LISTED_SERVICES:find("," .. to.backend:match("^[^_]*_[^_]*"):gsub("_", "/") .. ",", 1, true) then
    return "x-haptic-backend: " .. to.backend
  end
end

-- Header lines without those whose names are keys of `dropped`. A pattern would take time for each byte of a session's cookie.
local find, sub = string.find, string.sub
local function without_lines(text, dropped)
  local kept, from, at, colon = "", 1, 1, find(text, ":", 1, true)
  while colon do
    local after = find(text, "\n", colon, true) + 1
    if dropped[sub(text, at, colon - 1)] then
      kept, from = kept .. sub(text, from, at - 1), after
    end
    at, colon = after, find(text, ":", after, true)
  end
  return kept .. sub(text, from, at - 1)
end

local STEERING = setmetatable({}, { __index = function(_, name) return F.starts(name, "x-haptic-") end })

-- A function that takes the headers of a request as HAProxy prints them, and returns the lines that a call may pass on, without those
-- of `names`. That is far cheaper than an edit for each header.
function F.header_filter(names)
  local dropped = { ["haptic-calls"] = "" }
  for name in pairs(OF_CONNECTION) do
    dropped[name] = ""
  end
  for _, name in ipairs(names) do
    dropped[name] = ""
  end
  local patterns = { "x-haptic-[^:]*+" }
  for name in pairs(dropped) do
    patterns[#patterns + 1] = "\\Q" .. name .. "\\E"
  end
  -- One search finds the runs of lines that stay, unless there are more than eight.
  local name = "(?:" .. table.concat(patterns, "|") .. "):"
  local _, runs =
    Regex.new("^" .. ("(?:" .. name .. "[^\\n]*+\\n)*+((?:(?!" .. name .. ")[^:\\n]++:[^\\n]*+\\n)*+)"):rep(8) .. "\\r\\n\\z", true)
  return function(text)
    local found, groups = runs:match(text)
    if found then return table.concat(groups, "", 2) end
    local lines = without_lines(text, dropped)
    return find(lines, "x-haptic-", 1, true) and without_lines(lines, STEERING) or lines
  end
end

-- The bytes of a request for the frontend _internal, or nil if the route may not send it. The edits apply to the header lines `given`.
function F.message(r, to, method, edits, body, given)
  local namespace = r.object:match("^[^/]*")
  local calls = calls_header(r, namespace, given)
  local steering = destination(r, to, namespace)
  if not calls or not steering then return nil end
  if rawget(r, "time_left") then steering = steering .. "\r\nx-haptic-timeout: " .. r.time_left end
  -- By the name of a header, its lines.
  local headers, replaced, host, te = {}, {}, nil, nil
  for index = 1, #edits do
    local edit = edits[index]
    local name, value = edit.name:lower(), edit.value
    local lines = edit.kind == "add" and headers[name] or nil
    if value == "" then value = nil end
    if value and (value:find("\n", 1, true) or value:find("\r", 1, true)) then value = F.header_value(value) end
    if edit.kind ~= "add" then replaced[name] = "" end
    if name == "host" then
      host = value
    elseif name == "te" then
      te = value
    elseif not OF_CONNECTION[name] and not name:find("^x%-haptic%-") then
      headers[name] = value and (lines or "") .. name .. ": " .. value .. "\r\n" or lines
    end
  end
  headers["haptic-calls"] = "haptic-calls: " .. calls .. "\r\n"
  if te then headers.te = "te: trailers\r\n" end
  body = body or ""
  if body ~= "" or method ~= "GET" then headers["content-length"] = "content-length: " .. #body .. "\r\n" end
  local lines = { method, " ", F.uri(F.expand(r, to.uri)), " HTTP/1.1\r\nhost: ", F.header_value(host or F.expand(r, to.host)), "\r\n" }
  lines[#lines + 1] = given and next(replaced) and without_lines(given, replaced) or given
  for _, text in pairs(headers) do
    lines[#lines + 1] = text
  end
  return table.concat(lines) .. "x-haptic-source: " .. r.source .. "\r\n" .. steering .. "\r\n\r\n" .. body
end
