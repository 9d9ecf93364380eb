local F = features

test("no signature is right while HAProxy cannot compute one", function()
  local function nothing() end
  local function same(_, text) return text or "AAAAAAAAAAA" end
  local txn = { set_var = nothing, unset_var = nothing, c = { hmac = nothing, ub64enc = same, digest = same } }
  equal((pcall(F.has_hmac, txn, "text", "sha256", "a2V5", "AAAAAAAAAAA")), false)
end)
