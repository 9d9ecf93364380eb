-- Requests to auth services, error services and mirrors. Not with core.httpclient: it keeps a body of any size in memory.
local F = features

-- An answer has to fit into one buffer of HAProxy, with its headers.
local LARGEST_BODY = 12288
-- A URL may lead back to its own route. The header Haptic-Calls counts the calls that have led to a request.
local DEEPEST_CALL = 3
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

function F.is_named(name, patterns)
  for _, pattern in F.each(patterns) do
    if pattern == "*" or name:find("^" .. pattern:lower():gsub("[^%w*]", "%%%0"):gsub("%*", ".*") .. "$") then return true end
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
  return (body == "" or #body + #r.uri + #fetch:req_hdrs() <= LARGEST_BODY) and body or nil
end

local function remove(headers, name) headers[name] = nil end
local function add(headers, name, value)
  local values = headers[name]
  if values then
    values[#values + 1] = value
  else
    headers[name] = { [0] = value }
  end
end

-- The bytes of a request for the frontend _internal, or nil if the route may not send it.
function F.message(r, to, method, edits, body)
  if to.namespace and not OTHER_NAMESPACES and not F.starts(r.object, to.namespace .. "/") then return nil end
  local depth = #(F.header(r, "haptic-calls") or "")
  if depth >= DEEPEST_CALL then return nil end
  local lines, headers = { method .. " " .. F.uri(F.expand(r, to.uri)) .. " HTTP/1.1" }, {}
  local function line(name, value) lines[#lines + 1] = name .. ": " .. F.header_value(value) end
  F.apply_edits(edits, headers, remove, add)
  headers["haptic-calls"] = { [0] = ("i"):rep(depth + 1) }
  line("host", headers.host and headers.host[0] or F.expand(r, to.host))
  for _, edit in ipairs(F.edits_of(headers)) do
    if not F.starts(edit.name, "x-haptic-") then line(edit.name, edit.value) end
  end
  line("x-haptic-source", r.source)
  line("x-haptic-backend", to.backend or "_external")
  if to.external then
    local scheme = F.expand(r, to.external.scheme)
    line("x-haptic-server", ("%s %s %d"):format(scheme, F.expand(r, to.external.name), to.external.port or scheme == "https" and 443 or 80))
  end
  if headers.te then line("te", "trailers") end
  body = body or ""
  if body ~= "" or method ~= "GET" then line("content-length", tostring(#body)) end
  return table.concat(lines, "\r\n") .. "\r\nconnection: close\r\n\r\n" .. body
end

-- nil for a body that is too large or incomplete
local function read_body(socket, headers)
  local length = headers["content-length"] and tonumber(headers["content-length"][0])
  if length then return length == 0 and "" or length <= LARGEST_BODY and socket:receive(length) or nil end
  local body = ""
  while not headers["transfer-encoding"] do
    local byte = socket:receive(1)
    if not byte or #body > LARGEST_BODY then return not byte and body or nil end
    body = body .. byte
  end
  while true do
    local size = tonumber(socket:receive("*l") or "", 16)
    if size == 0 then return body, true end
    local chunk = size and #body + size <= LARGEST_BODY and socket:receive(size + 2)
    if not chunk then return nil end
    body = body .. chunk:sub(1, -3)
  end
end

local function read_headers(socket)
  local headers, bytes = {}, 0
  while true do
    local line = socket:receive("*l")
    if not line then return nil end
    local name, value = line:match("^([^:]+): *(.*)$")
    if not name then return headers, bytes end
    add(headers, name:lower(), value)
    bytes = bytes + #line + 200
  end
end

local function read_answer(socket)
  local status = tonumber((socket:receive("*l") or ""):match("^HTTP/1%.%d (%d%d%d)") or "")
  if not status then return nil end
  local headers, bytes = read_headers(socket)
  if not headers or status == 101 or headers["x-haptic-error"] then return nil end
  if status < 200 then return read_answer(socket) end
  local body, is_chunked = read_body(socket, headers)
  local trailers = is_chunked and read_headers(socket) or {}
  return {
    status = status,
    headers = F.edits_of(headers),
    grpc_status = trailers["grpc-status"],
    body = body,
    bytes = bytes + #(body or ""),
  }
end

-- The answer of the server, or nil.
function F.call(message)
  if not message then return nil end
  local socket = core.tcp()
  socket:settimeout(TIMEOUT_SECONDS)
  local answer = socket:connect(SOCKET) and socket:send(message) and read_answer(socket)
  socket:close()
  return answer
end
