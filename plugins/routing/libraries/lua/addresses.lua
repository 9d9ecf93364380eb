-- The client's address, and lists of networks.
local F = features

local function hex_groups(text)
  return (text:gsub("(%x+):?", function(group) return ("%04X"):format(tonumber(group, 16)) end))
end

-- The client's address in 32 hexadecimal digits; IPv4 is mapped into IPv6.
function F.parts.address(r)
  local start, a, b, c, d = r.source:match("^(.-)(%d+)%.(%d+)%.(%d+)%.(%d+)$")
  if a then return ("00000000000000000000%s%02X%02X%02X%02X"):format(start == "::" and "0000" or "FFFF", a, b, c, d) end
  assert(r.source:find(":"), "the client has no address")
  local head, tail = r.source:match("^(.*)::(.*)$")
  head, tail = hex_groups(head or r.source), hex_groups(tail or "")
  return head .. ("0"):rep(32 - #head - #tail) .. tail
end

-- `ranges` holds the first and the last address of sorted, disjoint ranges.
function F.is_from(r, ranges)
  local address, low, high = r.address, 1, #ranges // 64
  while low <= high do
    local middle = (low + high) // 2
    if address < ranges:sub(middle * 64 - 63, middle * 64 - 32) then
      high = middle - 1
    elseif address > ranges:sub(middle * 64 - 31, middle * 64) then
      low = middle + 1
    else
      return true
    end
  end
  return false
end
