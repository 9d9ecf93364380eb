local F = features

function F.read_source(r, header)
  local address = r.txn:get_var("txn.proxy") and r.txn.f:req_hdr_ip(header, -1)
  if not address then return end
  r.source = address
  r.txn:set_var("txn.source", address)
end
