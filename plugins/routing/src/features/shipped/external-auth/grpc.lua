-- External auth by the call envoy.service.auth.v3.Authorization/Check. Numbers are those of the fields in its protocol buffers.
local F = features
-- Changes of these could smuggle requests.
local PROTECTED = { "host", "content-length", "transfer-encoding", "te", "connection", "keep-alive", "upgrade", "expect", "x-haptic-*" }

local function varint(n) return n < 128 and string.char(n) or string.char(n & 127 | 128) .. varint(n >> 7) end
local function bytes(field, value) return varint(field << 3 | 2) .. varint(#value) .. value end
local function text(field, value) return bytes(field, utf8.len(value) and value or value:gsub("[\128-\255]", "!")) end

local function read_varint(data, at)
  local value, shift = 0, 0
  repeat
    local byte = data:byte(at)
    value, shift, at = value | (byte & 127) << shift, shift + 7, at + 1
  until byte < 128
  return value, at
end

-- All values of a field. A malformed message is an error, which closes the route.
local function all(data, field)
  local found, at = {}, 1
  local key, value
  while at <= #(data or "") do
    key, at = read_varint(data, at)
    local kind = key & 7
    if kind == 0 or kind == 2 then
      value, at = read_varint(data, at)
    else
      value = kind == 1 and 8 or kind == 5 and 4
    end
    if kind ~= 0 then
      assert(value >= 0 and value <= #data + 1 - at, "a malformed answer")
      value, at = data:sub(at, at + value - 1), at + value
    end
    found[#found + 1] = key >> 3 == field and value or nil
  end
  return found
end
local function one(data, field) return table.remove(all(data, field)) end

local function check_request(r, auth, body)
  local host = F.header(r, "host") or ""
  local http = { text(1, r.requestId), text(2, r.method), text(4, r.uri), text(5, host), text(6, r.scheme) }
  local headers = { [":authority"] = host, [":method"] = r.method, [":path"] = r.uri }
  for name in pairs(r.headers) do
    headers[name] = F.is_named(name, auth.sendHeaders or { "*" }) and F.header(r, name) or nil
  end
  for name, value in pairs(headers) do
    http[#http + 1] = bytes(3, text(1, name) .. text(2, value))
  end
  http[#http + 1] = body and bytes(utf8.len(body) and 11 or 12, body) or nil
  local source = bytes(1, bytes(1, text(2, r.source)))
  return bytes(1, bytes(1, source) .. bytes(4, bytes(2, table.concat(http))))
end

local function may_edit(name) return name:find("^[%w_.-]+$") and not F.is_named(name, PROTECTED) end

-- Appends HeaderValueOptions to a list of edits.
local function plan_headers(options, edits)
  for _, option in ipairs(options) do
    local header = one(option, 1)
    local name, value = (one(header, 1) or ""):lower(), F.header_value(one(header, 2) or one(header, 3) or "")
    local adds = one(one(option, 2), 1) == 1 or name == "set-cookie"
    edits[#edits + 1] = may_edit(name) and (adds and F.add or F.set)(name, value) or nil
  end
  return edits
end

function F.check_by_grpc(r, auth, body)
  local headers = { F.set("content-type", "application/grpc"), F.set("te", "trailers") }
  local answer = F.call(F.message(r, auth.to, "POST", headers, (">Bs4"):pack(0, check_request(r, auth, body))), true)
  local succeeded = answer and answer.status == 200 and answer.grpc_status and answer.grpc_status[0] == "0"
  if not succeeded or answer.body:byte() ~= 0 then return F.refusal(503, { F.set("haptic-reason", "closed") }) end
  local response = (">s4"):unpack(answer.body, 2)
  local denied, ok = one(response, 2), one(response, 3)
  if denied or (one(one(response, 1), 1) or 0) ~= 0 then
    local status = one(one(denied, 1), 1) or 0
    return { status = status >= 200 and status < 600 and status or 403, headers = plan_headers(all(denied, 2), {}), body = one(denied, 3) }
  end
  plan_headers(all(ok, 2), r.request_edits)
  plan_headers(all(ok, 6), r.response_edits)
  for _, name in ipairs(all(ok, 5)) do
    if may_edit(name:lower()) then table.insert(r.request_edits, F.set(name, nil)) end
  end
end
