local F = features
local set = F.set
local key_sets = Map.new("maps/features.map", Map._str)

local LONGEST_HEADER, MOST_ATTEMPTS = 8192, 4
-- The characters of an ECDSA signature. HAProxy would also take one whose numbers have further zeros.
local LENGTHS = { ES256 = 86, ES384 = 128, ES512 = 176 }

local function invalid(why)
  return F.refusal(401, { set("www-authenticate", 'Bearer error="invalid_token", error_description="' .. why .. '"') })
end
local function forbidden(more) return F.refusal(403, { set("www-authenticate", 'Bearer error="insufficient_scope"' .. more) }) end

local function token_of(r, jwt)
  local value = F.only_header(r, jwt.header or "authorization")
  if not value then return nil end
  local start = value:match("^[Bb][Ee][Aa][Rr][Ee][Rr] +()")
  return start and value:sub(start) or jwt.header and value
end

-- RFC 8725, 3.11: the issuer's tokens for other purposes, such as logout+jwt, give no access.
local function is_for_access(kind)
  if kind == nil then return true end
  kind = type(kind) == "string" and kind:lower():gsub("^application/", "")
  return kind and (kind == "at+jwt" or not kind:find("+", 1, true))
end

-- HAProxy 3.4 does not wait for its lock of certificates, which another thread or a runtime command may hold, and calls the key unknown.
local LOCKED, MOST_WAITS = -5, 200

local function verifies(txn, token, algorithm, file)
  -- With a file's name in place of a variable, the converter would try to load the file.
  txn:set_var("txn.jwt_algorithm", algorithm)
  txn:set_var("txn.jwt_key", file)
  local verify = F.starts(file, "files/") and txn.c.jwt_verify or txn.c.jwt_verify_cert
  for wait = 1, MOST_WAITS do
    local verdict = verify(txn.c, token, "txn.jwt_algorithm", "txn.jwt_key") or 0
    if verdict > LOCKED then return verdict == 1 end
    core.msleep(wait // 10 + 1)
  end
  error("HAProxy cannot read the key of a token")
end

-- A key counts only with the algorithms that the controller has listed for it. With "none" or HS256, HAProxy would accept a token
-- that anybody can make.
local function is_signed(txn, token, header, keys)
  local kid, attempts = header.kid and F.escape(header.kid), 0
  for id, algorithms, file in keys:gmatch("([^:|]*):([^:|]*):([^|]*)") do
    if (id == "" or id == (kid or id)) and ("," .. algorithms .. ","):find("," .. header.alg .. ",", 1, true) then
      if verifies(txn, token, header.alg, file) then return true end
      attempts = attempts + 1
      if attempts == MOST_ATTEMPTS then return false end
    end
  end
end

-- Tokens with a right signature. An entry holds only for the keys that it was checked with; all claims are judged for each request.
local signed = F.cache(8 << 20)

-- -> { algorithm, claims }; or nil, and why not
local function read(txn, token, keys)
  local known = signed.values[token]
  if known and known.keys == keys then return known end
  local head, payload, signature = token:match("^([%w_-]+)%.([%w_-]+)%.([%w_-]+)$")
  local header = head and #head <= LONGEST_HEADER and F.json_object(txn.c:ub64dec(head))
  if not header or type(header.alg) ~= "string" or type(header.kid or "") ~= "string" then return nil, "malformed" end
  if header.crit ~= nil or not is_for_access(header.typ) then return nil, "unsupported kind" end
  local is_plausible = header.alg:find("^[EPR]S%d%d%d$") and #signature == (LENGTHS[header.alg] or #signature)
  if not is_plausible or not is_signed(txn, token, header, keys) then return nil, "wrong signature or unknown key" end
  local claims = F.json_object(txn.c:ub64dec(payload))
  if not claims then return nil, "malformed" end
  return signed.put(token, { keys = keys, algorithm = header.alg, claims = claims }, 500 + 4 * #token + #keys)
end

-- RFC 7519, 4.1.3: a token that names its audience is valid only there.
local function is_for(audience, accepted)
  if not accepted then return audience == nil end
  if accepted["*"] or accepted[audience] then return true end
  for _, one in F.each(F.is_list(audience) and audience or nil) do
    if accepted[one] then return true end
  end
end

local function why_invalid(claims, jwt, now)
  if type(claims.exp) ~= "number" then return "no expiry" end
  if now >= claims.exp + jwt.leeway then return "expired" end
  if claims.nbf ~= nil and (type(claims.nbf) ~= "number" or now < claims.nbf - jwt.leeway) then return "not valid yet" end
  if jwt.issuer and claims.iss ~= jwt.issuer then return "wrong issuer" end
  if not is_for(claims.aud, jwt.audiences) then return "wrong audience" end
end

local function has_scope(granted, scope)
  if type(granted) == "string" then return (" " .. granted .. " "):find(" " .. scope .. " ", 1, true) end
  for _, one in F.each(F.is_list(granted) and granted or nil) do
    if one == scope then return true end
  end
end

function F.check_jwt(r, jwt)
  local keys = key_sets:lookup(jwt.keys)
  if not keys then return F.closed("the keys for the tokens of this route are missing") end
  local token = token_of(r, jwt)
  if not token then return F.refusal(401, { set("www-authenticate", "Bearer") }) end
  local known, why = read(r.txn, token, keys)
  if not known then return invalid(why) end
  if jwt.algorithms and not jwt.algorithms[known.algorithm] then return invalid("wrong algorithm") end
  local claims = known.claims
  why = why_invalid(claims, jwt, r.txn.f:date())
  if why then return invalid(why) end
  local unmet = F.unmet_rule(claims, jwt.claims)
  if unmet then return unmet.values and forbidden("") or invalid("a claim is missing") end
  for _, scope in F.each(jwt.scopes) do
    if not has_scope(claims.scope or claims.scp, scope) then return forbidden(', scope="' .. table.concat(jwt.scopes, " ") .. '"') end
  end
  return F.forward_claims(r, claims, jwt.forwardClaims)
end
