local F = features

function F.use_plain_backend(r, backend)
  if not r.txn.f:ssl_fc_protocol() then r.txn:set_var("txn.target", backend) end
end
