local F = features

test("no signature is right while HAProxy cannot compute one", function()
  local function nothing() end
  local function same(_, text) return text or "AAAAAAAAAAA" end
  local txn = { set_var = nothing, unset_var = nothing, c = { hmac = nothing, ub64enc = same, digest = same } }
  equal((pcall(F.has_hmac, txn, "text", "sha256", "a2V5", "AAAAAAAAAAA")), false)
end)

test("a path of many dots takes few searches", function()
  for _, path in ipairs({ ("a."):rep(127) .. "a", "a" .. ("."):rep(250) .. "a", ("a."):rep(7) .. "a" }) do
    local searches = 0
    F.claim(setmetatable({}, { __index = function() searches = searches + 1 end }), path)
    equal({ path, searches <= 12 }, { path, true })
  end
end)
