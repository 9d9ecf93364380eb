-- The converters "lookup" and "below" of router.lua, for a copy of it that has neither.
local function decoded(hex)
  if #hex < 2 then return "%25" .. hex end
  return string.char(tonumber(hex, 16)):match("^[^%c /?#%%\128-\255]")
end
core.register_converters("lookup", function(path) return path:gsub("%%(%x?%x?)", decoded):sub(1, #path + 500) end)
core.register_converters("below", function(s)
  local count, rest = s:match("^(%d*)(.*)$")
  return rest:match("^" .. ("/[^/]*"):rep(tonumber(count) or 0) .. "(.*)$") or ""
end)
