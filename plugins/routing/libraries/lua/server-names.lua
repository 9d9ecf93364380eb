-- Alternative names of servers. HAProxy shows a certificate only with a response, so each server first gets a request without content.
local F = features

-- DER -> its elements as { tag, content }
local function elements(der)
  local found, at = {}, 1
  while at < #der do
    local tag, length, start = ("BB"):unpack(der, at)
    if length > 127 then
      length, start = (">I" .. length - 128):unpack(der, start)
    end
    found[#found + 1], at = { tag = tag, content = der:sub(start, start + length - 1) }, start + length
  end
  return found
end
local function inside(der) return elements(elements(der)[1].content) end

local EXTENSIONS, SUBJECT_ALT_NAME, KINDS = 0xA3, "\x55\x1D\x11", { [0x82] = "dns", [0x86] = "uri" }
local function alternative_names(certificate)
  local last = table.remove(elements(inside(certificate)[1].content))
  for _, extension in ipairs(last.tag == EXTENSIONS and inside(last.content) or {}) do
    local fields = elements(extension.content)
    if fields[1].content == SUBJECT_ALT_NAME then return inside(fields[#fields].content) end
  end
end

-- A wildcard stands for one label, in the certificate or in the wanted name.
local function is_same_host(a, b)
  if a == b then return true end
  local first, parent = a:match("^([^.]+)(%..+)$")
  local other, other_parent = b:match("^([^.]+)(%..+)$")
  return parent ~= nil and parent == other_parent and (first == "*" or other == "*")
end

local function from_hex(hex) return F.unescape(hex:gsub("..", "%%%0")) end

local function has_name(certificate, wanted)
  for _, name in F.each(alternative_names(certificate)) do
    for kind, hex in wanted:gmatch("(%a+)%-(%x+)") do
      local text = KINDS[name.tag] == kind and from_hex(hex)
      if text and (text == name.content or kind == "dns" and is_same_host(name.content:lower(), text)) then return "yes" end
    end
  end
  return "no"
end

-- Whether a certificate in hexadecimal digits has one of the names ":dns-<hex>:uri-<hex>:".
local checked = F.cache(1 << 20)
core.register_converters("has-name", function(hex, wanted)
  local key = hex .. wanted
  return checked.values[key] or checked.put(key, has_name(from_hex(hex), wanted), #key)
end)

local PROBE = "OPTIONS * HTTP/1.1\r\nhost: localhost\r\nx-haptic-backend: %s\r\nx-haptic-probe: %s\r\n%sconnection: close\r\n\r\n"
-- Microseconds. A verdict is renewed in the background, and ends if nothing has used it for long.
local RENEW_PASSED, RENEW_FAILED, KEEP = 10e6, 1e6, 30e6
local verdicts = F.cache(4 << 20)

-- HAProxy refuses a certificate that lacks the server name which it has sent, so such a server gets connections without one.
local NAMED, NAMELESS = "named", "nameless"

local function passes(backend, name, header)
  local ok, answer = pcall(F.call, PROBE:format(backend, name, header))
  return ok and type(answer) == "table"
end

local function probe(verdict, backend, name)
  local passed = passes(backend, name, "") and NAMED or passes(backend, name, "x-haptic-nameless: /\r\n") and NAMELESS
  verdict.passed, verdict.time, verdict.is_pending = passed, F.microseconds(), false
end

-- How the server shows one of the names, or false; nil until its probe has ended.
local function has_passed(backend, name, address, now)
  local key = backend .. " " .. name .. " " .. address
  local verdict = verdicts.values[key] or verdicts.put(key, { time = 0 }, #key + 150)
  if not verdict.is_pending and now - verdict.time > (verdict.passed and RENEW_PASSED or RENEW_FAILED) then
    verdict.is_pending, verdict.passed = true, now - verdict.time < KEEP and verdict.passed or nil
    core.register_task(probe, verdict, backend, name)
  end
  return verdict.passed
end

-- "*" if all servers that are up have passed in one way, else the name of one that has; that way; and whether a probe has to end first.
local function choose(txn, backend)
  local passed, ways, is_uniform, waits, now = {}, {}, true, false, F.microseconds()
  for name, server in pairs(core.backends[backend].servers) do
    local ok, state = pcall(txn.f.srv_is_up, txn.f, backend .. "/" .. name)
    if ok and (state == true or state == 1) and not server:is_draining() then
      local verdict = has_passed(backend, name, server:get_addr() or "", now)
      if verdict then
        passed[#passed + 1], ways[#ways + 1] = name, verdict
      end
      is_uniform, waits = is_uniform and verdict and verdict == ways[1], waits or verdict == nil
    end
  end
  if is_uniform then return "*", ways[1], waits end
  local index = #passed > 0 and math.random(#passed)
  return passed[index], ways[index], waits
end

core.register_action("choose-named-server", { "http-req" }, function(txn)
  for _ = 1, 1000 do
    local name, way, waits = choose(txn, txn.f:be_name())
    if name then txn:set_var("txn.named", name) end
    if way == NAMELESS then txn:set_var("txn.server_name", "/") end
    if name or not waits then return end
    core.msleep(10)
  end
end)
