local F = features
local each = F.each

-- A bucket is the time when it will be empty, in 32 bits that wrap around. A request takes STEP units of that time.
local STEP, WRAP = 16, 0xFFFFFFFF
-- The clocks of threads differ by less than these microseconds.
local SKEW = 100000

-- -> the requests in a bucket; and the bucket after one more, or nil if it is full
local function fill(bucket, rate, microseconds)
  local unit = rate.period * 1000 / rate.requests / STEP
  local time = microseconds / unit % (WRAP + 1)
  local now = math.floor(time)
  local ahead = (bucket - now) & WRAP
  -- No request puts a bucket that far ahead, so its time has passed.
  if bucket == 0 or ahead > (rate.burst + 2) * STEP + SKEW / unit then ahead = 0 end
  return (ahead - (time - now)) / STEP, ahead <= rate.burst * STEP and (now + ahead + STEP) & WRAP or nil
end

function F.check_limits(r, limits)
  if limits.exempt and F.is_from(r, limits.exempt) then return end
  local txn = r.txn
  if limits.concurrent and txn.f:sc_conn_cur(3) > limits.concurrent then return F.too_many_at_once(r, limits) end
  if not limits.rates or not limits.rates[1] then return end
  -- The wall clock, as in rules.ts. F.microseconds() does not follow its steps.
  local microseconds = txn.f:date() * 1000000 + txn.f:date_us()
  local levels, is_full = {}, false
  for index, rate in each(limits.rates) do
    local number = (r.first_bucket or 0) + index - 1
    local level, bucket = fill(txn.f:sc_get_gpt(number, 3), rate, microseconds)
    levels[index], is_full = level, is_full or not bucket
    if bucket then txn:set_var("txn.bucket" .. number, bucket) end
  end
  if is_full then return F.too_often(r, limits, limits.rates, levels) end
  if limits.headers == "always" and levels[1] then F.tell_quota(r, limits.rates, levels) end
end
