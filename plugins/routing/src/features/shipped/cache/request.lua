-- Decides whether a request may use the cache, and under which key. HAProxy's own key is only the URL.
-- luacheck: read globals CHANGES
local F = features
-- Slot of a URL -> its last change. URLs share slots, so no change is ever forgotten.
local SLOTS = 65536
local changes = Map.new(CHANGES, Map._str)
-- A converter takes no more than a buffer.
local LONGEST_KEY = 15000

local function set_of(words)
  local set = {}
  for word in words:gmatch("%S+") do
    set[word] = true
  end
  return set
end

local SAFE = set_of("GET HEAD OPTIONS TRACE")
-- These ask for something else than the whole current response.
local FOR_SERVER = set_of([[range if-range if-match if-unmodified-since upgrade expect
  x-http-method x-http-method-override x-method-override]])
-- Servers build responses from these, often without Vary.
local IN_KEY = set_of([[host accept-encoding origin forwarded x-host x-scheme x-original-url x-original-uri x-rewrite-url
  x-original-host x-original-forwarded-host x-http-host-override x-url-scheme front-end-https ssl-client-verify]])
-- These differ between the requests of one client.
local VOLATILE = set_of([[x-request-id traceparent tracestate b3 x-b3-traceid x-b3-spanid x-b3-parentspanid x-amzn-trace-id
  if-none-match if-modified-since cache-control pragma priority referer]])
local CREDENTIALS = set_of([[auth token jwt session secret cookie key user login passw credential signature identity principal consumer
  email account tenant customer org%-?id client%-id client%-cert ^x%-ssl%- %-dn$]])

local kinds = F.cache(1 << 16)
local function kind_of(name)
  -- CGI and its heirs read "_" and "." in a name as "-".
  local plain, kind = name:gsub("[_.]", "-"), "other"
  if FOR_SERVER[plain] then
    kind = "for server"
  elseif VOLATILE[name] then
    kind = "volatile"
  elseif not F.starts(plain, "sec-") and plain ~= "user-agent" then
    kind = (IN_KEY[plain] or F.starts(plain, "x-forwarded-") and plain ~= "x-forwarded-for") and "key" or kind
    for pattern in pairs(CREDENTIALS) do
      kind = plain:find(pattern) and "credential" or kind
    end
  end
  return kinds.put(name, kind, 100 + #name)
end

-- Logins remove their credentials from the request.
function F.keep_credentials(r, cache)
  if cache.consumer then r.arrived_headers = r.txn.f:req_hdrs() end
end

-- The headers that the features of the route have set. Their values may come from the client's address, a cookie or an auth service.
local function edited_names(r)
  local names = {}
  for _, view in ipairs(r and { r, table.unpack(rawget(r, "scopes") or {}) } or {}) do
    for _, edits in ipairs({ rawget(view, "request_edits") or {}, rawget(view, "early_edits") }) do
      for _, edit in ipairs(edits) do
        names[edit.name:lower()] = true
      end
    end
  end
  return names
end

local function has_only(cookies, listed)
  for pair in cookies:gmatch("[^;]+") do
    if not listed[pair:match("^ *([^=]*)")] or pair:find(",", 1, true) then return false end
  end
  return true
end

-- Whether a header is a part of the key whenever a request has it. Vary may name only those.
function F.is_in_cache_key(lookup, name)
  local kind = kinds.values[name] or kind_of(name)
  if lookup.cache.headers[name] then return true end
  if name == "x-request-id" or name == lookup.id_header then return false end
  return lookup.edited[name] or kind ~= "volatile" and (lookup.cache.consumer or kind ~= "other")
end

-- Adds header lines to the key. Returns false if the request has to reach the server.
local function add_headers(key, lookup, text)
  local cache = lookup.cache
  for name, value in text:gmatch("([^:\r\n]+): ([^\r]*)") do
    local kind = kinds.values[name] or kind_of(name)
    if kind == "for server" or name == "cache-control" and value:lower():find("no-store", 1, true) then return false end
    if kind == "credential" and not cache.consumer then
      local is_listed = name ~= "authorization" and cache.headers[name] or name == "cookie" and has_only(value, cache.cookies)
      if not is_listed then return false end
    end
    if F.is_in_cache_key(lookup, name) then key[#key + 1] = name .. ":" .. value end
  end
  return true
end

local function is_excluded(txn, cache)
  for _, start in F.each(cache.excludePaths) do
    if F.starts(txn:get_var("txn.path"), start) or F.starts(txn:get_var("txn.lookup"), start) then return true end
  end
end

local function key_of(txn, r, program, lookup)
  local cache, fetch = lookup.cache, txn.f
  local certificate = fetch:ssl_c_sha1()
  -- A rewrite may have met the login of another route.
  local is_personal = program._identifies or certificate or r and rawget(r, "met_guards")
  if is_personal and not cache.consumer or is_excluded(txn, cache) or fetch:req_fhdr_cnt("authorization") > 1 then return nil end
  local key = {
    txn:get_var("txn.sent") or "",
    txn:get_var("txn.p"),
    fetch:ssl_fc_protocol() and "tls" or "",
    certificate and txn.c:hex(certificate) or "",
    cache.source and (r and r.source or fetch:src()) or "",
  }
  if not add_headers(key, lookup, fetch:req_hdrs()) then return nil end
  key[#key + 1] = ""
  return add_headers(key, lookup, r and rawget(r, "arrived_headers") or "") and table.concat(key, "\n")
end

core.register_action("cache-request", { "http-req" }, function(txn, id_header)
  local route, method = txn:get_var("txn.r"), txn.f:method()
  local program, id = F.program_of(route)
  local target = txn:get_var("txn.target")
  local url = (txn:get_var("txn.host") or "") .. (txn.f:pathq() or "")
  local slot = tostring(txn.c:crc32(url) % SLOTS)
  if not SAFE[method] then return txn:set_var("txn.cache_slot", slot) end
  -- A fallback is no answer to keep.
  if method ~= "GET" and method ~= "HEAD" or target ~= route:match("{# pattern backend #}") then return end
  local r = txn:get_priv()
  local lookup = { cache = program.cache, edited = edited_names(r), id_header = id_header }
  local rest = key_of(txn, r, program, lookup)
  local key = rest and table.concat({ route:match("{# pattern routeId #}"), id, target, changes:lookup(slot) or "", url, rest }, "\n")
  if not key or #key > LONGEST_KEY then return end
  txn:set_var("txn.cache_key", txn.c:hex(txn.c:digest(key, "sha256")))
  -- Without an earlier step, nothing is planned for the response.
  r = r or { program = {}, response_edits = {} }
  r.cache_lookup = lookup
  txn:set_priv(r)
end, 1)

-- RFC 9111, 4.4. HAProxy by itself would drop only the variant of the client that has changed the resource.
core.register_action(
  "cache-invalidate",
  { "http-after-res" },
  function(txn) core.set_map(CHANGES, txn:get_var("txn.cache_slot"), txn.f:uuid(4)) end
)
