-- Parts of a request as they arrived, before the frontend normalised the target and replaced the forwarding headers.
local F = features
local parts = F.parts

local function split(target) return (target or ""):match("^([^?]*)(.*)$") end

-- The target that a server would get at this point: the client's path and query, each unless a rule has changed it.
function F.forwarded_target(txn)
  local target, sent = txn.f:pathq() or "", txn:get_var("txn.sent")
  if not sent then return target end
  local path, search = split(target)
  local normal_path, normal_search = split(txn:get_var("txn.normal"))
  local sent_path, sent_search = split(sent)
  return (path == normal_path and sent_path or path) .. (search == normal_search and sent_search or search)
end

function parts.lookup(_, txn) return txn:get_var("txn.lookup") end
function parts.sent_uri(_, txn) return F.forwarded_target(txn) end

-- Auth services decide by this path, so it is the normalised one. Signatures need the query as it was sent.
function parts.uri(r, txn)
  if not txn:get_var("txn.sent") then return r.sent_uri end
  return (txn.f:path() or "") .. select(2, split(r.sent_uri))
end

-- The request with its normalised target, or false if that is the same.
function parts.normalised(r, txn)
  local target = txn:get_var("txn.sent") and txn.f:pathq()
  if not target or target == r.sent_uri then return false end
  local search = target:match("%?.+") or ""
  return setmetatable({ uri = target, sent_uri = target, search = search, query = search:sub(2) }, { __index = r })
end

-- The values of a forwarding header that arrived, or nil.
function F.arrived_header(r, name)
  local lines = (name:find("^x%-forwarded%-") or name == "x-real-ip" or name == "forwarded") and r.txn:get_var("txn.arrived")
  local values = {}
  for own, value in (lines or ""):gmatch("([^:\r\n]+): ([^\r]*)") do
    values[#values + 1] = own == name and value or nil
  end
  return values[1] and table.concat(values, ", ")
end

-- The proxy headers and the log take the id from the variable.
function parts.requestId(_, txn)
  local id = txn.f:req_fhdr("x-request-id")
  if id and id ~= "" then return id end
  id = txn:get_var("txn.request_id") or txn.f:uuid(4)
  txn:set_var("txn.request_id", id)
  return id
end
