local F = features
local expand = F.expand

local function holds(r, test)
  if test.source then return F.is_from(r, test.source) end
  local text = expand(r, test.text)
  -- Servers read /a%3Ab as /a:b, so a rule for one holds for both.
  local decoded = text == r.path and r.txn:get_var("txn.lookup") or text
  if test.equals then return text == test.equals or decoded == test.equals end
  local groups = F.match(test.regex, text) or decoded ~= text and F.match(test.regex, decoded) or nil
  r.groups = groups or r.groups
  return groups ~= nil
end

local function all_hold(r, tests)
  for _, test in ipairs(tests) do
    if holds(r, test) == (test["not"] or false) then return false end
  end
  return true
end

function F.run_rules(r, rules)
  for _, rule in ipairs(rules) do
    local action = rule.action
    local kind = all_hold(r, rule.when) and action.kind
    if kind == "redirect" then
      return F.send_redirect(r, action)
    elseif kind == "respond" then
      local body = action.body and expand(r, action.body)
      return {
        status = action.status,
        headers = F.plan_edits(r, action.headers, {}),
        body = body,
        stock = not body and action.status >= 400,
      }
    elseif kind == "rewrite" then
      F.rewrite_to(r, expand(r, action.path))
      if action.last then return end
    elseif kind == "headers" then
      F.plan_edits(r, action.request, r.request_edits)
      F.plan_edits(r, action.response, r.response_edits)
    end
  end
end
