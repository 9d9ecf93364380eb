local F = features
local NO_ENDPOINTS = F.refusal(503, { F.set("haptic-reason", "no-endpoints") })
NO_ENDPOINTS.text = "no backend: the route has no endpoints\n"
NO_ENDPOINTS.cause = "no-endpoints"

function F.check_servers(r, program)
  local target = r.txn:get_var("txn.target")
  local is_builtin = F.starts(target, "_") and target ~= "_503"
  if is_builtin or F.has_servers(r, target) then return end
  if not program.fallback or r.uses_fallback then return NO_ENDPOINTS end
  r.uses_fallback = true
  r.txn:set_var("txn.target", program.fallback)
  F.plan_edits(r, F.error_headers(r, 503), r.request_edits)
  F.plan_edits(r, program.fallbackHeaders, r.request_edits)
end
