-- Rates that are shared or have a key. The agent counts them; agent/src/limits/question.ts has the format.
local F = features

local SECOND = 1000000
local QUESTION = "GET / HTTP/1.1\r\nhost: agent\r\nx-haptic-backend: _limit_counter\r\nlimit: %s\r\nmissed: %d\r\n\r\n"

local function interval(rate) return rate.period * 1000 / rate.requests end

-- Microseconds until all buckets have room.
local function wait_of(rates, levels)
  local wait = 0
  for index = 1, #rates do
    local excess = levels[index] - rates[index].burst
    if excess > 0 then wait = math.max(wait, excess * interval(rates[index])) end
  end
  return wait
end

-- HTTP serves while there is no connection for lines. It notices at once that the agent is gone, and reports the checks that it has missed.
local function answer_to(txn, question, is_shared, is_retry)
  if not is_retry then
    local line, is_final = F.ask_by_line(question, is_shared)
    if is_final then return line end
  end
  local answer = F.call(QUESTION:format(question, is_retry and txn:get_var("proc.limits_missed") or 0), true)
  return answer and answer.status == 200 and answer.body
end

-- After a failure, one request a second tries the agent.
local function ask_agent(txn, question, count, is_shared)
  local retry = txn:get_var("proc.limits_retry")
  if retry and retry > F.microseconds() then return nil end
  if retry then txn:set_var("proc.limits_retry", F.microseconds() + SECOND) end
  local answer = answer_to(txn, question, is_shared, retry) or ""
  local levels = { tonumber(answer) }
  if count > 1 then
    levels = {}
    for level in answer:gmatch("%S+") do
      levels[#levels + 1] = tonumber(level)
    end
  end
  if #levels ~= count then
    txn:set_var("proc.limits_retry", F.microseconds() + SECOND)
    return nil
  end
  if retry then
    txn:unset_var("proc.limits_retry")
    txn:set_var("proc.limits_missed", 0)
  end
  return levels
end

-- While the agent is away, a bucket is a shared text that expires when the bucket is empty.
local function count_alone(txn, rates, keys)
  local now, levels = F.microseconds(), {}
  txn:set_var("proc.limits_missed", (txn:get_var("proc.limits_missed") or 0) + 1)
  for index, rate in ipairs(rates) do
    levels[index] = ((select(2, F.shared_text(txn, "limit", keys[index])) or now) - now) / interval(rate)
  end
  if wait_of(rates, levels) > 0 then return levels end
  for index, rate in ipairs(rates) do
    F.share_text(txn, "limit", keys[index], "", now + math.floor((levels[index] + 1) * interval(rate)))
  end
  return levels
end

-- Whose counts these are: the object, and the group of its namespace and scope.
local owners = F.cache(1 << 19)
local function owner_of(r)
  local bucket = rawget(r, "first_bucket") or 0
  local name = string.char(bucket) .. r.object
  return owners.values[name]
    or owners.put(
      name,
      { object = r.object:match("^[^/]*/[^/]*/[^/]*"), bucket = bucket, group = r.object:match("^[^/]*") .. "/" .. bucket },
      500
    )
end

-- Only time empties a bucket, so a flood of one client needs few questions.
local refused = F.cache(1 << 20)

local function levels_of(r, rates)
  local txn, keys, owner, is_shared = r.txn, {}, owner_of(r), false
  local question = owner.group
  for index = 1, #rates do
    local rate = rates[index]
    rate.words = rate.words or (":%d:%d:%d:%d"):format(rate.requests, rate.period, rate.burst, rate.shared and 1 or 0)
    keys[index], is_shared = F.limit_key(r, rate, owner), is_shared or rate.shared == true
    question = question .. " " .. txn.c:base64(keys[index]:sub(1, 15)) .. rate.words
  end
  local known, now = refused.values[question], F.microseconds()
  if known and now - known.at < SECOND then
    local levels = {}
    for index, rate in ipairs(rates) do
      levels[index] = known.levels[index] - (now - known.at) / interval(rate)
    end
    if wait_of(rates, levels) > 0 then return levels end
  end
  local levels = ask_agent(txn, question, #rates, is_shared) or count_alone(txn, rates, keys)
  if wait_of(rates, levels) > 0 then refused.put(question, { at = now, levels = levels }, 400 + #question) end
  return levels
end

local function count(r, limits, rates)
  local levels = levels_of(r, rates)
  if wait_of(rates, levels) > 0 then return F.too_often(r, limits, rates, levels) end
  if limits.headers == "always" then F.tell_quota(r, rates, levels) end
end

-- Calls to a route skip this stage, and so both counts.
function F.count_before_logins(r, limits)
  r.is_counted = not (limits.exempt and F.is_from(r, limits.exempt))
  return r.is_counted and limits.before and count(r, limits, limits.before)
end

function F.count_after_logins(r, limits) return r.is_counted and limits.after and count(r, limits, limits.after) end
