-- Applies to a response what the steps have planned for it.
local F = features

function F.response_edits(r, status)
  if r.auth_cookies and (status < 400 or r.program.externalAuth.cookies == "always") then
    return F.plan_edits(r, r.response_edits, r.auth_cookies)
  end
  return r.response_edits
end

-- Spares the response its call of Lua if no step has planned anything for it, as when an auth service has set no cookie.
function F.after_request(r)
  local flags = r.txn:get_var("txn.flags")
  if not flags or not flags:find("Z", 1, true) or r.program.enforced or r.location or r.cookie_path or r.cookie_domain then return end
  if r.response_edits[1] or r.auth_cookies and r.auth_cookies[1] then return end
  r.txn:set_var("txn.flags", (flags:gsub("Z", "")))
end

local function with_start(text, from, to) return F.starts(text, from) and to .. text:sub(#from + 1) or text end
local function domain(text) return (text:lower():gsub("^%.", "")) end

local function rewritten_cookie(r, cookie)
  return (
    cookie:gsub("(; *)(%a+)=([^;]*)", function(separator, name, value)
      if r.cookie_path and name:lower() == "path" then
        value = with_start(value, r.program.cookiePath.from, r.cookie_path)
      elseif r.cookie_domain and name:lower() == "domain" and domain(value) == domain(r.program.cookieDomain.from) then
        value = r.cookie_domain
      end
      return separator .. name .. "=" .. value
    end)
  )
end

core.register_action("feature-response", { "http-after-res" }, function(txn)
  local r, http = txn:get_priv(), txn.http
  if not r then return end
  local location = r.location and txn.f:res_fhdr("location")
  if location then http:res_set_header("location", with_start(location, r.program.locationRewrite.from, r.location)) end
  local cookies = (r.cookie_path or r.cookie_domain) and http:res_get_headers()["set-cookie"]
  if cookies then
    http:res_del_header("set-cookie")
    for index = 0, #cookies do
      http:res_add_header("set-cookie", rewritten_cookie(r, cookies[index]))
    end
  end
  F.apply_edits(F.response_edits(r, txn.f:status()), http, http.res_del_header, http.res_add_header)
end)
