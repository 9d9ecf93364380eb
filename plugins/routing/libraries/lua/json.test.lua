local F = features

test("objects of JSON are read", function()
  equal(F.json_object(' {"a" : [1, -2.5e1, true, false], "b":{"c":""}}\n'), { a = { 1, -25.0, true, false }, b = { c = "" } })
  equal(F.json_object('{"\\u0061":"x\\"\\\\\\/\\n\\u00f6\\ud83d\\ude00y"}'), { a = 'x"\\/\nö😀y' })
  equal(F.member(F.json_object('{"a":null}'), "a"), nil)
  equal({ F.is_list(F.json_object('{"a":[]}').a), F.is_list(F.json_object('{"a":{}}').a) }, { true, false })
end)

test("other texts are no objects", function()
  local texts = [[ [] "a" 1 { {"a"} {"a":} {"a":1,} {,} {a:1} {"a":1}x {"a":1}{} {"a":[1} {"a":[1,]} {"a":1] {"a":0x10} {"a":nil} ]]
    .. [[ {"a":"\x"} {"a":"\u12"} {"a":"b} {"a":1,"a":1} {"a":null,"a":1} {"a":false,"\u0061":1} {"a":1e} {"a":"\ ]]
  for text in texts:gmatch("%S+") do
    equal({ text, F.json_object(text) }, { text })
  end
  equal(F.json_object('{"a":"\n"}'), nil)
  equal(F.json_object('{"a":' .. ("["):rep(5000) .. ("]"):rep(5000) .. "}"), nil)
end)
