local F = features
local MOST_COPIES = 64

-- Copies in flight by object. A slow mirror loses copies and delays no request.
local copies = {}
local function send_copy(object, message)
  pcall(F.call, message)
  copies[object] = copies[object] > 1 and copies[object] - 1 or nil
end

function F.mirror(r, mirrors)
  local headers, target = r.txn.http:req_get_headers(), F.forwarded_target(r.txn)
  -- A backend gets what the route's server gets. The variables of a URL are those of the client's request.
  local changed = setmetatable({ uri = target, sent_uri = target, headers = headers }, { __index = r })
  for _, mirror in ipairs(mirrors) do
    local body, to = mirror.body == false and "" or F.whole_body(r), mirror.to
    if body and math.random() < (mirror.share or 1) and (copies[r.object] or 0) < MOST_COPIES then
      local message = F.message((to.namespace or to.external) and r or changed, to, r.method, F.edits_of(headers), body)
      copies[r.object] = (copies[r.object] or 0) + 1
      core.register_task(send_copy, r.object, message)
    end
  end
end
