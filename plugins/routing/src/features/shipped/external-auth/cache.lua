-- Remembers answers of auth services, for each rule of a route apart. A thread keeps the answers that it has read from the shared ones.
local F = features
local MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec"
local known = F.cache(2 << 20)

local function header(answer, name)
  local values = {}
  for _, edit in ipairs(answer.headers) do
    values[#values + 1] = edit.name == name and edit.value or nil
  end
  return values[1] and table.concat(values, ",")
end

-- A date that cannot be read has passed (RFC 9111, 5.3).
local function seconds_until(date)
  local day, name, year, hour, min, sec = date:match("(%d%d)[ -](%a%a%a)[ -](%d%d%d%d) (%d%d):(%d%d):(%d%d)")
  local at = name and MONTHS:find(name, 1, true)
  if not at then return 0 end
  return os.time({ year = year, month = at // 3 + 1, day = day, hour = hour, min = min, sec = sec, isdst = false })
    - os.time(os.date("!*t"))
end

-- The seconds for which the service lets a shared cache keep its answer.
local function permitted_seconds(answer)
  local control = (header(answer, "cache-control") or ""):lower()
  -- A cookie is for one client.
  if header(answer, "set-cookie") or (header(answer, "vary") or ""):find("*", 1, true) then return 0 end
  if control:find("no%-store") or control:find("no%-cache") or control:find("private") then return 0 end
  local age = (header(answer, "x-accel-expires") or ""):match("^%d+$")
    or control:match('s%-maxage="?(%d+)')
    or control:match('max%-age="?(%d+)')
  local date = header(answer, "expires")
  return tonumber(age or "") or date and seconds_until(date) or math.huge
end

-- The values of the request's headers that the answer names in Vary.
local function variant_of(r, answer)
  return (answer.vary:gsub("[^,%s]+", function(name) return (F.header(r, name) or "") .. "\n" end))
end

local function packed(answer)
  local parts = { ("I2s4s4s4"):pack(answer.status, answer.vary, answer.variant, answer.body or "") }
  for _, edit in ipairs(answer.headers) do
    parts[#parts + 1] = ("s4s4s4"):pack(edit.kind, edit.name, edit.value)
  end
  return table.concat(parts)
end

local function unpacked(text, expires)
  local status, vary, variant, body, at = ("I2s4s4s4"):unpack(text)
  local answer = { status = status, vary = vary, variant = variant, body = body ~= "" and body or nil, headers = {}, expires = expires }
  while at <= #text do
    local edit = {}
    edit.kind, edit.name, edit.value, at = ("s4s4s4"):unpack(text, at)
    table.insert(answer.headers, edit)
  end
  return answer
end

local function remember(key, text, expires)
  local answer = unpacked(text, expires)
  return known.put(key, answer, 400 + #text + 200 * #answer.headers)
end

-- The remembered answer for the request, or else that of `ask`.
function F.cached_verdict(r, auth, ask)
  local txn = r.txn
  local key = txn.c:digest(table.concat({ r.id, txn:get_var("txn.rid"), r.object, r.host, "" }, "\n"), "sha256")
  -- A converter takes one buffer at most, and the key may be longer.
  local own = F.expand(r, auth.cache.key)
  for at = 1, #own, 8192 do
    key = txn.c:digest(key .. own:sub(at, at + 8191), "sha256")
  end
  local answer = known.values[key]
  if not answer or answer.expires <= F.microseconds() then
    local text, expires = F.shared_text(txn, "verdict", key)
    answer = text and remember(key, text, expires)
  end
  if answer and answer.variant == variant_of(r, answer) then return answer end
  answer = ask()
  local duration = answer and auth.cache.durations[tostring(answer.status)]
  duration = duration and math.min(duration, 1000 * permitted_seconds(answer))
  if duration and duration > 0 then
    -- Only a refusal shows its body.
    answer.vary, answer.body = (header(answer, "vary") or ""):lower(), answer.status >= 300 and answer.body or nil
    answer.variant = variant_of(r, answer)
    local text, expires = packed(answer), F.microseconds() + math.floor(duration * 1000)
    remember(key, text, expires)
    F.share_text(txn, "verdict", key, text, expires)
  end
  return answer
end
