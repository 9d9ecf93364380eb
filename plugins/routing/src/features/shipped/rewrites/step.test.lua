local F = features

local function rewritten(uri, target)
  local r = request({ uri = uri })
  F.rewrite_to(r, target)
  return { r.new_path, r.new_query }
end

test("the query of the request follows that of the target, unless the target ends with ?", function()
  equal(rewritten("/a", "/b"), { "/b", "" })
  equal(rewritten("/a?x=1", "/b"), { "/b", "x=1" })
  equal(rewritten("/a?x=1", "/b?y=2"), { "/b", "y=2&x=1" })
  equal(rewritten("/a?x=1", "/b?"), { "/b", "" })
  equal(rewritten("/a?x=1", "/b?y=2?"), { "/b", "y=2" })
end)

test("a target is always a path", function() equal(rewritten("/a", "b c"), { "/b%20c", "" }) end)
