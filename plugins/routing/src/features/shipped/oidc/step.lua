local F = features
local logins = Map.new("maps/features-users.map", Map._str)

local MOST_PARTS = 4
local NO_STORE = F.set("cache-control", "no-store")

local function set_cookies(http, text)
  http:req_del_header("cookie")
  if text ~= "" then http:req_add_header("cookie", text) end
end

-- The cookies as they arrived. They outlast their removal, since an enforced login or that of a rewrite's target may follow.
local function sent_cookies(r)
  local request, fetch = r.txn:get_priv(), r.txn.f
  local sent = rawget(request, "sent_cookies")
    or fetch:req_fhdr_cnt("cookie") == 1 and fetch:req_fhdr("cookie")
    or F.header(r, "cookie")
    or ""
  request.sent_cookies = sent
  return sent
end

-- -> the value of the session, joined from its parts; and the cookies for the application
local function split(sent, name)
  local parts, others = {}, {}
  for cookie in sent:gmatch("[^; ][^;]*") do
    local own, suffix, value = cookie:match("^([%w_-]*haptic%-login%-%x+)%.([^=]*)=(.*)")
    if own == name then parts[suffix] = value end
    if not own then others[#others + 1] = cookie end
  end
  local whole = ""
  for index = 0, MOST_PARTS - 1 do
    whole = whole .. (parts[tostring(index)] or "")
  end
  return whole, table.concat(others, "; ")
end

-- The payload of a session that an agent has signed for this site, or nil. agent/src/login/cookies.ts has the format.
local function verified(txn, whole, site, keys)
  local payload, signature = whole:match("^([%w_-]+)%.([%w_-]+)%.")
  if not payload then return nil end
  local convert = txn.c
  -- The time of a comparison of digests tells nothing about the right signature.
  local sent, session = convert:digest(signature, "sha256"), nil
  for key in keys:gmatch("[^,]+") do
    txn:set_var("txn.login_key", key)
    local right = convert:ub64enc(convert:hmac(site .. " " .. payload, "sha256", "txn.login_key"))
    if convert:digest(right, "sha256") == sent then
      session = F.json_object(convert:ub64dec(payload))
      break
    end
  end
  txn:unset_var("txn.login_key")
  return session
end

-- Cookie headers with a right signature. An entry holds only for the keys and the site that it was checked with.
local signed = F.cache(8 << 20)

local function read(r, oidc, site, keys)
  local sent = sent_cookies(r)
  local known = signed.values[sent]
  if known and known.keys == keys and known.site == site then return known.session, known.others end
  local whole, others = split(sent, (r.scheme == "https" and "__Host-" or "") .. oidc.name)
  local session = verified(r.txn, whole, site, keys)
  if session then signed.put(sent, { keys = keys, site = site, session = session, others = others }, 800 + 4 * #sent) end
  return session, others
end

local function navigates(r)
  if r.method ~= "GET" and r.method ~= "HEAD" then return false end
  local mode = F.header(r, "sec-fetch-mode")
  if mode then return mode == "navigate" end
  return (F.header(r, "accept") or ""):find("text/html", 1, true) ~= nil
end

local QUESTION = "GET /%s HTTP/1.1\r\nhost: agent\r\nx-haptic-backend: _login\r\nx-haptic-source: %s\r\nlogin-client: %s\r\nlogin-site: %s\r\n"
  .. "login-base: %s://%s\r\nlogin-path: %s\r\nlogin-uri: %s\r\nlogin-navigates: %s\r\ncookie: %s\r\n\r\n"

local function ask(r, oidc, site, action)
  local client, host = logins:lookup(oidc.name .. ".client"), r.txn.f:req_fhdr("host") or ""
  -- Redirects lead to this host, so it must be the routed one.
  if host:lower():gsub(":%d+$", ""):gsub("%.$", "") ~= r.host or not host:find("^[%w.:%[%]_-]+$") then return F.refusal(400) end
  local cookies = F.header_value(sent_cookies(r))
  local question = client
    and QUESTION:format(action, r.source, client, site, r.scheme, host, oidc.path, F.uri(r.sent_uri), navigates(r), cookies)
  local answer = F.call(question)
  if not answer then return F.closed("the agent of this pod cannot be asked about the login") end
  local headers = F.only(answer.headers, { "location", "set-cookie" })
  headers[#headers + 1] = NO_STORE
  return { status = answer.status, headers = headers, stock = answer.status == 401, body = answer.body ~= "" and answer.body or nil }
end

function F.check_session(r, oidc)
  local keys = logins:lookup(oidc.name)
  if not keys then return F.closed("the issuer of this route's login is not known") end
  local site, action = r.scheme .. "://" .. r.host, oidc.actions[r.path]
  if action == "sign_out" and F.header(r, "sec-fetch-site") == "cross-site" then return F.refusal(403) end
  if action then return ask(r, oidc, site, action) end
  local session, others = read(r, oidc, site, keys)
  if not session and not navigates(r) then return F.refusal(401, { NO_STORE }) end
  if not session or r.txn.f:date() >= session["until"] then return ask(r, oidc, site, "session") end
  set_cookies(r.txn.http, others)
  r.headers = nil
  if F.unmet_rule(session.claims, oidc.claims) then return F.refusal(403) end
  return F.forward_claims(r, session.claims, oidc.forwardClaims)
end
