local F = features
local expand = F.expand

-- The new path may bring a query. r.new_path and r.new_query are what the server gets.
local function rewrite_to(r, target)
  local path, query = F.uri(target):match("^([^?]*)%??(.*)$")
  local former = r.new_query or r.query
  if target:sub(-1) == "?" then
    query, former = query:sub(1, -2), ""
  end
  r.new_path, r.new_query = path, query .. (query ~= "" and former ~= "" and "&" or "") .. former
end

local function below_prefix(r, path)
  for _ = 1, tonumber(r.route:match("{# pattern segments #}")) do
    path = path:match("^/+[^/]*(.*)$") or ""
  end
  return path
end

function F.plan_rewrites(r, rewrites)
  if r.new_path and r.new_path ~= r.routed_path then return end
  r.keeps_route = true
  for _, rewrite in ipairs(rewrites) do
    if rewrite.kind == "prefix" then
      rewrite_to(r, rewrite.path:gsub("/$", "") .. below_prefix(r, r.new_path or r.uri:match("^[^?]*")))
    elseif rewrite.kind == "full" then
      rewrite_to(r, expand(r, rewrite.path))
    else
      -- The route may have matched the path with its escapes decoded.
      local groups = F.match(rewrite.regex, r.new_path or r.path)
        or not r.new_path and F.match(rewrite.regex, r.txn:get_var("txn.lookup") or "")
      if groups then
        r.groups = groups
        rewrite_to(r, expand(r, rewrite.path))
      end
    end
  end
end

F.rewrite_to = rewrite_to
