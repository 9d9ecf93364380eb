-- Decides by RFC 9111 whether a response is kept, and for how long. HAProxy's own cache ignores Age, knows few names in Vary, and keeps
-- Set-Cookie.
local F = features
local MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec"

-- Seconds since 1970; nil for any but the preferred form of dates.
local function time_of(text)
  local day, name, year, hour, minute, second = (text or ""):match("^%a%a%a, (%d%d) (%u%l%l) (%d%d%d%d) (%d%d):(%d%d):(%d%d) GMT$")
  local at = name and MONTHS:find(name, 1, true)
  if not at then return nil end
  -- Years begin in March here, so that the leap day is their last.
  local month = (at // 3 + 10) % 12
  year = tonumber(year) - month // 10
  local days = year * 365 + year // 4 - year // 100 + year // 400 + (153 * month + 2) // 5 + tonumber(day) - 719469
  return ((days * 24 + tonumber(hour)) * 60 + tonumber(minute)) * 60 + tonumber(second)
end

local function seconds(text) return text:find("^%d+$") and math.floor(math.min(tonumber(text), 1 << 31)) end

-- Directive -> seconds. An invalid value counts as 0, and of several the smallest holds.
local function directives_of(text)
  local directives = {}
  local unquoted = text:lower():gsub("\\.", "_"):gsub('"(%d+)"', "%1"):gsub('"[^"]*"', "_")
  for name, value in unquoted:gmatch("([^%s,;=]+)=?([^%s,;]*)") do
    directives[name] = math.min(directives[name] or math.huge, seconds(value) or 0)
  end
  return directives
end

local function lifetime_of(header, cache, now)
  local control = directives_of(header("cache-control") or "")
  if control["no-store"] or control["no-cache"] or control.private or directives_of(header("pragma") or "")["no-cache"] then return 0 end
  local expires = header("expires") and (time_of(header("expires")) or 0) - (time_of(header("date")) or now)
  return control["s-maxage"] or control["max-age"] or expires or cache.seconds or 0
end

local function is_wanted(header, lookup)
  local cache, kind = lookup.cache, (header("content-type") or ""):lower()
  if header("set-cookie") and not cache.stripSetCookie or F.starts(kind, "text/event-stream") then return false end
  if (tonumber(header("content-length") or "") or 0) > (cache.maxObjectSize or math.huge) then return false end
  for _, excluded in F.each(cache.excludeContentTypes) do
    if F.starts(kind, excluded) then return false end
  end
  for name in (header("vary") or ""):lower():gmatch("[^%s,]+") do
    if name == "*" or not F.is_in_cache_key(lookup, name) then return false end
    -- The server gets the client's address in it, which the request lacks at the lookup.
    if name == "x-forwarded-for" and not cache.source then return false end
  end
  return true
end

-- HAProxy gets one plain lifetime. The snippet "features-cache-rules" puts the server's headers back.
core.register_action("cache-response", { "http-res" }, function(txn)
  local lookup, http, now = txn:get_priv().cache_lookup, txn.http, txn.f:date()
  local headers = http:res_get_headers()
  local function header(name) return headers[name] and table.concat(headers[name], ", ", 0) end
  local sent_age = seconds(header("age") or "0")
  if not sent_age or not is_wanted(header, lookup) then return end
  local age = math.max(sent_age, now - (time_of(header("date")) or now))
  local left = math.min(lifetime_of(header, lookup.cache, now) - age, lookup.cache.seconds or math.huge)
  if left <= 0 then return end
  http:res_del_header("set-cookie")
  for _, name in ipairs({ "cache-control", "vary", "age" }) do
    http:res_del_header(name)
    http:res_del_header("x-haptic-" .. name)
    local value = name == "age" and age > 0 and tostring(age) or header(name)
    if value then http:res_add_header("x-haptic-" .. name, value) end
  end
  -- HAProxy 3.0 reads past the end of the value, and would take further digits from its buffer.
  http:res_add_header("cache-control", "s-maxage=" .. left .. ", must-revalidate")
  txn:set_var("txn.cache_stores", true)
end)
