-- Applies txn.max_body to request bodies without Content-Length, which no rule can measure.
local BodyLimit = { id = "body limit", flags = filter.FLT_CFG_FL_HTX }
BodyLimit.__index = BodyLimit
function BodyLimit:new() return setmetatable({}, BodyLimit) end
-- While a filter reads one direction of a stream, HAProxy holds back the other one unless a filter reads that, too.
function BodyLimit:http_headers(txn, msg)
  if msg:is_resp() then
    if self.reads and not self.ended then filter.register_data_filter(self, msg.channel) end
    return
  end
  local limit = tonumber(txn:get_var("txn.max_body")) or 0
  self.left = limit > 0 and limit or math.huge
  -- The filter that limits the bandwidth reads the response.
  self.reads = (limit > 0 or txn:get_var("txn.bandwidth")) and not txn.f:req_hdr("content-length")
  if self.reads then filter.register_data_filter(self, msg.channel) end
end
function BodyLimit:http_payload(txn, msg)
  if msg:is_resp() or self.ended then return end -- what follows the end belongs to a WebSocket
  self.ended = msg:eom()
  -- input() also counts trailers, which come with the end.
  self.left = self.left - (self.ended and #(msg:body() or "") or msg:input())
  if self.left < 0 then txn:done({ status = 413, headers = { connection = { "close" } } }) end
end
core.register_filter("body-limit", BodyLimit, function(limit) return limit end)
