local F = features

local function allowed(cors, origin)
  local r = request({ method = "GET", txn = { f = { req_fhdr = function(_, name) return name == "origin" and origin or nil end } } })
  F.plan_cors(r, cors)
  for _, edit in ipairs(r.response_edits) do
    if edit.name == "access-control-allow-origin" then return edit.value end
  end
  return "none"
end

test("only listed origins are allowed", function()
  local cors = { origins = { ["https://a.test"] = true }, originRegexes = { "^https://\\w+\\.b\\.test$" } }
  equal(allowed(cors, "https://A.test"), "https://A.test")
  equal(allowed(cors, "https://x.b.test"), "https://x.b.test")
  equal(allowed(cors, "https://a.test.c.test"), "none")
  equal(allowed(cors, "https://x.b.test.c.test"), "none")
  equal(allowed(cors, nil), "none")
end)

test("with credentials, any origin is repeated", function()
  equal(allowed({ origins = { ["*"] = true } }, "https://a.test"), "*")
  equal(allowed({ origins = { ["*"] = true }, echoes = true }, "https://a.test"), "https://a.test")
end)
