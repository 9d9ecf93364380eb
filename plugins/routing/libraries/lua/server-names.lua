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

local function has_name(certificate, wanted)
  for _, name in F.each(alternative_names(certificate)) do
    local kind = KINDS[name.tag]
    local hex = (kind == "dns" and name.content:lower() or name.content):gsub(".", function(c) return ("%02x"):format(c:byte()) end)
    if kind and wanted:find(":" .. kind .. "-" .. hex .. ":", 1, true) then return "yes" end
  end
  return "no"
end

-- Whether a certificate in hexadecimal digits has one of the names ":dns-<hex>:uri-<hex>:".
local checked = F.cache(1 << 20)
core.register_converters("has-name", function(hex, wanted)
  local key = hex .. wanted
  return checked.values[key] or checked.put(key, has_name(F.unescape(hex:gsub("..", "%%%0")), wanted), #key)
end)

local PROBE = "OPTIONS * HTTP/1.1\r\nhost: localhost\r\nx-haptic-backend: %s\r\nx-haptic-probe: %s\r\nconnection: close\r\n\r\n"
-- Microseconds. A verdict is renewed in the background, and ends if nothing has used it for long.
local RENEW_PASSED, RENEW_FAILED, KEEP = 10e6, 1e6, 30e6
local verdicts = F.cache(4 << 20)

local function probe(verdict, backend, name)
  local ok, answer = pcall(F.call, PROBE:format(backend, name))
  verdict.passed, verdict.time, verdict.is_pending = ok and type(answer) == "table", F.microseconds(), false
end

-- Whether the server has one of the names; nil until its probe has ended.
local function has_passed(backend, name, address, now)
  local key = backend .. " " .. name .. " " .. address
  local verdict = verdicts.values[key] or verdicts.put(key, { time = 0 }, #key + 150)
  if not verdict.is_pending and now - verdict.time > (verdict.passed and RENEW_PASSED or RENEW_FAILED) then
    verdict.is_pending, verdict.passed = true, now - verdict.time < KEEP and verdict.passed or nil
    core.register_task(probe, verdict, backend, name)
  end
  return verdict.passed
end

-- "*" if all servers that are up have passed, else the name of one that has; and whether a probe has to end first.
local function choose(txn, backend)
  local passed, up, waits, now = {}, 0, false, F.microseconds()
  for name, server in pairs(core.backends[backend].servers) do
    local ok, state = pcall(txn.f.srv_is_up, txn.f, backend .. "/" .. name)
    if ok and (state == true or state == 1) and not server:is_draining() then
      local verdict = has_passed(backend, name, server:get_addr() or "", now)
      passed[#passed + 1], up, waits = verdict and name or nil, up + 1, waits or verdict == nil
    end
  end
  return #passed == up and "*" or #passed > 0 and passed[math.random(#passed)], waits
end

core.register_action("choose-named-server", { "http-req" }, function(txn)
  for _ = 1, 1000 do
    local name, waits = choose(txn, txn.f:be_name())
    if name then txn:set_var("txn.named", name) end
    if name or not waits then return end
    core.msleep(10)
  end
end)
