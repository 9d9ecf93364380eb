local F = features

test("every byte survives escaping, which leaves no separator", function()
  for code = 0, 255 do
    local text = "a" .. string.char(code) .. "%41"
    equal(F.unescape(F.escape(text)), text)
    equal(F.escape(text):find("[^%w._%%-]"), nil)
  end
end)

test("a value cannot end its header or its request line", function()
  equal(F.header_value("a\r\nb: \0c"), "a%0D%0Ab: %00c")
  equal(F.uri("a b#\r\n\255?c=%41"), "/a%20b%23%0D%0A%FF?c=%41")
end)

test("a full cache starts over", function()
  local cache = F.cache(10)
  cache.put("a", 1, 5)
  cache.put("b", 2, 5)
  equal(cache.values, { a = 1, b = 2 })
  cache.put("c", 3, 1)
  equal(cache.values, { c = 3 })
end)

test("a match has its groups", function()
  local groups = F.match("/(a+)/(b)", "/x/aa/b/c")
  equal({ groups[1], groups[2], groups[3] }, { "/aa/b", "aa", "b" })
  equal(F.match("^/a", "/x/a"), nil)
end)

test("a search without a result is an error, never a mismatch", function()
  equal(pcall(F.match, "(", "a"), false)
  equal(pcall(F.match, "a)|(b", "b"), false)
  equal(pcall(F.match, "^(a|aa)+$", ("a"):rep(100) .. "b"), false)
end)
