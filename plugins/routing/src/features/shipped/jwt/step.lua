local F = features
local set = F.set
local key_sets = Map.new("maps/features.map", Map._str)

local LONGEST_HEADER, MOST_ATTEMPTS = 8192, 4
-- The characters of a signature, where they are fixed. HAProxy would also take one of ECDSA whose numbers have further zeros.
local LENGTHS = { ES256 = 86, ES384 = 128, ES512 = 176, HS256 = 43, HS384 = 64, HS512 = 86 }
local _, COMPACT = Regex.new("^[A-Za-z0-9_-]++\\.[A-Za-z0-9_-]++\\.[A-Za-z0-9_-]++\\z", true)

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

-- A key counts only with the algorithms that the controller has listed for it. With "none", or with HS256 and a public key, HAProxy
-- would accept a token that needs no secret.
local function candidates(header, keys)
  local kid, found = header.kid and F.escape(header.kid), { algorithm = header.alg, keys = keys }
  for id, algorithms, key in keys:gmatch("([^:|]*):([^:|]*):([^|]*)") do
    local fits = (id == "" or id == (kid or id)) and ("," .. algorithms .. ","):find("," .. header.alg .. ",", 1, true)
    found[#found + 1] = fits and #found < MOST_ATTEMPTS and key or nil
  end
  return found
end

-- The tokens of an issuer have few different headers.
local heads = F.cache(1 << 20)

-- -> { algorithm, key, key, … }; or nil, and why not
local function signers_of(txn, head, keys)
  local known = heads.values[head]
  if known and known.keys == keys then return known end
  local header = #head <= LONGEST_HEADER and F.json_object(txn.c:ub64dec(head))
  if not header or type(header.alg) ~= "string" or header.kid ~= nil and type(header.kid) ~= "string" then return nil, "malformed" end
  if header.crit ~= nil or not is_for_access(header.typ) then return nil, "unsupported kind" end
  if not header.alg:find("^[EHPR]S%d%d%d$") then return nil, "unsupported algorithm" end
  return heads.put(head, candidates(header, keys), 500 + #head + 2 * #keys)
end

-- HAProxy 3.4 does not wait for its lock of certificates, which another thread or a runtime command may hold, and calls the key unknown.
local LOCKED, QUICK_TRIES, MOST_TRIES = -5, 3, 200

-- Nil if the fast tier would have to wait.
local function fits_public_key(r, token, algorithm, file)
  local txn = r.txn
  -- With a file's name in place of a variable, the converter would try to load the file.
  txn:set_var("txn.jwt_algorithm", algorithm)
  txn:set_var("txn.jwt_key", file)
  local verify = F.starts(file, "files/") and txn.c.jwt_verify or txn.c.jwt_verify_cert
  for try = 1, MOST_TRIES do
    local verdict = verify(txn.c, token, "txn.jwt_algorithm", "txn.jwt_key") or 0
    if verdict > LOCKED then return verdict == 1 end
    if try >= QUICK_TRIES and r.is_fast then return nil end
    if try >= QUICK_TRIES then core.msleep(try // 10 + 1) end
  end
  error("HAProxy cannot read the key of a token")
end

-- Not by jwt_verify, which takes any text for a secret, also the name of a file.
local function fits_secret(r, token, algorithm, secret)
  local length = LENGTHS[algorithm]
  return F.has_hmac(r.txn, token:sub(1, -length - 2), "sha" .. algorithm:sub(3), secret, token:sub(-length))
end

-- The last token with a wrong signature, since Lua repeats what the fast tier has refused.
local forged = {}

local function is_signed(r, token, signature_length, signers)
  local algorithm = signers.algorithm
  if signature_length ~= (LENGTHS[algorithm] or signature_length) then return false end
  if forged.token == token and forged.keys == signers.keys then return false end
  local fits = F.starts(algorithm, "HS") and fits_secret or fits_public_key
  for index = 1, #signers do
    local verdict = fits(r, token, algorithm, signers[index])
    if verdict ~= false then return verdict end
  end
  forged = { token = token, keys = signers.keys }
end

-- json.lua keeps an integer beyond 64 bits as text.
local function time_of(claim)
  local number = type(claim) == "string" and claim:find("^%-?%d+$") and tonumber(claim)
  return math.type(number) == "float" and number or claim
end

-- Not all issuers give their tokens for a logout a `typ` (OpenID Connect Back-Channel Logout, 2.4).
local LOGOUT = "http://schemas.openid.net/event/backchannel-logout"

-- -> { token, keys, algorithm, claims, exp, nbf, bytes }; or nil, and why not
local function verified(r, token, keys)
  if not COMPACT:exec(token) then return nil, "malformed" end
  local first = token:find(".", 1, true)
  local second = token:find(".", first + 1, true)
  local signers, why = signers_of(r.txn, token:sub(1, first - 1), keys)
  if not signers then return nil, why end
  if not is_signed(r, token, #token - second, signers) then return nil, "wrong signature or unknown key" end
  local claims = F.lazy_json_object(r.txn.c:ub64dec(token:sub(first + 1, second - 1)))
  if not claims then return nil, "malformed" end
  if F.member(claims.events, LOGOUT) then return nil, "unsupported kind" end
  local exp, nbf = time_of(claims.exp), time_of(claims.nbf)
  return { token = token, keys = signers.keys, algorithm = signers.algorithm, claims = claims, exp = exp, nbf = nbf, bytes = #token }
end

-- Tokens with a right signature, by their end, which Lua hashes faster. An entry holds only for the keys that it was checked with.
local signed = F.cache(8 << 20)

local function read(r, token, keys)
  local ending = token:sub(-32)
  local known = signed.values[ending]
  if known and known.token == token and known.keys == keys then return known end
  if r.is_fast and #token > F.MOST_READ_FAST then return nil, "too long" end
  local new, why = verified(r, token, keys)
  return new and signed.put(ending, new, 800 + 5 * #token + #keys), why
end

-- The leeway is added to the time, since the claims may be the largest integers.
local function why_untimely(known, leeway)
  local now, exp, nbf = os.time(), known.exp, known.nbf
  if type(exp) ~= "number" then return "no expiry" end
  if now - leeway >= exp then return "expired" end
  if nbf ~= nil and (type(nbf) ~= "number" or now + leeway < nbf) then return "not valid yet" end
end

-- RFC 7519, 4.1.3: a token that names its audience is valid only there.
local function is_for(audience, accepted)
  if not accepted then return audience == nil end
  if accepted["*"] or accepted[audience] then return true end
  for _, one in F.each(F.is_list(audience) and audience or nil) do
    if accepted[one] then return true end
  end
end

local function has_scope(granted, scope)
  if type(granted) == "string" then return (" " .. granted .. " "):find(" " .. scope .. " ", 1, true) end
  for _, one in F.each(F.is_list(granted) and granted or nil) do
    if one == scope then return true end
  end
end

local function refusal(known, jwt)
  local claims = known.claims
  if jwt.algorithms and not jwt.algorithms[known.algorithm] then return invalid("wrong algorithm") end
  if jwt.issuer and claims.iss ~= jwt.issuer and claims.iss ~= (jwt.shortIssuer or jwt.issuer) then return invalid("wrong issuer") end
  if not is_for(claims.aud, jwt.audiences) then return invalid("wrong audience") end
  local unmet = F.unmet_rule(claims, jwt.claims)
  if unmet then return unmet.values and forbidden("") or invalid("a claim is missing") end
  for _, scope in F.each(jwt.scopes) do
    local granted = F.member(claims, "scope") or claims.scp
    if not has_scope(granted, scope) then return forbidden(', scope="' .. table.concat(jwt.scopes, " ") .. '"') end
  end
end

function F.check_jwt(r, jwt)
  local keys = jwt.isShared and F.secret(r, "jwt", "sharedSecrets") or key_sets:lookup(jwt.keys)
  if not keys or keys == "-" then return F.closed("the keys for the tokens of this route are missing") end
  local token = token_of(r, jwt)
  if not token then return F.refusal(401, { F.challenge(r, "Bearer") }) end
  local known, why = read(r, token, keys)
  why = why or why_untimely(known, jwt.leeway)
  if why then return invalid(why) end
  local identity, answer = F.judged(r, known, jwt, refusal)
  return answer or F.lacks_room(r, identity) or F.admit(r, identity)
end
F.fast_steps.jwt = F.check_jwt
