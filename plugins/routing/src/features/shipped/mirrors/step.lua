local F = features
local MOST_COPIES = 64

-- Copies in flight by object. A slow mirror loses copies and delays no request.
local copies = {}
local function send_copy(object, message)
  pcall(F.call, message)
  copies[object] = copies[object] > 1 and copies[object] - 1 or nil
end

-- A call of gRPC has no declared length, and a stream must not wait for its end. A unary call ends right after its headers.
local WAITS_FOR_CALL, WAIT_MS = 25, 2
local function whole_call(r)
  local fetch = r.txn.f
  for _ = 1, WAITS_FOR_CALL do
    local has_ended = fetch:internal_htx_has_eom()
    if has_ended == true or has_ended == 1 then return fetch:req_body() or "" end
    core.msleep(WAIT_MS)
  end
end

function F.mirror(r, mirrors)
  local headers, target = r.txn.http:req_get_headers(), F.forwarded_target(r.txn)
  -- A backend gets what the route's server gets. The variables of a URL are those of the client's request.
  local changed = setmetatable({ uri = target, sent_uri = target, headers = headers }, { __index = r })
  local is_grpc, whole = F.starts(F.header(r, "content-type") or "", "application/grpc"), nil
  for _, mirror in ipairs(mirrors) do
    local is_drawn = math.random() < (mirror.share or 1)
    if is_drawn and mirror.body ~= false and whole == nil then whole = F.whole_body(r) or is_grpc and whole_call(r) or false end
    local body, to = mirror.body == false and "" or whole, mirror.to
    if is_drawn and body and (copies[r.object] or 0) < MOST_COPIES then
      local edits = F.edits_of(headers)
      edits[#edits + 1] = is_grpc and F.set("te", "trailers") or nil
      local message = F.message((to.namespace or to.external) and r or changed, to, r.method, edits, body)
      copies[r.object] = (copies[r.object] or 0) + 1
      core.register_task(send_copy, r.object, message)
    end
  end
end
