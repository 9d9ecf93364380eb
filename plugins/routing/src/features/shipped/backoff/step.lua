-- Retries after a pause. HAProxy repeats requests only at once, so _backoff repeats them for the status 425, and _internal waits.
local F = features
local AGAIN = 425
local IDEMPOTENT = { GET = true, HEAD = true, OPTIONS = true, TRACE = true, PUT = true, DELETE = true }

-- Milliseconds until the request's time-out for all attempts.
local function time_left(txn)
  local limit = tonumber(txn:get_var("txn.r"):match("{# pattern requestTimeout #}")) or math.huge
  return limit + tonumber(txn:get_var("txn.request"):match("%d+")) - F.microseconds() // 1000
end

core.register_action("before-attempt", { "http-req" }, function(txn)
  if txn.f:sc_http_req_cnt(3) > 1 then core.msleep(F.program_of(txn:get_var("txn.r")).backoff.pause) end
  local left = time_left(txn)
  if left < math.huge then txn:set_var("txn.server_timeout", math.max(1, math.min(left, tonumber(txn:get_var("txn.server_timeout"))))) end
  txn:set_var("txn.method", txn.f:method())
end)

local function may_repeat(txn, backoff, status)
  local is_own = not txn:get_var("txn.answered")
  if is_own and status == 503 then return true end
  if not IDEMPOTENT[txn:get_var("txn.method")] then return false end
  if is_own then return status == 502 or status == 504 and backoff.afterTimeout end
  return backoff.statuses[tostring(status)]
end

core.register_action("after-attempt", { "http-after-res" }, function(txn)
  local backoff, status = F.program_of(txn:get_var("txn.r")).backoff, txn.f:status()
  local again = may_repeat(txn, backoff, status) and txn.f:sc_http_req_cnt(3) <= backoff.retries and time_left(txn) > backoff.pause
  txn.http:res_set_header("x-haptic-status", tostring(status))
  if again or status == AGAIN then txn.http:res_set_status(again and AGAIN or 400) end
end)

-- Also for a request that was too large to be repeated.
core.register_action("restore-status", { "http-res" }, function(txn)
  local status = tonumber(txn.f:res_hdr("x-haptic-status") or "")
  if status and status ~= txn.f:status() then txn.http:res_set_status(status) end
  txn.http:res_del_header("x-haptic-status")
end)
