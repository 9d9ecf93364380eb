-- Routes requests that need more than one lookup: wildcard and default hosts, less specific tables, conditions.
-- Converters over one string; each thread has its own state. docs/project/haproxy.md describes the maps.
-- luacheck: read globals tables
collectgarbage("generational")

-- "<port>/<sni>" -> TLS context
core.register_converters("ctx", function(s)
  local port, host = s:match("^([^/]*)/(.*)$")
  return port and tables.of_host(port, host):match("^[^|!]+") or "-"
end)

-- A normalised path -> the path as the keys of the maps spell it. Clients differ in which characters they escape, so all
-- printable ones are decoded, except "/", "?", "#" and "%". A "%" that begins no escape becomes "%25".
-- HAProxy 3.4 drops a result that is longer than its buffer, so the end of such a path is cut off.
core.register_converters("lookup", function(path) return path:gsub("%%(%x?%x?)", tables.decoded):sub(1, #path + 500) end)

-- "<n>/a/b/c" -> the path below its first n segments, for redirects that replace a prefix
core.register_converters("below", function(s)
  local n, rest = s:match("^(%d*)(.*)$")
  for _ = 1, tonumber(n) or 0 do
    rest = rest:match("^/[^/]*(.*)$") or ""
  end
  return rest
end)

-- "<port>\t<method>\t<path>?[query]\n<host>\n<headers>" -> "<TLS context>[!] <table> <route value>"
-- A host cannot hold a line feed, so no part of a request can imitate another one.
core.register_converters("route", function(sig)
  local port, method, path, query, host, headers = sig:match("^([^\t]*)\t([^\t]*)\t([^?\n]*)%?([^\n]*)\n([^\n]*)()\n")
  if not port then return "- - _404" end
  local req = { sig = sig, headers = headers, method = method, path = path, query = query }
  local hv = tables.of_host(port, host)
  local ctx = hv:match("^[^|]+")
  for tab in hv:gmatch("|([^|]+)") do
    local v = tables.search(tab, req)
    if v then return ctx .. " " .. tab .. " " .. v end
  end
  return ctx .. " - _404"
end)
