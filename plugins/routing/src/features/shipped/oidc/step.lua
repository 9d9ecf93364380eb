local F = features
local logins = Map.new("maps/features-users.map", Map._str)

local MOST_PARTS = 4
local NO_STORE = F.set("cache-control", "no-store")

local function set_cookies(http, text)
  if text == "" then return http:req_del_header("cookie") end
  http:req_set_header("cookie", text)
end

-- The cookies as they arrived. They outlast their removal, since an enforced login or that of a rewrite's target may follow.
local function sent_cookies(r)
  local request, fetch = r.is_fast and r or r.txn:get_priv(), r.txn.f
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
  for key in keys:gmatch("[^,]+") do
    if F.has_hmac(txn, site .. " " .. payload, "sha256", key, signature) then return F.json_object(txn.c:ub64dec(payload)) end
  end
end

-- Cookie headers with a right signature. An entry holds only for the keys and the site that it was checked with.
local signed = F.cache(8 << 20)

-- -> { claims, until, retry, others = the cookies for the application }, or nil
local function read(r, oidc, site, keys)
  local sent = sent_cookies(r)
  local known = signed.values[sent]
  if known and known.keys == keys and known.site == site then return known end
  if r.is_fast and #sent > F.MOST_READ_FAST then return nil end
  local whole, others = split(sent, (r.scheme == "https" and "__Host-" or "") .. oidc.name)
  local session = verified(r.txn, whole, site, keys)
  if not session then return nil end
  known = { keys = keys, site = site, claims = session.claims, ["until"] = session["until"], others = others, bytes = #sent }
  known.retry = session.retry
  return signed.put(sent, known, 1000 + 5 * #sent)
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
  if r.is_fast then return F.NOT_FAST end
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
  headers[#headers + 1] = answer.status == 401 and F.challenge(r, "Cookie") or nil
  return { status = answer.status, headers = headers, stock = answer.status == 401, body = answer.body ~= "" and answer.body or nil }
end

local function refusal(session, oidc) return F.unmet_rule(session.claims, oidc.claims) and F.refusal(403) end

function F.check_session(r, oidc)
  local keys = logins:lookup(oidc.name)
  if not keys then return F.closed("the issuer of this route's login is not known") end
  local site, action = r.scheme .. "://" .. r.host, oidc.actions[r.path]
  if action == "sign_out" and F.header(r, "sec-fetch-site") == "cross-site" then return F.refusal(403) end
  if action then return ask(r, oidc, site, action) end
  local session, is_fast = read(r, oidc, site, keys), r.is_fast
  if not session and not is_fast and not navigates(r) then return F.refusal(401, { NO_STORE, F.challenge(r, "Cookie") }) end
  if not session or os.time() >= session["until"] then return ask(r, oidc, site, "session") end
  local identity, answer = F.judged(r, session, oidc, refusal)
  -- The issuer has not told all claims, which it may do now.
  if answer and session.retry and os.time() >= session.retry then return ask(r, oidc, site, "session") end
  -- Cookies that arrive without blanks grow when they are joined, and could take the room of the claims.
  if is_fast and (answer or #session.others > session.bytes or F.lacks_room(r, identity)) then return F.NOT_FAST end
  -- Also before a refusal, since an error service gets the request's headers.
  set_cookies(r.txn.http, session.others)
  r.headers = nil
  return answer or F.admit(r, identity)
end
F.fast_steps.oidc = F.check_session
