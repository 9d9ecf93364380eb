-- Refusals that other parts of HAPTIC give by rules, with the error pages and the error service of the route.
local F = features

local UNAVAILABLE = {
  closed = "closed: a guard of this route is invalid or cannot run\n",
  quarantined = "quarantined: the definition of this route was refused\n",
  ["no-endpoints"] = "no backend: the route has no endpoints\n",
}

-- The answer that the backend _503 gives for this cause.
function F.unavailable(cause)
  local answer = F.refusal(503, { F.set("haptic-reason", cause) })
  answer.text, answer.cause = UNAVAILABLE[cause], cause
  return answer
end

core.register_action("refuse", { "http-req" }, function(txn, status)
  local r = txn:get_priv()
  if not r then return end
  r.txn = txn
  F.send(r, F.refusal(tonumber(status)))
end, 1)
