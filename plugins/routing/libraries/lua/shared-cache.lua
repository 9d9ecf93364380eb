-- Texts that all threads share until a reload. They stand in variables of the process, whose number is fixed.
local F = features
local SLOTS, LONGEST_TEXT = 4096, 8192
local ENTRY = "c32i8"

-- The two variables that may hold a key, which is a digest of 32 bytes.
local function variables(kind, key)
  local first, second = ("I2I2"):unpack(key)
  return { "proc." .. kind .. first % SLOTS, "proc." .. kind .. second % SLOTS }
end

-- -> the text of a key, and the microsecond at which it expires; or nil
function F.shared_text(txn, kind, key)
  for _, name in ipairs(variables(kind, key)) do
    local entry = txn:get_var(name)
    if entry and F.starts(entry, key) then
      local _, expires, at = ENTRY:unpack(entry)
      if expires > F.microseconds() then return entry:sub(at), expires end
    end
  end
end

-- Replaces the key's former text, or else the one that expires first.
function F.share_text(txn, kind, key, text, expires)
  if #text > LONGEST_TEXT then return end
  local chosen, earliest
  for _, name in ipairs(variables(kind, key)) do
    local entry = txn:get_var(name)
    local time = not entry and 0 or F.starts(entry, key) and -1 or select(2, ENTRY:unpack(entry))
    if not chosen or time < earliest then
      chosen, earliest = name, time
    end
  end
  txn:set_var(chosen, ENTRY:pack(key, expires) .. text)
end
