-- Sends the messages of calls.lua to the frontend _internal, and reads the answers.
local F = features

-- An answer has to fit into one buffer of HAProxy, with its headers.
local LARGEST_BODY = 12288

local function exactly(socket, length)
  local bytes = socket:receive(length)
  return bytes and #bytes == length and bytes or nil
end

-- -> the headers, and their estimated size; nil if they are incomplete
local function read_headers(socket)
  local headers, bytes = {}, 0
  while true do
    local line = socket:receive("*l")
    if line == "" then return headers, bytes end
    local name, value = (line or ""):match("^([^:]+): *(.*)$")
    if not name then return nil end
    name = name:lower()
    local values = headers[name]
    if values then
      values[#values + 1] = value
    else
      headers[name] = { [0] = value }
    end
    bytes = bytes + #line + 200
  end
end

-- -> the body, or nil if it is too large or incomplete; and the trailers, if the message was read to its declared end
local function read_body(socket, headers)
  local length = headers["content-length"] and tonumber(headers["content-length"][0])
  if length then
    local body = length == 0 and "" or length <= LARGEST_BODY and exactly(socket, length) or nil
    return body, body and {}
  end
  local body = ""
  while not headers["transfer-encoding"] do
    local byte = socket:receive(1)
    if not byte or #body > LARGEST_BODY then return not byte and body or nil end
    body = body .. byte
  end
  while true do
    local size = tonumber(socket:receive("*l") or "", 16)
    if size == 0 then return body, (read_headers(socket)) end
    local chunk = size and #body + size <= LARGEST_BODY and exactly(socket, size + 2)
    if not chunk then return nil end
    body = body .. chunk:sub(1, -3)
  end
end

-- NTLM and Negotiate authenticate a connection, which then belongs to one client.
local function ends_sharing(headers)
  local challenges = headers["www-authenticate"] and table.concat(headers["www-authenticate"], " ", 0):lower()
  return headers.connection or challenges and (challenges:find("ntlm") or challenges:find("negotiate"))
end

-- -> the answer or nil; and "clean" if the socket can take another message, or "lost" if a connection has ended without an answer
local function read_answer(socket, is_head)
  local status = tonumber((socket:receive("*l") or ""):match("^HTTP/1%.%d (%d%d%d)") or "")
  if not status then return nil, "lost" end
  local headers, bytes = read_headers(socket)
  if not headers or status == 101 then return nil end
  if headers["x-haptic-error"] then return nil, status == 502 and "lost" end
  if status < 200 then return read_answer(socket, is_head) end
  local body, trailers = "", {}
  if not is_head and status ~= 204 and status ~= 304 then
    body, trailers = read_body(socket, headers)
  end
  local answer = {
    status = status,
    headers = F.edits_of(headers),
    connection = headers.connection and table.concat(headers.connection, ",", 0):lower(),
    grpc_status = trailers and trailers["grpc-status"],
    body = body,
    bytes = bytes + #(body or ""),
  }
  return answer, trailers and not ends_sharing(headers) and "clean"
end

local function exchange(socket, message)
  if socket:send(message) ~= #message then return nil, "lost" end
  return read_answer(socket, F.starts(message, "HEAD "))
end

local function open()
  local socket = core.tcp()
  socket:settimeout(TIMEOUT_SECONDS)
  if socket:connect(SOCKET) then return socket end
  socket:close()
end

-- Kept sockets. A request takes one out of `idle` and returns it only after a whole answer, so no other request can read its answer.
-- HAProxy collects all garbage of a thread after a request that has opened more or fewer sockets than it closed. So one task, which
-- never ends, opens and closes the kept ones. HAProxy may interrupt Lua code anywhere, but not within table.insert or table.remove.
local TICKS_OF_SECOND, MOST_OPENED = 20, 16
local idle, spent, missed, fewest_idle, has_keeper = {}, {}, 0, 0, false
-- The sockets in use, as a set for each second. A request whose client has left never returns its socket.
local lent = { {} }

local function replenish()
  local wanted = math.min(missed, MOST_OPENED)
  missed = 0
  for _ = 1, wanted do
    local socket = core.get_info().Stopping == 0 and open()
    if not socket then return end
    table.insert(idle, socket)
  end
end

-- Unused sockets close within two seconds, since they keep a replaced worker alive.
local function close_unused()
  for _ = 1, fewest_idle do
    local socket = table.remove(idle, 1)
    if socket then socket:close() end
  end
  fewest_idle = #idle
  table.insert(lent, 1, {})
  for socket in pairs(#lent > TIMEOUT_SECONDS + 2 and table.remove(lent) or {}) do
    socket:close()
  end
end

local function keep_sockets()
  for tick = 1, math.maxinteger do
    replenish()
    if tick % TICKS_OF_SECOND == 0 then close_unused() end
    while #spent > 0 do
      table.remove(spent):close()
    end
    core.msleep(1000 // TICKS_OF_SECOND)
  end
end

-- -> the answer or nil, and whether it is final
local function ask_kept(message)
  local socket = table.remove(idle)
  if not socket then
    missed = missed + 1
    if not has_keeper then
      has_keeper = true
      core.register_task(keep_sockets)
    end
    return nil, false
  end
  fewest_idle = math.min(fewest_idle, #idle)
  local in_use = lent[1]
  in_use[socket] = true
  local answer, state = exchange(socket, message)
  in_use[socket] = nil
  table.insert(state == "clean" and idle or spent, socket)
  return answer, state ~= "lost"
end

-- The answer of the server, or nil. A message that may be repeated uses a kept connection, and a new one if that has just ended.
function F.call(message, may_repeat)
  if not message then return nil end
  -- CONNECT would turn the socket into a tunnel to one server.
  if may_repeat and not F.starts(message, "CONNECT ") then
    local answer, is_final = ask_kept(message)
    if is_final then return answer end
  end
  local socket = open()
  if not socket then return nil end
  local answer = exchange(socket, message)
  socket:close()
  return answer
end
