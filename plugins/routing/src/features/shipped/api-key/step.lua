local F = features
local consumers = Map.new("maps/features-users.map", Map._str)

-- The value of a parameter that the query has exactly once.
local function only_parameter(query, wanted)
  local found
  for name, value in query:gmatch("([^&=]*)=?([^&]*)") do
    if F.unescape(name) == wanted then
      if found then return nil end
      found = F.unescape(value)
    end
  end
  return found
end

local function key_of(r, check)
  if check.query then return only_parameter(r.query, check.query) end
  local value = F.only_header(r, check.header)
  if check.header ~= "authorization" or not value then return value end
  return value:match("^[Bb][Ee][Aa][Rr][Ee][Rr] +(.*)") or value
end

-- The entry of a withdrawn key stays for some time; entries.ts has the formats.
local function consumer_of(list, digest)
  local consumer = consumers:lookup(list .. "|" .. digest)
  -- During an upgrade, a controller of release 0.6 may render this file. It writes no such lists.
  local present = consumer and consumers:lookup(list .. "|" .. digest:sub(1, 1)) or "*"
  return (present == "*" or present:find(digest:sub(2, 9), 1, true)) and consumer
end

function F.check_api_key(r, check)
  if check.query and r.is_fast and #r.query > F.MOST_READ_FAST then return F.NOT_FAST end
  local key, convert = key_of(r, check) or "", r.txn.c
  -- The time of a search for a digest tells nothing about the keys.
  local digest = key ~= "" and convert:hex(convert:digest(key, "sha256"))
  local consumer = digest and consumer_of(check.keys, digest:lower())
  if not consumer then return F.refusal(401, { F.challenge(r, check.header == "authorization" and "Bearer" or "ApiKey") }) end
  -- For limits. A key without a name is a consumer of its own.
  r.consumer = consumer == "=" and digest or consumer
  local answer = F.forward_claims(r, { consumer = F.unescape(consumer:sub(2)) }, check.forwardClaims)
  if answer or check.forward or not check.header then return answer end
  -- Further guards may need the key, but the fast tier has none.
  if r.is_fast then
    r.txn.http:req_del_header(check.header)
  else
    table.insert(r.request_edits, 1, F.set(check.header, nil))
  end
end
F.fast_steps.apiKey = F.check_api_key
