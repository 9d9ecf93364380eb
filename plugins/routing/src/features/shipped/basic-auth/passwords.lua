-- Checks passwords against hashes from a map. HAProxy's userlists change only by a reload, and do not know $apr1$ and {SHA}.
local F = features
local ALPHABET = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
local LONGEST_PASSWORD = 120
local users = Map.new("maps/features-users.map", Map._str)

-- The order in which each scheme writes the bytes of its digest.
local ORDERS = {
  md5 = { 0, 6, 12, 1, 7, 13, 2, 8, 14, 3, 9, 15, 4, 10, 5, 11 },
  sha256 = { 0, 10, 20, 21, 1, 11, 12, 22, 2, 3, 13, 23, 24, 4, 14, 15, 25, 5, 6, 16, 26, 27, 7, 17, 18, 28, 8, 9, 19, 29, 31, 30 },
  sha512 = {
    0,
    21,
    42,
    22,
    43,
    1,
    44,
    2,
    23,
    3,
    24,
    45,
    25,
    46,
    4,
    47,
    5,
    26,
    6,
    27,
    48,
    28,
    49,
    7,
    50,
    8,
    29,
    9,
    30,
    51,
    31,
    52,
    10,
    53,
    11,
    32,
    12,
    33,
    54,
    34,
    55,
    13,
    56,
    14,
    35,
    15,
    36,
    57,
    37,
    58,
    16,
    59,
    17,
    38,
    18,
    39,
    60,
    40,
    61,
    19,
    62,
    20,
    41,
    63,
  },
}

local function encode(sum, order)
  local text = ""
  for first = 1, #order, 3 do
    local bits, last = 0, math.min(first + 2, #order)
    for index = first, last do
      bits = bits << 8 | sum:byte(order[index] + 1)
    end
    for _ = first, last + 1 do
      text, bits = text .. ALPHABET:sub(bits % 64 + 1, bits % 64 + 1), bits >> 6
    end
  end
  return text
end

local function stretch(text, length) return text:rep(length // #text + 1):sub(1, length) end

local function by_bits(number, one, zero)
  if number == 0 then return "" end
  return (number & 1 == 1 and one or zero) .. by_bits(number >> 1, one, zero)
end

-- MD5-crypt and SHA-crypt
local function crypt(converters, password, scheme, salt, rounds)
  local algorithm = scheme == "5" and "sha256" or scheme == "6" and "sha512" or "md5"
  local function digest(text) return converters:digest(text, algorithm) end
  local other = digest(password .. salt .. password)
  local sum
  if algorithm == "md5" then
    sum = digest(password .. "$" .. scheme .. "$" .. salt .. stretch(other, #password) .. by_bits(#password, "\0", password:sub(1, 1)))
    rounds = 1000
  else
    sum = digest(password .. salt .. stretch(other, #password) .. by_bits(#password, other, password))
    password, salt = stretch(digest(password:rep(#password)), #password), stretch(digest(salt:rep(16 + sum:byte())), #salt)
  end
  for round = 0, rounds - 1 do
    local middle = (round % 3 ~= 0 and salt or "") .. (round % 7 ~= 0 and password or "")
    sum = digest(round & 1 == 1 and password .. middle .. sum or sum .. middle .. password)
  end
  return encode(sum, ORDERS[algorithm])
end

-- http_auth reads the header Authorization, once in a request.
local function is_in_userlist(r, user, password)
  local txn = r.txn
  txn.http:req_set_header("authorization", "Basic " .. txn.c:base64(user .. ":" .. password))
  local verdict, checked = txn.f:http_auth("_features"), txn.f:http_auth_user()
  txn.http:req_set_header("authorization", F.header(r, "authorization"))
  return (verdict == true or verdict == 1) and checked == user
end

local function is_right(r, password, hash)
  local c = r.txn.c
  if F.starts(hash, "@") then return is_in_userlist(r, hash:sub(2), password) end
  -- The time of a comparison of digests tells nothing about the password.
  if F.starts(hash, "{PLAIN}") then return c:digest(password, "sha256") == c:digest(hash:sub(8), "sha256") end
  if F.starts(hash, "{") then
    local bytes = c:b64dec(hash:match("}(.*)"))
    return c:sha1(password .. bytes:sub(21)) == bytes:sub(1, 20)
  end
  local salt, sum = hash:match("%$([^$]*)%$([^$]+)$")
  return crypt(c, password, hash:match("%w+"), salt, tonumber(hash:match("^%$.%$rounds=(%d+)%$") or 5000)) == sum
end

-- Seconds that a check takes, roughly. They are estimated, since Lua has no clock for one thread.
local function seconds_of(hash, bcrypt_cost)
  if bcrypt_cost then return 60e-6 * (1 << bcrypt_cost) end
  if hash:find("^%$[56]%$") then return 5e-6 * tonumber(hash:match("^%$.%$rounds=(%d+)%$") or 5000) end
  return F.starts(hash, "$") and 3e-3 or 0
end

local verified = F.cache(1 << 20)
local A_DAY = 86400 * 1000000

-- -> "right", "wrong" or "busy"
function F.check_password(r, password, hash)
  if #password > LONGEST_PASSWORD then return "wrong" end
  local txn = r.txn
  -- bcrypt reads 72 bytes, so longer variants of a password need no check of their own.
  local key = txn.c:digest(hash .. "\0" .. (F.starts(hash, "@") and password:sub(1, 72) or password), "sha256")
  if verified.values[key] then return "right" end
  if F.shared_text(txn, "password", key) then return verified.put(key, "right", 100) end
  -- For a hash of the userlist, the map has its bcrypt cost. For one that did not fit there, it has the hash.
  local listed = F.starts(hash, "@") and users:lookup(hash) or ""
  local verdict, seconds = nil, seconds_of(hash, tonumber(listed))
  if #listed > 2 then
    verdict = F.check_in_background(r, key, password, listed)
  elseif F.paused(r, seconds) then
    -- Another request may have checked the same password meanwhile.
    return F.check_password(r, password, hash)
  elseif F.spend_time(r, seconds) then
    verdict = is_right(r, password, hash) and "right" or "wrong"
  end
  if verdict ~= "right" then return verdict or "busy" end
  F.share_text(txn, "password", key, "", F.microseconds() + A_DAY)
  return verified.put(key, "right", 100)
end
