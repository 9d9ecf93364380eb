local F = features
local set = F.set
local users = Map.new("maps/features-users.map", Map._str)

function F.check_basic(r, auth)
  local txn = r.txn
  local encoded = (F.header(r, "authorization") or ""):match("^[Bb][Aa][Ss][Ii][Cc] +([%w+/=]+)$")
  local name, password = (encoded and txn.c:b64dec(encoded) or ""):match("^([^:]+):([^\0]*)$")
  local hash = name and users:lookup(txn:get_var("txn.rid"):match("[^.]*") .. "|" .. auth.users .. "|" .. F.escape(name))
  local verdict = hash and F.check_password(r, password, F.unescape(hash))
  if verdict == "right" then return end
  if verdict == "busy" then return F.refusal(429, { set("retry-after", "1") }) end
  return F.refusal(401, { set("www-authenticate", 'Basic realm="' .. auth.realm:gsub('["\\]', "\\%0") .. '"') })
end
