local F = features

function F.limit_bandwidth(r, bytes) r.txn:set_var("txn.bandwidth", bytes) end
