local F = features
local set = F.set

-- The request is gone when an error arrives, so its parts are read before.
function F.keep_request(r)
  for _, part in ipairs({ "scheme", "method", "uri", "requestId", "headers" }) do
    r[part] = r[part]
  end
end

function F.error_headers(r, status)
  return { set("x-code", tostring(status)), set("x-format", F.header(r, "accept")), set("x-original-uri", r.uri) }
end

-- The answer that replaces an error, or nil. Pages replace only errors of HAProxy itself.
function F.error_answer(r, status, is_own)
  local service, pages = r.program.errorService, r.program.errorPages
  if service and service.statuses[tostring(status)] and (is_own or not service.ownOnly) then
    local edits = F.plan_edits(r, service.headers, F.error_headers(r, status))
    edits[#edits + 1] = set("x-request-id", r.requestId)
    local answer = F.call(F.message(r, service.to, "GET", edits), true)
    if answer and answer.body then return answer end
  end
  local page = is_own and pages and pages[tostring(status)]
  if not page then return nil end
  return { status = page.status or status, body = page.body, headers = F.plan_edits(r, page.headers, { set("content-type", "text/html") }) }
end

core.register_action("feature-errors", { "http-res" }, function(txn)
  local r = txn:get_priv()
  if not r or r.uses_fallback then return end
  r.txn = txn
  local answer = F.error_answer(r, txn.f:status(), txn:get_var("txn.own_error"))
  if not answer then return end
  local reason = txn:get_var("txn.own_error") and txn.f:res_fhdr("haptic-reason")
  if reason then table.insert(answer.headers, set("haptic-reason", reason)) end
  F.send(r, answer)
end)
