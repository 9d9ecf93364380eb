local F = features

function F.redirect_to_https(r, https)
  local wanted = https.when == "always" or https.when == "certificate" and r.txn:get_var("txn.secure") == "yes"
  r.txn:unset_var("txn.secure")
  if not wanted or r.scheme == "https" or F.starts(r.path, "/.well-known/acme-challenge/") then return end
  local port = https.port or HTTPS_PORT ~= 443 and HTTPS_PORT
  if port == "request" then port = (F.header(r, "host") or ""):match(":(%d+)$") end
  local uri = https.dropSlash and r.sent_uri:gsub("/$", "") or r.sent_uri
  local front = r.program.proxyHeaders and r.txn:get_var("txn.front")
  return F.redirect(https.status or 308, "https://" .. (front and front:gsub(":%d+$", "") or r.host) .. (port and ":" .. port or "") .. uri)
end
