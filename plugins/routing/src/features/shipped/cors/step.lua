local F = features
local set = F.set

local function allowed_origin(cors, origin)
  if cors.origins["*"] then
    -- Browsers refuse "*" together with credentials.
    if origin then return cors.echoes and origin or "*" end
    return cors.withoutOrigin and "*" or nil
  end
  if not origin or cors.origins[origin:lower()] then return origin end
  for _, regex in ipairs(cors.originRegexes) do
    if F.match(regex, origin) then return origin end
  end
end

function F.plan_cors(r, cors)
  local fetch, edits = r.txn.f, r.response_edits
  local origin = fetch:req_fhdr("origin")
  local allowed, mode = allowed_origin(cors, origin), cors.preflight or "standard"
  r.is_preflight = r.method == "OPTIONS"
    and (
      mode == "all"
      or mode == "allowed" and allowed
      or mode == "standard" and origin and fetch:req_fhdr("access-control-request-method")
    )
  local function header(name, value) edits[#edits + 1] = value and set("access-control-" .. name, tostring(value)) or nil end
  local function listed(list, asked) return list == "*" and cors.echoes and (fetch:req_fhdr(asked) or "") or list end
  if allowed ~= "*" or cors.echoes or not cors.withoutOrigin then edits[#edits + 1] = F.add("vary", "Origin") end
  if r.is_preflight and mode == "all" then header("max-age", cors.maxAgeSeconds) end
  if not allowed then return end
  header("allow-origin", allowed)
  header("allow-credentials", cors.credentials or "")
  header("expose-headers", cors.expose)
  if r.is_preflight or cors.allHeaders then
    header("allow-methods", listed(cors.methods, "access-control-request-method"))
    header("allow-headers", listed(cors.headers, "access-control-request-headers"))
    header("max-age", cors.maxAgeSeconds)
  end
end

function F.answer_preflight(r) return r.is_preflight and { status = 204 } end
