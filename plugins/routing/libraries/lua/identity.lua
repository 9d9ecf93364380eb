-- What the features share that establish who a client is: rules for claims, and headers that servers trust.
local F = features
local each = F.each

-- What HAProxy needs for a header besides its text, and the free bytes that 15-fast.yaml asks for.
local HEADER_BYTES, ROOM_OF_FAST_RULES = 8, 4000

F.fast_steps = {}
-- The answer of a step that cannot decide in the fast tier.
F.NOT_FAST = F.refusal(503)

-- The fast tier cannot pause for other requests, so it reads no more bytes of a new credential, and searches no more for claims.
F.MOST_READ_FAST = 4096
local MOST_SEARCHED, MOST_NAME_BYTES = 16384, 1024
-- Each dot of a path whose names have dots takes a search.
local MOST_PARTS = 8

-- Whether the signature, in base64url, is that of the text with this key, which is in base64.
function F.has_hmac(txn, text, algorithm, key, signature)
  local convert = txn.c
  txn:set_var("txn.hmac_key", key)
  local right = convert:ub64enc((assert(convert:hmac(text, algorithm, "txn.hmac_key"))))
  txn:unset_var("txn.hmac_key")
  -- The time of a comparison of digests tells nothing about the right signature.
  return assert(convert:digest(right, "sha256")) == convert:digest(signature, "sha256")
end

-- The value of a header that the request has exactly once. Of several, the server might read another one.
function F.only_header(r, name)
  local fetch = r.txn.f
  return fetch:req_fhdr_cnt(name) == 1 and fetch:req_fhdr(name) or nil
end

-- A path whose names have dots, such as kubernetes.io.namespace. On each level the longest name counts.
local function by_longest_names(claims, path)
  local name = path
  while name and claims[name] == nil do
    name = name:match("^(.*)%.")
  end
  local value = name and F.member(claims, name)
  if name == path then return value end
  if type(value) ~= "table" then return nil end
  return by_longest_names(value, path:sub(#name + 2))
end

-- A claim by its name, or else by a path such as realm_access.roles.
local function claim(claims, name)
  if claims[name] ~= nil or not name:find(".", 1, true) then return F.member(claims, name) end
  local value, parts = claims, 0
  for part in name:gmatch("[^.]+") do
    value, parts = F.member(value, part), parts + 1
  end
  if value ~= nil or parts > MOST_PARTS or name:find("..", 1, true) then return value end
  return by_longest_names(claims, name)
end

F.claim = claim

local function items(value) return F.is_list(value) and value or { value } end

local function has_one(value, wanted)
  for _, item in ipairs(items(value)) do
    if type(item) ~= "table" and wanted[tostring(item)] then return true end
  end
end

-- The first rule that the claims do not meet, or nil.
function F.unmet_rule(claims, rules)
  for _, rule in each(rules) do
    local value = claim(claims, rule.name)
    if value == nil or rule.values and not has_one(value, rule.values) then return rule end
  end
end

local function percent(text)
  return (text:gsub(".", function(c) return ("%%%02X"):format(c:byte()) end))
end

-- Servers drop blanks around a value, and split lists at commas. So " admin" and "a,admin" must not arrive as they are.
local function as_header(value)
  if type(value) == "string" and value:find("^[!-~]*$") then return value end
  local texts, unsafe = {}, F.is_list(value) and "[%c,]" or "%c"
  for _, item in ipairs(items(value)) do
    if type(item) ~= "table" then texts[#texts + 1] = tostring(item):gsub(unsafe, percent):gsub("^ ", percent):gsub(" $", percent) end
  end
  return table.concat(texts, ",")
end

-- What a server learns of a client: { claims, bytes, header, value, header, value, … }. The value "" only removes the client's header.
function F.identity(claims, forwarded)
  local identity = { claims = claims, bytes = 0 }
  for index, one in each(forwarded) do
    local value = as_header(claim(claims, one.claim))
    identity[2 * index - 1], identity[2 * index] = one.header, value
    identity.bytes = identity.bytes + HEADER_BYTES + #one.header + #value
  end
  return identity
end

-- The identity of a credential that a thread remembers, if it meets a route's requirements; or nil, and the answer of `refusal`.
-- The credential keeps its last one. Each program has requirements of its own, so a change of them makes a new mark.
function F.judged(r, known, requirements, refusal)
  local identity = known.identity
  if identity and identity.mark == requirements.mark then return identity end
  local searches = #(requirements.claims or "") + #(requirements.scopes or "") + #(requirements.forwardClaims or "")
  if r.is_fast and searches * known.bytes > MOST_SEARCHED then return nil, F.NOT_FAST end
  local answer = refusal(known, requirements)
  if answer then return nil, answer end
  requirements.mark = requirements.mark or {}
  identity = F.identity(known.claims, requirements.forwardClaims)
  identity.mark = requirements.mark
  known.identity = identity.bytes <= known.bytes and identity or nil
  return identity
end

-- A pattern of Lua would take time for each byte.
local _, PLAIN_NAMES = Regex.new("^[A-Za-z0-9,-]*+$", true)

-- CGI and its heirs read "_", "." and other signs in a name as "-".
local function remove_lookalikes(http, names, identity)
  for name in names:gmatch("[^,]+") do
    local read = name:lower():gsub("%W", "-")
    for index = 1, #identity, 2 do
      if read == identity[index] then http:req_del_header(name) end
    end
  end
end

-- The fast tier has to know before the first change that all of them fit, and that the names are few.
function F.lacks_room(r, identity)
  if not r.is_fast or not identity[1] then return nil end
  local fetch = r.txn.f
  r.names = fetch:req_hdr_names()
  return (#r.names > MOST_NAME_BYTES or fetch:internal_htx_free() <= ROOM_OF_FAST_RULES + identity.bytes) and F.NOT_FAST
end

-- Replaces the client's headers by claims, at once, so that all later steps see the true values. Returns an answer if they do not fit.
function F.admit(r, identity)
  local http, fetch, is_fast = r.txn.http, r.txn.f, r.is_fast
  -- The claims are for limits.
  if not is_fast then
    r.claims, r.headers = identity.claims, nil
  end
  if not identity[1] then return nil end
  local names = is_fast and r.names or fetch:req_hdr_names()
  if not PLAIN_NAMES:exec(names) then remove_lookalikes(http, names, identity) end
  for index = 1, #identity, 2 do
    local name, value = identity[index], identity[index + 1]
    if value == "" then
      http:req_del_header(name)
    else
      http:req_set_header(name, value)
      if not is_fast and not fetch:req_fhdr(name) then return F.refusal(431) end
    end
  end
end

function F.forward_claims(r, claims, forwarded)
  local identity = F.identity(claims, forwarded)
  return F.lacks_room(r, identity) or F.admit(r, identity)
end

-- RFC 9110, 15.5.2: each 401 names a scheme. RFC 6750, 3: Bearer has at least one parameter.
function F.challenge(r, scheme) return F.set("www-authenticate", scheme .. ' realm="' .. F.escape(r.host) .. '"') end

-- The answer of a guard that cannot decide.
function F.closed(why)
  local answer = F.refusal(503, { F.set("haptic-reason", "closed") })
  answer.text = "closed: " .. why .. "\n"
  return answer
end
