-- The key by which a rate counts a request.
local F = features

-- The first value that `read` finds. The limit's own scope comes first, then the enforced ones, then the route.
local function in_scopes(r, read, name, without_route)
  local request, found = r.txn:get_priv(), read(r, name)
  for _, scope in F.each(rawget(request, "scopes")) do
    found = found or read(scope, name)
  end
  return found or not without_route and request ~= r and read(request, name)
end

local function logs_in(r) return r.claims or r.program.basicAuth end

-- Where a login is enforced, that of the route names nobody for an enforced limit.
local function identity(r, read, name) return in_scopes(r, read, name, r.first_bucket and in_scopes(r, logs_in, nil, true)) end

local function claim(r, name)
  local value = r.claims and F.claim(r.claims, name)
  return value ~= nil and value ~= "" and type(value) ~= "table" and tostring(value) or nil
end

local function consumer(r)
  -- With `satisfy: any`, the request may have passed without the right password.
  local has_password = r.program.basicAuth and r.program.satisfy ~= "any"
  return r.consumer or claim(r, "sub") or has_password and r.txn.f:http_auth_user() or nil
end

-- What an auth service has answered is not in the request yet. A credential counts although the server does not get it.
local function planned_header(r, name)
  if not rawget(r, "request_edits") then return nil end
  local value
  local is_credential = name == "authorization" or r.program.apiKey and r.program.apiKey.header == name
  for _, edit in ipairs(r.request_edits) do
    if edit.name:lower() == name and (edit.value or not is_credential) then value = edit.value or "" end
  end
  return value
end

-- Of several headers, the server might read another one. CGI reads "_", "." and other signs in a name as "-".
local repetitions = F.cache(1 << 20)
local function sent_header(fetch, name)
  local repeated = repetitions.values[name]
  if not repeated then
    local spellings = "," .. name:gsub("%W", "[^a-z0-9,]") .. "(?=,)"
    repeated = repetitions.put(name, select(2, Regex.new(spellings .. ".*" .. spellings, false)), 4000)
  end
  return not repeated:exec("," .. fetch:req_hdr_names() .. ",") and fetch:req_fhdr(name)
end

-- Each returns a text, or nothing if the request lacks it.
local sources = {}

-- An IPv4 address, or an IPv6 /64.
function sources.ip(r) return F.starts(r.address, "0000000000000000") and r.address or r.address:sub(1, 16) end
function sources.host(r) return r.host end
function sources.route() return "all" end
function sources.consumer(r) return identity(r, consumer) end
function sources.claim(r, name) return identity(r, claim, name) end
function sources.header(r, name) return in_scopes(r, planned_header, name, rawget(r, "first_bucket")) or sent_header(r.txn.f, name) end

-- Spellings that some server reads as one path are one key.
function sources.path(r)
  local segments = {}
  for segment in F.unescape((r.path:gsub(";[^/]*", ""))):lower():gmatch("[^/\\]+") do
    segment = segment:match("^[^;]*")
    if segment == ".." then
      table.remove(segments)
    elseif segment ~= "." and segment ~= "" then
      segments[#segments + 1] = segment
    end
  end
  return "/" .. table.concat(segments, "/")
end

-- A digest of 32 bytes, so neither the length nor the text of a key leaves HAProxy. The address stands in for a part that is missing;
-- the marks keep a client from naming the address of another.
function F.limit_key(r, rate, owner)
  local text = ("s4s4I1"):pack(owner.object, rate.id, owner.bucket)
  for _, part in ipairs(rate.key) do
    local value = sources[part.from](r, part.name)
    text = text .. ("s4"):pack(value and value ~= "" and "=" .. value or "@" .. sources.ip(r))
  end
  return r.txn.c:digest(text, "sha256")
end
