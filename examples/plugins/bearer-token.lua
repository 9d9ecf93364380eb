local F = features

function F.check_token(r)
  local sent = (F.header(r, "authorization") or ""):match("^[Bb]earer +(%S+)$") or ""
  -- The time of a comparison of digests tells nothing about the token.
  local digest = r.txn.c:digest(sent, "sha256")
  for name, token in F.secret(r, "bearerToken", "tokens"):gmatch("(%S+)%s+(%S+)") do
    if r.txn.c:digest(token, "sha256") == digest then return table.insert(r.request_edits, F.set("x-token-name", name)) end
  end
  return F.refusal(401, { F.set("www-authenticate", "Bearer") })
end
