local F = features
local expand = F.expand

function F.capture(r, wanted)
  local texts = {}
  for index, text in ipairs(wanted.texts) do
    texts[index] = expand(r, text):sub(1, wanted.length or 128)
  end
  r.txn:set_var("txn.capture", table.concat(texts, "|"):sub(1, 2048))
end
