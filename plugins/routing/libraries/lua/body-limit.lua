-- Applies txn.max_body to request bodies without Content-Length, which no rule can measure.
local BodyLimit = { id = "body limit", flags = filter.FLT_CFG_FL_HTX }
BodyLimit.__index = BodyLimit
function BodyLimit:new() return setmetatable({}, BodyLimit) end
function BodyLimit:http_headers(txn, msg)
  if msg:is_resp() then
    -- While a filter reads the request, HAProxy forwards no part of the response that no filter reads.
    if self.counts and not self.ended then filter.register_data_filter(self, msg.channel) end
    return
  end
  self.left = tonumber(txn:get_var("txn.max_body")) or 0
  self.counts = self.left > 0 and not txn.f:req_hdr("content-length")
  if self.counts then filter.register_data_filter(self, msg.channel) end
end
function BodyLimit:http_payload(txn, msg)
  if msg:is_resp() or self.ended then return end -- what follows the end belongs to a WebSocket
  self.ended = msg:eom()
  -- input() also counts trailers, which come with the end.
  self.left = self.left - (self.ended and #(msg:body() or "") or msg:input())
  if self.left < 0 then txn:done({ status = 413, headers = { connection = { "close" } } }) end
end
core.register_filter("body-limit", BodyLimit, function(limit) return limit end)
