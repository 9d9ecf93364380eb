-- What limits tell a client: Retry-After, and the headers of draft-ietf-httpapi-ratelimit-headers-11.
-- The level of a rate is the number of requests in its bucket before this one. Above `burst` the request is refused.
local F = features
local add = F.add

local function seconds(rate, requests) return math.max(1, math.ceil(requests * rate.period / rate.requests / 1000)) end

-- Names differ within a response. They do not reveal the names of claims and headers.
local function name_of(request, rate)
  rate.name = rate.name or rate.requests .. "-in-" .. (rate.period % 1000 == 0 and rate.period // 1000 .. "s" or rate.period .. "ms")
  local counts = rawget(request, "limit_names") or {}
  local count = (counts[rate.name] or 0) + 1
  request.limit_names, counts[rate.name] = counts, count
  return '"' .. rate.name .. (count > 1 and "-" .. count or "") .. '"'
end

-- A window is whole seconds.
local function policy(name, rate)
  if not rate.policy then
    local window = math.ceil(rate.period / 1000)
    rate.policy = (";q=%d;w=%d"):format(rate.requests * window * 1000 // rate.period, window)
  end
  return add("ratelimit-policy", name .. rate.policy)
end

-- The headers are added, so those of the application stay.
function F.tell_quota(r, rates, levels)
  local request, edits = r.txn:get_priv(), r.response_edits
  request.quotas = rawget(request, "quotas") or {}
  for index, rate in ipairs(rates) do
    local name, room = name_of(request, rate), rate.burst - levels[index]
    local quota = add("ratelimit", ("%s;r=%d;t=%d"):format(name, math.floor(room), seconds(rate, 1 - room % 1)))
    table.insert(edits, policy(name, rate))
    table.insert(edits, quota)
    table.insert(request.quotas, quota)
  end
end

local function refusal(r, limits, wait, headers)
  -- Retry-After must not be earlier than the end of a window, so the quotas that the request has passed are left out.
  for _, quota in F.each(r.txn:get_priv().quotas) do
    quota.value = nil
  end
  headers[#headers + 1] = F.set("retry-after", tostring(wait))
  local answer = F.refusal(limits.status or 429, limits.headers ~= "never" and headers or nil)
  answer.cause = "limits"
  return answer
end

function F.too_often(r, limits, rates, levels)
  local headers, longest = {}, 1
  for index, rate in ipairs(rates) do
    local name = name_of(r.txn:get_priv(), rate)
    headers[#headers + 1] = policy(name, rate)
    if levels[index] > rate.burst then
      local wait = seconds(rate, levels[index] - rate.burst)
      headers[#headers + 1], longest = add("ratelimit", ("%s;r=0;t=%d"):format(name, wait)), math.max(longest, wait)
    end
  end
  return refusal(r, limits, longest, headers)
end

function F.too_many_at_once(r, limits)
  return refusal(r, limits, 1, {
    add("ratelimit-policy", ('"at-once";q=%d;qu="concurrent-requests"'):format(limits.concurrent)),
    add("ratelimit", '"at-once";r=0'),
  })
end
