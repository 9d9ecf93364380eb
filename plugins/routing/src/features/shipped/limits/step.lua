local F = features
local each = F.each

-- A bucket is the time when it will be empty, in 32 bits that wrap around. A request takes STEP units of that time.
local STEP, WRAP = 16, 0xFFFFFFFF
-- The clocks of threads differ by less than these microseconds.
local SKEW = 100000

-- The bucket after one more request, or nil if it is full.
local function fill(bucket, rate, microseconds)
  local unit = rate.period * 1000 / rate.requests / STEP
  local now = math.floor(microseconds / unit % (WRAP + 1))
  local ahead = (bucket - now) & WRAP
  -- No request puts a bucket that far ahead, so its time has passed.
  if bucket == 0 or ahead > (rate.burst + 2) * STEP + SKEW / unit then ahead = 0 end
  return ahead <= rate.burst * STEP and (now + ahead + STEP) & WRAP or nil
end

function F.check_limits(r, limits)
  if limits.exempt and F.is_from(r, limits.exempt) then return end
  local txn = r.txn
  if limits.concurrent and txn.f:sc_conn_cur(3) > limits.concurrent then return F.refusal(limits.status or 429) end
  -- The wall clock, as in rules.ts. F.microseconds() does not follow its steps.
  local microseconds = txn.f:date() * 1000000 + txn.f:date_us()
  for index, rate in each(limits.rates) do
    local number = (r.first_bucket or 0) + index - 1
    local bucket = fill(txn.f:sc_get_gpt(number, 3), rate, microseconds)
    if not bucket then return F.refusal(limits.status or 429) end
    txn:set_var("txn.bucket" .. number, bucket)
  end
end
