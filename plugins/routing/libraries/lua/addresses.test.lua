local F = features
local function address(source) return request({ source = source }).address end

test("an address is 32 hexadecimal digits", function()
  equal(address("10.0.0.255"), "00000000000000000000FFFF0A0000FF")
  equal(address("::ffff:10.0.0.255"), "00000000000000000000FFFF0A0000FF")
  equal(address("::10.0.0.255"), "0000000000000000000000000A0000FF")
  equal(address("::1"), "00000000000000000000000000000001")
  equal(address("fd00::"), "FD000000000000000000000000000000")
  equal(address("2001:db8::a:1"), "20010DB80000000000000000000A0001")
  equal(address("1:2:3:4:5:6:7:8"), "00010002000300040005000600070008")
end)

test("a client without an address is an error", function() equal(pcall(address, ""), false) end)

test("a list of any length has the addresses of its ranges, and no others", function()
  local ranges = ""
  for count = 0, 9 do
    for last = 0, 50 do
      equal(F.is_from(request({ source = "10.0.0." .. last }), ranges), last < count * 5 and last % 5 >= 1 and last % 5 <= 3)
    end
    ranges = ranges .. address("10.0.0." .. count * 5 + 1) .. address("10.0.0." .. count * 5 + 3)
  end
end)
